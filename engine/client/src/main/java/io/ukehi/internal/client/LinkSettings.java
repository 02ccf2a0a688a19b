package io.ukehi.internal.client;

import io.aeron.Aeron;
import java.util.List;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

/**
 * Settings of a client that concern its media driver and its connections, as in {@code ClientContext}. Null is an Aeron
 * client that this client makes, a directory that it makes, an error handler that prints, and no security. The stream
 * group is that of {@link ClientEndpoint#parse(String, int, List)}.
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
