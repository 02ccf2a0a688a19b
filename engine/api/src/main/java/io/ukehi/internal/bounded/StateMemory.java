package io.ukehi.internal.bounded;

/** The most native memory that the store or the tables take beside their rows. The node's budget counts it too. */
public final class StateMemory
{
    private static final long MEBIBYTE = 1 << 20;
    private static final int CAPACITY_DIVISOR = 8;

    private StateMemory()
    {
    }

    /** Bytes for the hash index of a state: an eighth of its capacity, but at least 1 MiB. */
    public static long cacheLength(final long capacity)
    {
        return Math.max(MEBIBYTE, capacity / CAPACITY_DIVISOR);
    }

    /** Bytes for copies of the rows that change during a snapshot: an eighth of the capacity, but at most 64 MiB. */
    public static int copiesLength(final long capacity)
    {
        return (int)Math.min(64 * MEBIBYTE, capacity / CAPACITY_DIVISOR);
    }
}
