package io.ukehi.internal.timing;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts durations in fixed buckets. One thread records, any thread reads. Allocates nothing after construction. */
public final class LatencyHistogram
{
    private static final long[] BOUNDS_NS = {
        50_000, 100_000, 150_000, 200_000, 300_000, 500_000, 750_000, 1_000_000, 2_000_000, 3_000_000, 5_000_000,
        10_000_000, 20_000_000, 50_000_000, 100_000_000, 200_000_000, 500_000_000, 1_000_000_000, 5_000_000_000L};

    /** A count for each bucket, one for all that is longer, and the sum of the durations. */
    private final AtomicLongArray values = new AtomicLongArray(BOUNDS_NS.length + 2);

    /** Records a duration that this many events had. */
    public void record(final long durationNs, final long eventCount)
    {
        int bucket = 0;
        while (bucket < BOUNDS_NS.length && durationNs > BOUNDS_NS[bucket])
        {
            bucket++;
        }
        add(bucket, eventCount);
        add(BOUNDS_NS.length + 1, durationNs * eventCount);
    }

    private void add(final int index, final long value)
    {
        values.setRelease(index, values.getPlain(index) + value);
    }

    /** Number of buckets. The last one has no upper bound. */
    public static int bucketCount()
    {
        return BOUNDS_NS.length + 1;
    }

    /** Longest duration that a bucket counts, in nanoseconds; {@link Long#MAX_VALUE} for the last one. */
    public static long boundNs(final int bucket)
    {
        return bucket < BOUNDS_NS.length ? BOUNDS_NS[bucket] : Long.MAX_VALUE;
    }

    /** Events in a bucket. */
    public long count(final int bucket)
    {
        return values.getAcquire(bucket);
    }

    /** Sum of all durations in nanoseconds. */
    public long sumNs()
    {
        return values.getAcquire(BOUNDS_NS.length + 1);
    }
}
