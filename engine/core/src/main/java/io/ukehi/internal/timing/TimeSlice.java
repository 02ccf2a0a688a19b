package io.ukehi.internal.timing;

import org.agrona.concurrent.NanoClock;

/**
 * Tells a series of calls when its time is over. A reading of the clock costs a third of a cheap command. So a slice
 * reads it after the first call, and then less often while the calls are cheap, down to once in {@link #MAX_STRIDE}.
 * <p>
 * So many slow calls could follow cheap ones unnoticed. Another thread limits that by calling {@link #remind()} now and
 * then. All other methods belong to the duty cycle.
 */
public final class TimeSlice
{
    /** The greatest number of calls between two readings of the clock. */
    public static final int MAX_STRIDE = 16;

    private static final long CHEAP_CALL_NS = 5_000;

    NanoClock clock = () -> 0;

    private long readNs;
    private long endNs = Long.MAX_VALUE;
    private int stride = 1;
    private int callsLeft;
    private boolean isOver;

    /** Begins a slice of a length, and returns the present time. */
    public long begin(final long lengthNs)
    {
        readNs = clock.nanoTime();
        endNs = readNs + lengthNs;
        stride = 1;
        callsLeft = 1;
        isOver = false;
        return readNs;
    }

    /** A call has ended. */
    public void onCall()
    {
        if (--callsLeft <= 0)
        {
            read();
        }
    }

    /** As {@link #onCall()}, but reads the clock in any case. */
    public void read()
    {
        final long nowNs = clock.nanoTime();
        stride = nowNs - readNs < stride * CHEAP_CALL_NS ? Math.min(2 * stride, MAX_STRIDE) : 1;
        callsLeft = stride;
        readNs = nowNs;
        isOver = nowNs - endNs >= 0;
    }

    /** Whether no further call may begin. */
    public boolean isOver()
    {
        return isOver;
    }

    /**
     * Any thread: the slice reads the clock after the present call. This is a data race on purpose, so that cheap calls
     * pay for no barrier. If the duty cycle misses or overwrites the value, it reads the clock as planned.
     */
    public void remind()
    {
        callsLeft = 0;
    }
}
