package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.SnapshotSink;
import io.ukehi.internal.raft.SnapshotSource;

/** Tells a replica how snapshots travel and which entries peers need, and takes its hints about pace and room. */
public final class SnapshotControl
{
    private final RaftState state;
    private final Replicators replicators;
    private final Follower follower;
    private final Introductions introductions;
    private final SnapshotDigests digests;

    SnapshotControl(
        final RaftState state, final Replicators replicators, final Follower follower,
        final Introductions introductions, final SnapshotDigests digests)
    {
        this.state = state;
        this.replicators = replicators;
        this.follower = follower;
        this.introductions = introductions;
        this.digests = digests;
    }

    /** Sets the parts that send snapshots as a leader and receive them as a follower. Before any other call. */
    public void connect(final SnapshotSource source, final SnapshotSink sink)
    {
        state.snapshotSource = source;
        state.snapshotSink = sink;
    }

    /** Compares the snapshots of members that have no checks. */
    public SnapshotDigests digests()
    {
        return digests;
    }

    /** Whether this node leads, and a peer that answers needs a snapshot. */
    public boolean isAwaited()
    {
        return state.isLeader() && replicators.isSnapshotAwaited();
    }

    /** Progress of the slowest snapshot being sent, in percent; -1 if none is sent. */
    public int sentPercent()
    {
        return replicators.snapshotSentPercent();
    }

    /** Index of the last snapshot of a leader that replaced this node's state; 0 if there was none since the start. */
    public long installedIndex()
    {
        return follower.receiver.installedIndex;
    }

    /** Bytes of snapshots sent to peers since the start, lost ones included. */
    public long bytesSent()
    {
        return state.snapshotBytesSent;
    }

    /**
     * First entry that peers, learners included, need from this leader's log; {@link Long#MAX_VALUE} if this node does
     * not lead. A peer that is receiving a snapshot needs the entries after it.
     *
     * @param least            a silent peer without the entries before this one gets a snapshot instead.
     * @param leastIfAnswering the same for a peer that answers.
     */
    public long neededFrom(final long least, final long leastIfAnswering)
    {
        return state.isLeader() ? replicators.neededFrom(least, leastIfAnswering) : Long.MAX_VALUE;
    }

    /**
     * First entry that is needed by peers which have got a snapshot, and come closer since; {@link Long#MAX_VALUE} if
     * there is none. Without it they would need the next snapshot, and after that one the next.
     */
    public long neededAfterSnapshotsFrom()
    {
        return state.isLeader() ? replicators.neededAfterSnapshotsFrom() : Long.MAX_VALUE;
    }

    /** Sets the bytes a second for sending a snapshot to a peer. The settings remain the upper limit. */
    public void rate(final long bytesPerSecond)
    {
        state.snapshotBytesPerSecond = Math.min(bytesPerSecond, state.config.snapshotBytesPerSecond);
    }

    /** Makes a follower decline entries that are committed without it, as on a full disk. The leader repeats them. */
    public void deferCommitted(final boolean isDeferring)
    {
        follower.isDeferring = isDeferring;
    }

    /** Tells the peers whether this node writes a snapshot or catches up. */
    public void occupied(final boolean isOccupied)
    {
        introductions.occupied(isOccupied);
    }

    /**
     * Whether another voter is present, and has said that it is {@linkplain #occupied occupied}.
     *
     * @param isAbsenceCounted whether an absent voter counts as occupied, too.
     */
    public boolean isOtherVoterOccupied(final boolean isAbsenceCounted)
    {
        return introductions.isOtherVoterOccupied(isAbsenceCounted);
    }
}
