package io.ukehi.internal.replica;

/**
 * Counts the due snapshots that a leader skips. A snapshot that is due by length or time stays due. It counts as
 * skipped once for each further interval.
 */
final class SkippedSnapshots
{
    private final SnapshotPolicy policy;
    /** Number of snapshots skipped since the last one was taken. */
    int count;
    private long lastIndex;
    private long lastBytes;
    private long lastNs;

    SkippedSnapshots(final SnapshotPolicy policy)
    {
        this.policy = policy;
    }

    void add(final SnapshotSchedule schedule, final long index, final long appliedBytes, final long nowNs)
    {
        if (0 == count || policy.isByBytes() && schedule.isWorthSkipping(index - lastIndex, appliedBytes - lastBytes) ||
            !policy.isByBytes() && policy.entries() > 0 && 0 == index % policy.entries() && index != lastIndex ||
            policy.bytes() > 0 && appliedBytes - lastBytes >= policy.bytes() ||
            policy.intervalNs() > 0 && nowNs - lastNs >= policy.intervalNs())
        {
            count++;
            lastIndex = index;
            lastBytes = appliedBytes;
            lastNs = nowNs;
        }
    }
}
