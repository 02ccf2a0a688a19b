package io.ukehi.internal.replica;

/** Counts due snapshots that a leader skips. One by length or time stays due, and counts again after as much again. */
final class SkippedSnapshots
{
    private final SnapshotPolicy policy;
    /** Since the last snapshot. */
    int count;
    private long lastIndex;
    private long lastBytes;
    private long lastNs;

    SkippedSnapshots(final SnapshotPolicy policy)
    {
        this.policy = policy;
    }

    void add(final long index, final long appliedBytes, final long nowNs)
    {
        if (0 == count || policy.entries() > 0 && 0 == index % policy.entries() && index != lastIndex ||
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
