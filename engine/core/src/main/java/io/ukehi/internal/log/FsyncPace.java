package io.ukehi.internal.log;

import java.util.concurrent.TimeUnit;

/**
 * Finds the pause between fsyncs that keeps a throttled disk from stalling.
 * <p>
 * A disk that is merely slow needs no pause, because each fsync takes all that has accumulated during the one before.
 * But a limit of writes per second, as a cgroup has it, lets a quick disk use up the quota of each time slice at once,
 * and then stalls it for the rest of the slice. If fsyncs stall that often, this class spreads the stalled time over
 * all of them as a pause.
 * <p>
 * Stalls may have other causes, and a limit may end. So every change of the pause is a trial for one window. A longer
 * pause stays only if it halves the stalls. Every few seconds the pause is shortened in growing steps, until it is gone
 * or the stalls increase. Used by the writer's thread.
 * <p>
 * Any pause delays commands, so there is none until the disk has stalled. A throttled disk therefore stalls for a
 * second or two before the pause begins, and briefly whenever a shorter pause is tried.
 */
final class FsyncPace
{
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** A thread cannot sleep much shorter. */
    private static final long MIN_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);

    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SHORTEN_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * An fsync counts as a stall if it takes at least this long, and this many times as long as the quickest fsync,
     * although its batch is short.
     */
    private static final long MIN_STALL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int STALL_FACTOR = 10;
    private static final int MAX_STALL_LENGTH = 256 * 1024;

    /** A window is bad if it has this many stalls, and they take this share of its time. */
    private static final int BAD_STALLS = 3;
    private static final double BAD_SHARE = 0.25;
    /** Stalls with a lower share do not set the p99. */
    private static final double SMALL_SHARE = 0.005;

    /** A pause is longer than the stalls suggest by one part in this many. */
    private static final int MARGIN_DIVISOR = 8;
    private static final int FIRST_STEP_DIVISOR = 16;

    private enum Trial
    {
        NONE, LONGER, SHORTER
    }

    private final long leastNs;
    private volatile long pauseNs;
    private Trial trial = Trial.NONE;
    private int stepDivisor;
    private int badWindows;
    private long changedNs;
    private boolean hasFailed;
    private long failedNs;
    // Before the present trial.
    private long formerPauseNs;
    private double formerShare;

    // Counted in the current window.
    private long windowBeganNs;
    private long quickestNs;
    private long stalledNs;
    private int stalls;
    private int fsyncs;

    /** @param leastNs the pause that the operator has set. */
    FsyncPace(final long leastNs)
    {
        this.leastNs = leastNs;
        pauseNs = leastNs;
    }

    /** Any thread: how long the flusher gathers entries after an fsync during which more have come. */
    long pauseNs()
    {
        return pauseNs;
    }

    /** @param length of the batch in bytes. */
    void onFsync(final int length, final long beganNs, final long endedNs)
    {
        final long tookNs = endedNs - beganNs;
        if (0 == fsyncs++)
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
            fsyncs = 0;
        }
    }

    private void judge(final double share, final long nowNs)
    {
        badWindows = stalls >= BAD_STALLS && share >= BAD_SHARE ? badWindows + 1 : 0;
        hasFailed &= nowNs - failedNs < RETRY_INTERVAL_NS;
        final Trial ended = trial;
        trial = Trial.NONE;
        if (Trial.LONGER == ended && share > formerShare / 2)
        {
            hasFailed = true;
            failedNs = nowNs;
            change(formerPauseNs, nowNs);
        }
        else if (Trial.SHORTER == ended && share > formerShare + SMALL_SHARE)
        {
            change(formerPauseNs, nowNs);
        }
        else if (Trial.LONGER == ended ? share > SMALL_SHARE : badWindows > 1 && !hasFailed)
        {
            final long neededNs = pauseNs + stalledNs / fsyncs;
            attempt(Trial.LONGER, neededNs + neededNs / MARGIN_DIVISOR, share, nowNs);
        }
        else if (pauseNs > leastNs && (Trial.SHORTER == ended || nowNs - changedNs >= SHORTEN_INTERVAL_NS))
        {
            stepDivisor = Trial.SHORTER == ended ? Math.max(2, stepDivisor / 2) : FIRST_STEP_DIVISOR;
            attempt(Trial.SHORTER, pauseNs - pauseNs / stepDivisor, share, nowNs);
        }
    }

    private void attempt(final Trial newTrial, final long newPauseNs, final double share, final long nowNs)
    {
        trial = newTrial;
        formerPauseNs = pauseNs;
        formerShare = share;
        change(newPauseNs, nowNs);
    }

    private void change(final long newPauseNs, final long nowNs)
    {
        pauseNs = Math.max(leastNs, newPauseNs < MIN_PAUSE_NS ? 0 : Math.min(MAX_PAUSE_NS, newPauseNs));
        changedNs = nowNs;
    }
}
