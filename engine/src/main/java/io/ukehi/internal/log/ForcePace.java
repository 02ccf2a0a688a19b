package io.ukehi.internal.log;

import java.util.concurrent.TimeUnit;

/**
 * Finds the pause between forces that a throttled disk bears.
 * <p>
 * A disk that is merely slow needs no pause, because each force takes all that has accumulated during the one before.
 * But a limit of writes per second, as a cgroup has it, lets a quick disk use up the quota of each time slice at once,
 * and then stalls it for the rest of the slice. If forces stall that often, this spreads the stalled time over all of
 * them as a pause. Stalls may have other causes, so it takes back a pause that does not halve them. It also shortens
 * the pause from time to time, because the limit may be gone. Used by the writer's thread.
 */
final class ForcePace
{
    static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SHORTEN_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    /** A thread cannot sleep much shorter. */
    private static final long MIN_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);

    /** A stall takes so long, and so many times as long as the quickest force, although its batch is short. */
    private static final long MIN_STALL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int STALL_FACTOR = 10;
    private static final int MAX_STALL_LENGTH = 256 * 1024;

    /** Stalls in a window, and their share of its time, from which a pause begins, and from which it grows. */
    private static final int MIN_STALLS = 3;
    private static final double FIRST_SHARE = 0.25;
    private static final double FURTHER_SHARE = 0.01;
    /** A pause is longer than needed, and is shortened, by this share. */
    private static final int STEP_DIVISOR = 8;

    private long pauseNs;
    private long changedNs;
    /** The pause and the stalls' share before the pause grew, while that is on trial; otherwise the share is 0. */
    private long formerPauseNs;
    private double formerShare;
    private boolean isResting;

    // Of the present window.
    private long windowBeganNs;
    private long quickestNs;
    private long stalledNs;
    private int stalls;
    private int forces;

    /** How long the flusher gathers entries after a force during which more have come. */
    long pauseNs()
    {
        return pauseNs;
    }

    /** @param length of the batch in bytes. */
    void onForce(final int length, final long beganNs, final long endedNs)
    {
        final long tookNs = endedNs - beganNs;
        if (0 == forces++)
        {
            windowBeganNs = beganNs;
            quickestNs = tookNs;
        }
        quickestNs = Math.min(quickestNs, tookNs);
        if (tookNs >= Math.max(MIN_STALL_NS, STALL_FACTOR * quickestNs) && length <= MAX_STALL_LENGTH)
        {
            stalls++;
            stalledNs += tookNs;
        }
        if (endedNs - windowBeganNs >= WINDOW_NS)
        {
            judge((double)stalledNs / (endedNs - windowBeganNs), endedNs);
            stalledNs = 0;
            stalls = 0;
            forces = 0;
        }
    }

    private void judge(final double share, final long nowNs)
    {
        final boolean hasFailed = formerShare > 0 && share > formerShare / 2;
        formerShare = 0;
        isResting = hasFailed || isResting && nowNs - changedNs < RETRY_INTERVAL_NS;
        if (hasFailed)
        {
            change(formerPauseNs, nowNs);
        }
        else if (!isResting && stalls >= MIN_STALLS && share >= (0 == pauseNs ? FIRST_SHARE : FURTHER_SHARE))
        {
            formerPauseNs = pauseNs;
            formerShare = share;
            final long neededNs = pauseNs + stalledNs / forces;
            change(Math.min(MAX_PAUSE_NS, neededNs + neededNs / STEP_DIVISOR), nowNs);
        }
        else if (pauseNs > 0 && !isResting && nowNs - changedNs >= SHORTEN_INTERVAL_NS)
        {
            change(pauseNs - pauseNs / STEP_DIVISOR, nowNs);
        }
    }

    private void change(final long newPauseNs, final long nowNs)
    {
        pauseNs = newPauseNs < MIN_PAUSE_NS ? 0 : newPauseNs;
        changedNs = nowNs;
    }
}
