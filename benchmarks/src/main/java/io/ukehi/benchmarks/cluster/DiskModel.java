package io.ukehi.benchmarks.cluster;

import java.util.concurrent.TimeUnit;

/**
 * A model of a disk that one member has for itself. Its files are in memory, so nothing is durable.
 *
 * @param forceUs         that each fsync takes at least.
 * @param writesPerSecond that the disk completes at most; 0 for no limit.
 */
record DiskModel(int forceUs, int writesPerSecond)
{
    String title()
    {
        return "modelled disk of " + forceUs + " us" +
            (0 == writesPerSecond ? "" : " and " + writesPerSecond + " writes/s");
    }

    /** The least time of an fsync that has one write. */
    long leastForceNs()
    {
        return Math.max(TimeUnit.MICROSECONDS.toNanos(forceUs), writeNs());
    }

    long writeNs()
    {
        return 0 == writesPerSecond ? 0 : TimeUnit.SECONDS.toNanos(1) / writesPerSecond;
    }

    /** For another process, which {@link #parse}s it. */
    @Override
    public String toString()
    {
        return forceUs + "," + writesPerSecond;
    }

    /** Returns null for the text of null. */
    static DiskModel parse(final String text)
    {
        final String[] parts = text.split(",");
        return 2 == parts.length ? new DiskModel(Integer.parseInt(parts[0]), Integer.parseInt(parts[1])) : null;
    }
}
