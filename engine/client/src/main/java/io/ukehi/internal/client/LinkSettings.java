package io.ukehi.internal.client;

import io.aeron.Aeron;
import java.util.List;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

/**
 * Settings of a client that concern its media driver and its connections, as in {@code ClientContext}. If the Aeron
 * client or the directory is null, the client creates its own. A null error handler prints errors, and a null security
 * directory turns security off. The stream group is that of {@link ClientEndpoint#parse(String, int, List)}.
 */
public record LinkSettings(
    ClientPort.Factory ports,
    Aeron aeron,
    boolean embeddedDriver,
    boolean isDriverInvoked,
    String aeronDirectoryName,
    ErrorHandler errorHandler,
    IdleStrategy idleStrategy,
    boolean hasIdleStrategy,
    List<ClientEndpoint> members,
    int streamGroup,
    String responseChannel,
    int responseStreamId,
    int termLength,
    int fragmentLimit,
    String securityDirectoryName)
{
}
