package io.ukehi.internal.transport;

import java.util.concurrent.TimeUnit;

/**
 * Limits the publications that clients can make a node open: many at once, as when all clients connect to a new leader,
 * and then a fixed number a second. For each one the media driver creates, maps and removes a file, on the thread that
 * also sends and receives for all others.
 * <p>
 * Belongs to the duty-cycle thread.
 */
final class OpenBudget
{
    private final int burst;
    private final long intervalNs;
    private int left;
    private long grantedNs;

    /**
     * @param burst          publications that may be opened at once, 1 or more.
     * @param opensPerSecond publications a second, once those are opened.
     */
    OpenBudget(final int burst, final int opensPerSecond)
    {
        this.burst = burst;
        this.intervalNs = TimeUnit.SECONDS.toNanos(1) / opensPerSecond;
        left = burst;
    }

    /** Advances the time. Before the first call nothing may be opened. */
    void onCycle(final long nowNs)
    {
        if (left == burst)
        {
            grantedNs = nowNs;
            return;
        }
        final long granted = (nowNs - grantedNs) / intervalNs;
        if (granted > 0)
        {
            left = (int)Math.min(burst, left + granted);
            grantedNs += granted * intervalNs;
        }
    }

    /** Whether another publication may be opened now. If so, it counts as opened. */
    boolean take()
    {
        if (0 == left)
        {
            return false;
        }
        left--;
        return true;
    }
}
