package io.ukehi.internal.bounded;

import io.ukehi.internal.assertion.Invariant;

/**
 * Limits a rate in bytes per second. The unused allowance accumulates only up to a maximum, so that a pause does not
 * end in a burst. One thread; allocates nothing.
 */
public final class RateLimit
{
    private static final long SECOND_NS = 1_000_000_000L;

    /** Longest time that one call counts. With the highest rate, 2^31 bytes, the product stays below 2^63. */
    private static final long MAX_ELAPSED_NS = SECOND_NS;

    private long bytesPerSecond;
    private long maxAllowance;
    private long filledNs;
    private long allowance;

    /**
     * Allows nothing before {@link #begin}.
     *
     * @param bytesPerSecond 1 to 2^31.
     * @param maxAllowance   bytes that may be used at once, 1 or more.
     */
    public RateLimit(final long bytesPerSecond, final long maxAllowance)
    {
        change(bytesPerSecond, maxAllowance);
    }

    /** Replaces the values of the constructor. */
    public void change(final long newBytesPerSecond, final long newMaxAllowance)
    {
        Invariant.check(newBytesPerSecond > 0 && newBytesPerSecond <= 1L << 31, "bytes a second", newBytesPerSecond);
        Invariant.check(newMaxAllowance > 0, "bytes at once", newMaxAllowance);
        bytesPerSecond = newBytesPerSecond;
        maxAllowance = newMaxAllowance;
    }

    /** Starts at the given time with an allowance of 0. */
    public void begin(final long nowNs)
    {
        filledNs = nowNs;
        allowance = 0;
    }

    /**
     * The number of bytes that may be used now. A result below 1 means none.
     *
     * @param nowNs monotonic, in nanoseconds.
     */
    public long allowance(final long nowNs)
    {
        final long bytes = Math.min(nowNs - filledNs, MAX_ELAPSED_NS) * bytesPerSecond / SECOND_NS;
        if (bytes > 0)
        {
            filledNs = nowNs;
            allowance = Math.min(allowance + bytes, maxAllowance);
        }
        return allowance;
    }

    /** Counts used bytes. If they exceed the allowance, later calls allow less. */
    public void use(final long bytes)
    {
        allowance -= bytes;
    }
}
