package io.ukehi.internal.client;

import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * The settings of a concluded {@code ClientContext} that do not concern the network, under the same names.
 *
 * @param sender     null if the client has no sender's name.
 * @param isOfMember whether the client is a member's own.
 */
public record ClientSettings(
    String endpoints,
    boolean tellsEndpointCount,
    long clusterId,
    int groupId,
    String clusterIdentity,
    String sender,
    boolean isOfMember,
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
