package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;

/**
 * Lets the members write long snapshots one after the other, so that a majority has its disks free for the log.
 * <p>
 * A member tells the others that it is <b>occupied</b> while it writes a snapshot or catches up. One whose snapshot is
 * due waits until no other voter is occupied, and then for a moment that depends on its rank, so that two do not begin
 * at once. The leader comes last. Turns only spare the clients: if a message is lost, two members write together.
 * <p>
 * For a while, a member also waits for an absent voter, because the cluster has one member less to spare, and that one
 * will have to catch up. A frozen state does not wait for it, since it takes more and more memory.
 */
final class SnapshotTurns
{
    private static final double SECOND_NS = 1e9;
    private static final long MIN_PATIENCE_NS = 60_000_000_000L;

    private final SnapshotPolicy policy;
    private final int memberId;
    private boolean isWaiting;
    private long waitingSinceNs;
    private long freeSinceNs;

    SnapshotTurns(final SnapshotPolicy policy, final int memberId)
    {
        this.policy = policy;
        this.memberId = memberId;
    }

    /**
     * Whether this member may begin to write a snapshot of about this length. Called in each cycle of the wait.
     *
     * @param isAbsenceCounted whether it also waits for absent voters.
     */
    boolean isOwn(final Raft raft, final long length, final boolean isAbsenceCounted, final long nowNs)
    {
        if (!isNeeded(raft, length))
        {
            return true;
        }
        final boolean isTaken = raft.isOtherVoterOccupied(isAbsenceCounted);
        waitingSinceNs = isWaiting ? waitingSinceNs : nowNs;
        freeSinceNs = isWaiting && !isTaken ? freeSinceNs : nowNs;
        isWaiting = true;
        // A member that never catches up must not keep the others from their snapshots.
        final int rank = rank(raft);
        return !isTaken && nowNs - freeSinceNs >= rank * momentNs(raft) ||
            nowNs - waitingSinceNs - MIN_PATIENCE_NS > (raft.configuration().voters().length + rank) * timeNs(length);
    }

    /** A snapshot needs no turn if it is written before the others would hear of it. */
    boolean isNeeded(final Raft raft, final long length)
    {
        return timeNs(length) >= momentNs(raft);
    }

    private double timeNs(final long length)
    {
        return SECOND_NS * length / Math.min(policy.leastBytesPerSecond(), policy.bytesPerSecond());
    }

    private static long momentNs(final Raft raft)
    {
        return raft.longestTimeoutNs() / 2;
    }

    /** The wait is over. */
    void end()
    {
        isWaiting = false;
    }

    /** Number of voters that write before this member. */
    private int rank(final Raft raft)
    {
        final int leaderId = raft.leaderId();
        int rank = 0;
        for (final int id : raft.configuration().voters())
        {
            rank += id != leaderId && (id < memberId || memberId == leaderId) ? 1 : 0;
        }
        return rank;
    }
}
