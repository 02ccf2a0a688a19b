package io.ukehi.internal.aeron.socket;

import java.util.Arrays;

/**
 * Decides when a receiver repeats its last status message. If that message is lost, the sender stops at the end of an
 * earlier window, and Aeron sends the next one only after 200 ms. So the receiver repeats it when the data end at such
 * a limit and stay there for a round trip. Without a loss they seldom do.
 * <p>
 * Owned by the driver's thread; allocates nothing. Times are in nanoseconds.
 */
final class StatusRepeat
{
    /** Result of {@link #untilNs}. */
    static final long NEVER = Long.MAX_VALUE;

    /** A window has four or more status messages. A slow stream passes the limits of older ones without a loss. */
    private static final int LIMITS = 2;
    private static final int MAX_REPETITIONS = 4;

    private final int termLength;
    private final int mtuLength;
    /** The ends of the windows before the last one. */
    private final long[] earlierLimits = new long[LIMITS];
    private int nextLimit;
    private long limit = -1;
    private long receivedPosition;
    private long sinceNs;
    private int repetitions = MAX_REPETITIONS;

    StatusRepeat(final int termLength, final int mtuLength)
    {
        this.termLength = termLength;
        this.mtuLength = mtuLength;
        Arrays.fill(earlierLimits, -1);
    }

    /**
     * Called in each cycle of the driver.
     *
     * @param toldLimit where the window of the last status message ends.
     * @param position  where the newest data end.
     * @return the time until the next repetition, or {@link #NEVER}. For 0 or less, the caller must send one.
     */
    long untilNs(final long toldLimit, final long position, final long roundTripNs, final long nowNs)
    {
        if (toldLimit != limit || position != receivedPosition)
        {
            if (toldLimit != limit)
            {
                earlierLimits[nextLimit++ & LIMITS - 1] = limit;
                limit = toldLimit;
            }
            receivedPosition = position;
            sinceNs = nowNs;
            repetitions = isAtEarlierLimit() ? 0 : MAX_REPETITIONS;
        }
        return MAX_REPETITIONS == repetitions ?
            NEVER : sinceNs + (Math.max(TailProbe.NEAR_DELAY_NS, roundTripNs * 3 / 2) << repetitions) - nowNs;
    }

    /**
     * The sender stops before the first frame that does not fit, and no frame is longer than a datagram. Only the
     * padding at the end of a term buffer may reach beyond the limit.
     */
    private boolean isAtEarlierLimit()
    {
        boolean isAtLimit = false;
        for (final long earlier : earlierLimits)
        {
            final long beyond = receivedPosition - earlier;
            isAtLimit |= earlier >= 0 && earlier < limit &&
                (Math.abs(beyond) < mtuLength || beyond > 0 && 0 == (receivedPosition & termLength - 1));
        }
        return isAtLimit;
    }

    void onRepeated(final long nowNs)
    {
        sinceNs = nowNs;
        repetitions++;
    }
}
