package io.ukehi.internal.client;

import java.util.function.LongSupplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * The settings of a concluded {@code ClientContext} that do not concern the network, under the same names.
 *
 * @param sender         null if the client has no sender's name.
 * @param isOfMember     whether the client is a member's own.
 * @param memberIdentity tells the identity of that member's cluster, or 0 while it has none; null for other clients.
 */
public record ClientSettings(
    String endpoints,
    boolean tellsEndpointCount,
    long clusterId,
    int groupId,
    String clusterIdentity,
    String sender,
    boolean isOfMember,
    LongSupplier memberIdentity,
    long connectTimeoutNs,
    long messageTimeoutNs,
    long keepAliveIntervalNs,
    long keepAliveTimeoutNs,
    long backoffMinNs,
    long backoffMaxNs,
    int maxOutstanding,
    NanoClock nanoClock,
    ErrorHandler errorHandler)
{
}
