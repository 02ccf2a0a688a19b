package io.ukehi.benchmarks.recovery;

import java.util.Locale;

/**
 * What members have written during some time, and the most that one of them has used. Lengths are in bytes.
 *
 * @param anonymous the part of the resident memory that is neither a mapped file nor shared memory.
 */
record Usage(
    long logWritten, long snapshotsWritten, long disk, long resident, long anonymous, long threads, long descriptors)
{
    static final Usage NONE = new Usage(0, 0, 0, 0, 0, 0, 0);
    static final double MIB = 1 << 20;

    Usage and(final Usage other)
    {
        return new Usage(
            logWritten + other.logWritten, snapshotsWritten + other.snapshotsWritten, Math.max(disk, other.disk),
            Math.max(resident, other.resident), Math.max(anonymous, other.anonymous),
            Math.max(threads, other.threads), Math.max(descriptors, other.descriptors));
    }

    String writtenText()
    {
        return String.format(
            Locale.ROOT, "wrote %,.0f MiB of log and %,.0f MiB of snapshots", logWritten / MIB, snapshotsWritten / MIB);
    }

    String peakText()
    {
        return String.format(
            Locale.ROOT, "at most %,.0f MiB of disk, %,.0f MiB resident (%,.0f anonymous), %d threads, %d descriptors",
            disk / MIB, resident / MIB, anonymous / MIB, threads, descriptors);
    }
}
