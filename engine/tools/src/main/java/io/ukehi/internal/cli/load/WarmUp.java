package io.ukehi.internal.cli.load;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Ends a warm-up once its minimum time has passed, and either the compilers are quiet or its maximum time is over.
 * <p>
 * Only {@code ukehi bench} waits for the compilers. {@code ukehi load} warms up for a fixed time, because it cannot see
 * the compilers of members on other hosts, and because clients that start together must measure during the same time.
 */
public final class WarmUp
{
    /** The compilers are quiet while they take less than this share of one CPU. */
    private static final double QUIET_SHARE = 0.02;
    /** The compilers are judged by at least so much time, because they work in bursts. */
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(2);

    private final long leastNs;
    private final long longestNs;
    private long windowFromNs = -1;
    private long compiledBeforeNs;
    private boolean isEnough;

    private WarmUp(final long leastNs, final long longestNs)
    {
        this.leastNs = leastNs;
        this.longestNs = longestNs;
    }

    public static WarmUp fixed(final long durationNs)
    {
        return new WarmUp(durationNs, durationNs);
    }

    /** @param longestNs bounds it, because a JVM may compile a little for many minutes. */
    public static WarmUp untilQuiet(final long leastNs, final long longestNs)
    {
        return new WarmUp(leastNs, Math.max(leastNs, longestNs));
    }

    /**
     * Whether the warm-up is over.
     *
     * @param elapsedNs  since its start.
     * @param compiledNs tells the compilers' CPU time so far. It is slow, and is asked seldom.
     * @param isCramped  tells whether the logs fill the disk, so that the warm-up must not last longer than needed.
     */
    boolean isOver(final long elapsedNs, final LongSupplier compiledNs, final BooleanSupplier isCramped)
    {
        if (leastNs < longestNs && (windowFromNs < 0 || elapsedNs - windowFromNs >= WINDOW_NS))
        {
            final long totalNs = compiledNs.getAsLong();
            isEnough = isCramped.getAsBoolean() ||
                windowFromNs >= 0 && totalNs - compiledBeforeNs < QUIET_SHARE * (elapsedNs - windowFromNs);
            windowFromNs = elapsedNs;
            compiledBeforeNs = totalNs;
        }
        return elapsedNs >= (isEnough ? leastNs : longestNs);
    }
}
