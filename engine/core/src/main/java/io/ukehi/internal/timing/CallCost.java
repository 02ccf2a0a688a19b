package io.ukehi.internal.timing;

/** The mean time of the latest calls of one kind. One thread; allocates nothing. */
public final class CallCost
{
    /** The past counts half after so much work. The first limit follows slow calls, and the second one cheap calls. */
    private static final long MEMORY_NS = 100_000_000;
    private static final int MEMORY_CALLS = 4096;
    private static final long SETTLED_NS = 3 * MEMORY_NS;

    private double timeNs;
    private double calls;
    private long totalNs;

    /** So many calls have taken this time together. */
    public void add(final long count, final long spentNs)
    {
        totalNs += spentNs;
        timeNs += spentNs;
        calls += count;
        while (timeNs > MEMORY_NS || calls > MEMORY_CALLS)
        {
            timeNs /= 2;
            calls /= 2;
        }
    }

    /** Whether the first calls, which load classes and are not compiled yet, hardly count any more. */
    public boolean isSettled()
    {
        return totalNs > SETTLED_NS;
    }

    /** The number of calls that fit into a time: at least 1, and {@link Integer#MAX_VALUE} if none has taken any. */
    public int countWithin(final long lengthNs)
    {
        return timeNs < 1 ? Integer.MAX_VALUE : Math.max(1, (int)(calls * lengthNs / timeNs));
    }
}
