package io.ukehi.internal.trial;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Ends a warm-up after its least time, as soon as the compilers are quiet or its longest time is over. */
public final class WarmUp
{
    /** The compilers are quiet while they take less than this share of one CPU. */
    public static final double QUIET_SHARE = 0.02;
    /** A JVM may compile a little for many minutes. */
    public static final int LONGEST_S = 60;

    /** The compilers are judged by at least so much time, because they work in bursts. */
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(2);

    public final long leastNs;
    private final long longestNs;
    private long windowFromNs = -1;
    private long compiledBeforeNs;
    private boolean isQuiet;

    private WarmUp(final long leastNs, final long longestNs)
    {
        this.leastNs = leastNs;
        this.longestNs = longestNs;
    }

    public static WarmUp fixed(final long durationNs)
    {
        return new WarmUp(durationNs, durationNs);
    }

    public static WarmUp untilQuiet(final long leastNs)
    {
        return new WarmUp(leastNs, Math.max(leastNs, TimeUnit.SECONDS.toNanos(LONGEST_S)));
    }

    /**
     * Whether the warm-up is over.
     *
     * @param elapsedNs  since its start.
     * @param compiledNs tells the compilers' CPU time so far. It is slow, and is asked seldom.
     */
    boolean isOver(final long elapsedNs, final LongSupplier compiledNs)
    {
        if (leastNs < longestNs && (windowFromNs < 0 || elapsedNs - windowFromNs >= WINDOW_NS))
        {
            final long totalNs = compiledNs.getAsLong();
            isQuiet = windowFromNs >= 0 && totalNs - compiledBeforeNs < QUIET_SHARE * (elapsedNs - windowFromNs);
            windowFromNs = elapsedNs;
            compiledBeforeNs = totalNs;
        }
        return elapsedNs >= (isQuiet ? leastNs : longestNs);
    }
}
