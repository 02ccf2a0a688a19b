package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;

/**
 * Lets the members write long snapshots one after the other, so that a majority has its disks free for the log.
 * <p>
 * A member tells the others that it is <b>occupied</b> while it writes a snapshot or catches up. One whose snapshot is
 * due waits until no other voter is occupied, and then for one moment for each voter of a lower rank. The leader comes
 * last.
 * <p>
 * Snapshots become due at any time, so two members can still find the turn free together. Therefore a member first
 * <b>claims</b> the turn: it says that it is occupied, and begins only a moment later, which is longer than a message
 * takes. If it hears meanwhile that another voter is occupied, it withdraws. If both withdraw, they wait from the same
 * time on, and their ranks decide. Turns only spare the clients: if a message is lost, two members write together.
 * <p>
 * For a while, a member also waits for an absent voter, because the cluster has one member less to spare, and that one
 * will have to catch up. A frozen state does not wait for it, since it takes more and more memory.
 * <p>
 * A member with checks freezes its state only when its turn begins, so that no frozen state waits in memory. The
 * members' snapshots then have different indexes, and a transfer begins again after a change of leader.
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
    private boolean isClaimed;
    private long claimedNs;
    private long renewedNs;
    private long lastCycleNs;

    SnapshotTurns(final SnapshotPolicy policy, final int memberId)
    {
        this.policy = policy;
        this.memberId = memberId;
    }

    /** Drops a claim that the member no longer renews. A sleep between two cycles does not count against it. */
    void onCycle(final Raft raft, final long nowNs)
    {
        isClaimed &= lastCycleNs - renewedNs <= momentNs(raft);
        lastCycleNs = nowNs;
    }

    /**
     * Whether this member may claim the turn for a snapshot of about this length, or keep its claim. Called in each
     * cycle of the wait.
     *
     * @param isAbsenceCounted whether it also waits for absent voters.
     */
    boolean isFree(final Raft raft, final long length, final boolean isAbsenceCounted, final long nowNs)
    {
        if (!isNeeded(raft, length))
        {
            return true;
        }
        final boolean isTaken = raft.snapshots().isOtherVoterOccupied(isAbsenceCounted);
        waitingSinceNs = isWaiting ? waitingSinceNs : nowNs;
        freeSinceNs = isWaiting && !isTaken ? freeSinceNs : nowNs;
        isWaiting = true;
        // A member that never catches up must not keep the others from their snapshots.
        final int rank = rank(raft);
        final boolean isFree = !isTaken && nowNs - freeSinceNs >= rank * momentNs(raft) ||
            nowNs - waitingSinceNs - MIN_PATIENCE_NS > (raft.configuration().voters().length + rank) * timeNs(length);
        isClaimed &= isFree;
        return isFree;
    }

    /** Claims a turn that {@linkplain #isFree is free}, or renews the claim. Returns whether the member may begin. */
    boolean claim(final Raft raft, final long length, final long nowNs)
    {
        if (!isNeeded(raft, length) || 1 == raft.configuration().members().length)
        {
            return true;
        }
        claimedNs = isClaimed ? claimedNs : nowNs;
        renewedNs = nowNs;
        isClaimed = true;
        // The moment counts from now, and the next cycle may come only after a sleep.
        raft.snapshots().occupied(true);
        return nowNs - claimedNs >= momentNs(raft);
    }

    boolean isClaimed()
    {
        return isClaimed;
    }

    /** A snapshot needs no turn if it is written before the members could agree on one. */
    boolean isNeeded(final Raft raft, final long length)
    {
        return timeNs(length) >= 2 * momentNs(raft);
    }

    private double timeNs(final long length)
    {
        return SECOND_NS * length / Math.min(policy.leastBytesPerSecond(), policy.bytesPerSecond());
    }

    /** Longer than a round trip between voters, because the timeout includes four of them. */
    private static long momentNs(final Raft raft)
    {
        return raft.longestTimeoutNs() / 4;
    }

    /** The wait is over. */
    void end()
    {
        isWaiting = false;
        isClaimed = false;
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
