package io.ukehi.internal.aeron.socket;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a media driver visits all its streams, and not only the {@link ActiveStreams active} ones. Only such a
 * cycle opens and closes streams, sends heartbeats, and runs the timers of idle streams. With few streams each cycle is
 * whole. With many, the interval grows with their number, so that whole cycles take a few percent of the time.
 * <p>
 * Owned by the thread that runs the whole driver. Times are in nanoseconds.
 */
public final class WholeCycles
{
    /** A member of seven with a few clients has no more. */
    static final int FEW_STREAMS = 32;

    /** A visit takes a microsecond or two, because it misses the CPU's caches. */
    static final long INTERVAL_PER_STREAM_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Half of Aeron's shortest regular timer, which is that of heartbeats. */
    static final long MAX_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A change passes through the driver's conductor, sender and receiver, and each may leave it to the next cycle. */
    static final int CYCLES_FOR_CHANGE = 4;

    private volatile boolean isChanging;
    private int cyclesOwed;
    private long lastNs;

    /** Any thread: a stream is about to open or close. */
    public void onChange()
    {
        isChanging = true;
    }

    /** With many streams: returns the time until the next whole cycle. For 0 the caller must run one now. */
    public long untilNs(final int streamCount, final long nowNs)
    {
        if (isChanging)
        {
            isChanging = false;
            cyclesOwed = CYCLES_FOR_CHANGE;
        }
        final long leftNs = Math.min(MAX_INTERVAL_NS, streamCount * INTERVAL_PER_STREAM_NS) - Math.abs(nowNs - lastNs);
        if (0 == cyclesOwed && leftNs > 0)
        {
            return leftNs;
        }
        cyclesOwed = Math.max(0, cyclesOwed - 1);
        lastNs = nowNs;
        return 0;
    }

    /** Whether each cycle is whole. */
    public static boolean areFew(final int streamCount)
    {
        return streamCount <= FEW_STREAMS;
    }
}
