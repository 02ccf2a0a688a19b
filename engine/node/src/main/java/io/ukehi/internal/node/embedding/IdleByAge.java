package io.ukehi.internal.node.embedding;

import io.ukehi.internal.thread.ResetByWork;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sleeps for a quarter of the time since there was work. Nothing wakes a client whose media driver belongs to a node,
 * so a reply waits for the end of a sleep: that adds an eighth to its latency on average, and an idle client costs
 * little.
 * <p>
 * To wake that client, the node's duty cycle would have to know which datagrams are the client's.
 */
final class IdleByAge implements ResetByWork
{
    private static final long MIN_SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(10);
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private boolean isIdle;
    private long idleSinceNs;

    @Override
    public void idle()
    {
        final long nowNs = System.nanoTime();
        idleSinceNs = isIdle ? idleSinceNs : nowNs;
        isIdle = true;
        LockSupport.parkNanos(Math.clamp((nowNs - idleSinceNs) / 4, MIN_SLEEP_NS, MAX_SLEEP_NS));
    }

    @Override
    public void reset()
    {
        isIdle = false;
    }
}
