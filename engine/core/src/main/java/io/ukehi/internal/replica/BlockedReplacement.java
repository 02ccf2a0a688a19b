package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;

/**
 * Hands over leadership when a peer waits for a snapshot, and the leader cannot replace its corrupt one. A new snapshot
 * may need a majority first, which decides about a failed call or confirms an accepted difference. If that majority
 * includes the waiting peer, only another leader's snapshot ends the wait. Duty-cycle thread.
 */
final class BlockedReplacement
{
    /** Election timeouts before the handover: twice the wait before a leader overwrites its snapshot. */
    private static final int TIMEOUTS = 2 * SnapshotSchedule.COMMIT_TIMEOUTS;

    private long sinceNs;

    /** @param isBlocked whether the newest snapshot is corrupt, and the member is not writing another one. */
    void onCycle(final Raft raft, final boolean isBlocked, final long nowNs)
    {
        if (!isBlocked || !raft.snapshots().isAwaited())
        {
            sinceNs = nowNs;
        }
        else if (nowNs - sinceNs > TIMEOUTS * raft.longestTimeoutNs() && raft.transferLeadershipToAnybody())
        {
            // Commands wait during a transfer, so a failed one is not repeated at once.
            sinceNs = nowNs;
        }
    }
}
