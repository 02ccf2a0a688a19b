package io.ukehi.internal.client.link;

import io.aeron.Aeron;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

import java.util.List;

/**
 * Settings of a client that concern its media driver and its connections, as in {@code ClientContext}. If the Aeron
 * client or the directory is null, the client creates its own. A null error handler prints errors, and a null security
 * directory turns security off. The stream group is that of {@link ClientEndpoint#parse(String, int, List)}.
 *
 * @param ipcSearch finds the drivers of members that are reached by IPC; null if the client has only one driver.
 */
public record LinkSettings(
    ClientPort.Factory ports,
    Aeron aeron,
    boolean embeddedDriver,
    boolean isDriverInvoked,
    String aeronDirectoryName,
    DriverSearch ipcSearch,
    ErrorHandler errorHandler,
    IdleStrategy idleStrategy,
    boolean hasIdleStrategy,
    List<ClientEndpoint> members,
    int streamGroup,
    String responseChannel,
    int responseStreamId,
    int termLength,
    int fragmentLimit,
    String securityDirectoryName,
    boolean warmUp)
{
    /** The settings for a connection to the running driver of another process. */
    LinkSettings asGuestOf(final String directoryName, final ErrorHandler errors)
    {
        return new LinkSettings(ports, null, false, false, directoryName, null, errors, idleStrategy, hasIdleStrategy,
            members, streamGroup, responseChannel, responseStreamId, termLength, fragmentLimit, null, false);
    }
}
