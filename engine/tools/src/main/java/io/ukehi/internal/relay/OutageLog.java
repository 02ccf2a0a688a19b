package io.ukehi.internal.relay;

import io.ukehi.internal.client.calls.ProxyCalls;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Tells the operator why a relay has lost the cluster. Its commands have no timeout, so no failure would say that. */
final class OutageLog
{
    /** Time for the client to ask the members for its role, so that a lowered one is not blamed on the leader. */
    private static final long ROLE_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final ProxyCalls client;
    private final long intervalNs;
    private final Consumer<String> log;
    private boolean hadCluster = true;
    private boolean isTold;
    private long quietSinceNs;

    OutageLog(final ProxyCalls client, final long intervalNs, final Consumer<String> log)
    {
        this.client = client;
        this.intervalNs = intervalNs;
        this.log = log;
    }

    void onCycle(final boolean hasCluster, final long nowNs)
    {
        if (hasCluster != hadCluster)
        {
            hadCluster = hasCluster;
            quietSinceNs = nowNs;
            if (isTold)
            {
                isTold = false;
                log.accept("has reached the cluster again");
            }
        }
        else if (!hasCluster && isDue(nowNs - quietSinceNs))
        {
            quietSinceNs = nowNs;
            isTold = true;
            log.accept("waits for the cluster: " + client.whyNotConnected(intervalNs));
        }
    }

    private boolean isDue(final long quietNs)
    {
        return quietNs >= intervalNs && (client.isReadOnly() || quietNs - intervalNs >= ROLE_CHECK_NS);
    }
}
