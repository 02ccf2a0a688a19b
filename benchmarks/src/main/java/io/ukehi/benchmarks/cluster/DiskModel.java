package io.ukehi.benchmarks.cluster;

import java.util.concurrent.TimeUnit;

/**
 * A model of a disk that one member has for itself. Its files are in memory, so nothing is durable.
 *
 * @param fsyncUs         that each fsync takes at least.
 * @param writesPerSecond that the disk completes at most; 0 for no limit.
 * @param sliceMs         for which that limit is a quota that may be used at once; 0 if writes are evenly spaced.
 */
record DiskModel(int fsyncUs, int writesPerSecond, int sliceMs)
{
    String title()
    {
        return "modelled disk of " + fsyncUs + " us" +
            (0 == writesPerSecond ? "" : " and " + writesPerSecond + " writes/s") +
            (0 == sliceMs ? "" : " in slices of " + sliceMs + " ms");
    }

    /** The least time of an fsync that has one write. */
    long leastFsyncNs()
    {
        return Math.max(TimeUnit.MICROSECONDS.toNanos(fsyncUs), 0 == sliceMs ? writeNs() : 0);
    }

    long writeNs()
    {
        return 0 == writesPerSecond ? 0 : TimeUnit.SECONDS.toNanos(1) / writesPerSecond;
    }

    /** For another process, which {@link #parse}s it. */
    @Override
    public String toString()
    {
        return fsyncUs + "," + writesPerSecond + "," + sliceMs;
    }

    /** Returns null for the text of null. */
    static DiskModel parse(final String text)
    {
        final String[] parts = text.split(",");
        return 3 != parts.length ? null :
            new DiskModel(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
    }
}
