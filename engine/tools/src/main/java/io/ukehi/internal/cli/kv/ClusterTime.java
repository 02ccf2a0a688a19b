package io.ukehi.internal.cli.kv;

import io.ukehi.client.UkehiClient;
import java.time.Duration;

/** Asks for the time by which keys expire. That is the leader's cluster time, and this machine's clock may be wrong. */
final class ClusterTime
{
    private ClusterTime()
    {
    }

    /** Nanoseconds since the epoch; 0 if the member that has answered the client's last read knows no leader. */
    static long nowNs(final UkehiClient client, final Duration timeout)
    {
        final int leaderId = client.status(client.readMemberId(), timeout).leaderId();
        return leaderId > 0 ? client.status(leaderId, timeout).clusterTimeNs() : 0;
    }
}
