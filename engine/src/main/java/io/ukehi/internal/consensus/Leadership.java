package io.ukehi.internal.consensus;

import io.ukehi.fencing.FencingToken;
import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.CoverageMark;
import io.ukehi.internal.Invariant;
import io.ukehi.internal.raft.EntryType;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.raft.Role;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A leader's duties: its first entry (Raft section 8), commands, heartbeats, replication, the commit rule (section
 * 5.4.2), and stepping down without a quorum (CheckQuorum, thesis 6.2).
 */
final class Leadership
{
    /** Followers hear of a commit after this part of a heartbeat interval at the latest. */
    private static final int COMMIT_DELAY_DIVISOR = 16;

    private final RaftState state;
    private final FencingTokenState tokens;
    private final Doubt doubt;
    private final Lives lives;
    private final Bootstrap bootstrap;
    final ConfigurationChange changes;
    final Reconfiguration plan;
    private final DiskWatch disk;
    final Handover handover;
    final Preference preference;
    private final Demotion demotion;
    private final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
    /** One for each peer, in the order of the membership's positions. */
    private Replicator[] replicators = {};
    private long[] values = {};
    /**
     * Of all members that were peers in this term. One that is added again continues with its numbers, because earlier
     * answers may still be under way, and the follower would take new numbers for repetitions.
     */
    private final Int2ObjectHashMap<Replicator> ofThisTerm = new Int2ObjectHashMap<>();
    private boolean isNoOpDue;
    private boolean hasCommitted;
    /** Number of the last round of heartbeats in this term. */
    long heartbeatRound;
    /** When the next round of heartbeats is due. */
    private long heartbeatDueNs;
    /** Whether the followers still have to hear of the last commit, and when, unless another one follows before. */
    private boolean isCommitUntold;
    private long commitDueNs;
    /** Token of an entry for which the log had no room. The next entry gets it. */
    private long unusedToken = FencingToken.NONE;
    ReadRounds reads;

    Leadership(
        final RaftState state,
        final FencingTokenState tokens,
        final Doubt doubt,
        final Lives lives,
        final Bootstrap bootstrap,
        final DiskWatch disk)
    {
        this.state = state;
        this.tokens = tokens;
        this.doubt = doubt;
        this.lives = lives;
        this.bootstrap = bootstrap;
        this.changes = new ConfigurationChange(state, this, lives);
        this.plan = new Reconfiguration(state, this);
        this.disk = disk;
        this.handover = new Handover(state, this, lives, disk);
        this.preference = new Preference(state, this);
        this.demotion = new Demotion(state, this);
    }

    /** Sets the rounds of reads, which use the rounds of heartbeats. */
    void reads(final ReadRounds rounds)
    {
        reads = rounds;
    }

    void begin()
    {
        Invariant.check(Role.CANDIDATE == state.role(), "a leader was a candidate of its term", state.term());
        tokens.beginTerm(state.term());
        heartbeatRound = 0;
        heartbeatDueNs = state.nowNs();
        unusedToken = FencingToken.NONE;
        reads.begin();
        handover.begin();
        preference.begin();
        demotion.begin();
        replicators = new Replicator[0];
        ofThisTerm.clear();
        onMembers();
        changes.begin();
        hasCommitted = false;
        isCommitUntold = false;
        isNoOpDue = true;
        state.become(Role.LEADER, state.nodeId);
        appendNoOp();
        sendHeartbeats();
    }

    /** The members have changed. Keeps the state of those that stay, and begins with new ones. */
    void onMembers()
    {
        final List<Replicator> before = Arrays.asList(replicators);
        final Replicator[] after = new Replicator[state.membership.peerCount()];
        for (int i = 0; i < after.length; i++)
        {
            final int id = state.membership.peer(i);
            after[i] = ofThisTerm.get(id);
            if (null == after[i])
            {
                after[i] = new Replicator(state, id);
                after[i].begin();
                ofThisTerm.put(id, after[i]);
            }
            else if (!before.contains(after[i]))
            {
                after[i].resume();
            }
        }
        replicators = after;
        values = new long[after.length];
        // So the target of a transfer stays a member until the transfer has ended.
        Invariant.check(!handover.isUnderWay(), "members stay while leadership is handed over", state.term());
    }

    private void appendNoOp()
    {
        if (0 == state.log.lastIndex())
        {
            // A cluster begins: see Doubt, and Bootstrap.
            final int[] voters = state.membership.current().voters();
            final int wanted = bootstrap.isEarly() ? voters.length : majorityOf(voters);
            final boolean isReady = vouchingCount(voters) >= wanted && doubt.mayStand();
            if (!isReady || !bootstrap.isWanted() || handover.isUnderWay())
            {
                return;
            }
            doubt.onBegin();
            isNoOpDue = changes.appendFirst() < 0;
        }
        else
        {
            isNoOpDue = appendNothing() < 0;
        }
        if (isNoOpDue)
        {
            CoverageMark.NO_OP_DELAYED.hit();
        }
    }

    /** Whether enough voters are without {@link Doubt} to elect a leader if this one is lost. */
    boolean isMajorityVouching(final int[] voters)
    {
        return vouchingCount(voters) >= majorityOf(voters);
    }

    private static int majorityOf(final int[] voters)
    {
        return voters.length / 2 + 1;
    }

    private int vouchingCount(final int[] voters)
    {
        int count = 0;
        for (final int id : voters)
        {
            final Replicator replicator = replicator(id);
            count += id == state.nodeId || (null != replicator && replicator.isVouching) ? 1 : 0;
        }
        return count;
    }

    /** Whether commands have to wait for a moment although this node leads. */
    boolean isHoldingBack()
    {
        return isNoOpDue || handover.isUnderWay();
    }

    /** As {@link Raft#propose}. The caller has checked the role, and that the term has a token left. */
    long propose(final int type, final DirectBuffer payload, final int offset, final int length)
    {
        if (isHoldingBack())
        {
            bootstrap.want();
            return RaftLog.BACK_PRESSURED;
        }
        return append(type, payload, offset, length);
    }

    /** A leader's first entry, which commits those of the terms before it. */
    long appendNothing()
    {
        return append(EntryType.NO_OP, nothing, 0, 0);
    }

    long append(final int type, final DirectBuffer payload, final int offset, final int length)
    {
        Invariant.check(Role.LEADER == state.role(), "only a leader appends", state.term());
        final long token = FencingToken.NONE == unusedToken ? tokens.issue() : unusedToken;
        Invariant.check(FencingTokenState.EXHAUSTED != token, "a token is left", state.term());
        final long timeNs = state.clusterClock.stamp(
            state.term(), state.epochNs() + state.wallCorrectionNs, state.log.lastClusterTimeNs());
        final long index = state.log.append(type, state.term(), token, timeNs, payload, offset, length);
        unusedToken = index < 0 ? token : FencingToken.NONE;
        disk.onAppend(index);
        return index;
    }

    /** Cluster time of the next entry in this cycle. */
    long timeNs()
    {
        return state.clusterClock.nextNs(state.epochNs() + state.wallCorrectionNs, state.log.lastClusterTimeNs());
    }

    /** Sends heartbeats and hands over leadership where that is due. Returns false if the leader must step down. */
    boolean doTimers()
    {
        if (!hasQuorumWithin(state.longestTimeoutNs()))
        {
            CoverageMark.QUORUM_LOST.hit();
            return false;
        }
        if (state.nowNs() - heartbeatDueNs >= 0)
        {
            sendHeartbeats();
        }
        else if (isCommitUntold && state.nowNs() - commitDueNs >= 0)
        {
            isCommitUntold = false;
            tellCommitIndex();
        }
        handover.doTimers();
        preference.doTimers();
        demotion.doTimers();
        if (changes.isRemoved())
        {
            // A leader that is no longer a voter leads until that is committed (thesis 4.2.2).
            CoverageMark.REMOVED_LEADER_STEPS_DOWN.hit();
            handover.leave();
            return false;
        }
        return true;
    }

    /** When the leader next has something to send that does not depend on others. */
    long dueNs()
    {
        return isCommitUntold && commitDueNs - heartbeatDueNs < 0 ? commitDueNs : heartbeatDueNs;
    }

    /** Sends a round of heartbeats; returns its number. */
    long sendHeartbeats()
    {
        heartbeatDueNs = state.nowNs() +
            (isAtRest() ? state.config.restIntervalNs() : state.config.heartbeatIntervalNs);
        heartbeatRound++;
        isCommitUntold = false;
        reads.onRound(heartbeatRound);
        for (final Replicator replicator : replicators)
        {
            replicator.sendHeartbeat(heartbeatRound);
        }
        return heartbeatRound;
    }

    /** Whether every member answers and has all there is, and nobody waits for anything. */
    private boolean isAtRest()
    {
        boolean isAtRest = !state.config.isReadLease && !reads.isWaiting() && !isHoldingBack() &&
            state.commitIndex() == state.log.lastIndex();
        for (final Replicator replicator : replicators)
        {
            isAtRest &= replicator.isAtRest(heartbeatRound);
        }
        return isAtRest;
    }

    /**
     * Repeats the last round of heartbeats if it is recent, because many commits may happen within one heartbeat
     * interval.
     */
    private void tellCommitIndex()
    {
        if (heartbeatDueNs - state.nowNs() < state.config.heartbeatIntervalNs * 3 / 4)
        {
            sendHeartbeats();
            return;
        }
        for (final Replicator replicator : replicators)
        {
            replicator.sendHeartbeat(heartbeatRound);
        }
    }

    /** Highest round of heartbeats that a majority, this node included, has confirmed in this term; 0 for none. */
    long answeredRound()
    {
        for (int i = 0; i < replicators.length; i++)
        {
            values[i] = replicators[i].confirmedRound;
        }
        return Math.max(0, state.membership.reached(values, heartbeatRound));
    }

    int doReplication()
    {
        if (isNoOpDue)
        {
            appendNoOp();
        }
        int workCount = 0;
        for (final Replicator replicator : replicators)
        {
            workCount += replicator.doWork();
        }
        handover.doWork();
        return workCount + reads.doWork();
    }

    /**
     * Advances the commit index: a majority has it durably, and it is of this term (figure 8). Answers reads that a
     * majority has confirmed.
     */
    int doProgress()
    {
        final int workCount = commit();
        return Role.LEADER == state.role() ? workCount + reads.doProgress() : workCount;
    }

    private int commit()
    {
        for (int i = 0; i < replicators.length; i++)
        {
            values[i] = replicators[i].matchIndex();
        }
        final long index = state.membership.reached(values, state.log.durableIndex());
        if (index > state.commitIndex())
        {
            if (state.log.termAt(index) == state.term())
            {
                state.commitTo(index);
                if (!hasCommitted || state.listening.isOftenLate())
                {
                    // The next command may take long to apply, as on the last leader or on this one before. Members
                    // that know of the commit apply it at the same time, so none stands against this leader meanwhile.
                    hasCommitted = true;
                    tellCommitIndex();
                    state.events.onCommitTold();
                }
                else
                {
                    // The next entry tells it. If none follows soon, followers should not have an old state for long.
                    isCommitUntold = replicators.length > 0;
                    commitDueNs = state.nowNs() + state.config.heartbeatIntervalNs / COMMIT_DELAY_DIVISOR;
                }
                return 1;
            }
            CoverageMark.OLD_TERM_NOT_COMMITTED.hit();
        }
        return changes.doWork() + plan.doWork();
    }

    /** Whether a majority, this node included, has been heard in this term during the last such time of listening. */
    boolean hasQuorumWithin(final long timeNs)
    {
        for (int i = 0; i < replicators.length; i++)
        {
            values[i] = -replicators[i].silentNs();
        }
        return state.membership.reached(values, 0) >= -timeNs;
    }

    /** Gives up the snapshots that are being sent, because leadership has ended. */
    void stopSnapshots()
    {
        for (final Replicator replicator : replicators)
        {
            replicator.snapshot.stop();
        }
    }

    /** Progress of the slowest snapshot being sent, in percent; -1 if none is sent. */
    int snapshotSentPercent()
    {
        int least = -1;
        for (final Replicator replicator : replicators)
        {
            final SnapshotSender sender = replicator.snapshot;
            if (sender.chunkCount() > 0)
            {
                final int percent = (int)(100L * sender.wantedChunk / sender.chunkCount());
                least = least < 0 ? percent : Math.min(least, percent);
            }
        }
        return least;
    }

    /** As {@link Raft#neededFrom}. */
    long neededFrom(final long least)
    {
        long lowestMatch = state.log.lastIndex();
        long lowestSnapshot = Long.MAX_VALUE;
        for (final Replicator replicator : replicators)
        {
            final long snapshotIndex = replicator.snapshot.index();
            lowestMatch = Math.min(lowestMatch, replicator.matchIndex());
            lowestSnapshot = snapshotIndex > 0 ? Math.min(lowestSnapshot, snapshotIndex) : lowestSnapshot;
        }
        return Math.min(Math.max(lowestMatch + 1, least), lowestSnapshot);
    }

    /** The replicator of a peer; null if the id is no peer's. */
    Replicator replicator(final int peerId)
    {
        final int position = state.membership.positionOf(peerId);
        return position < 0 ? null : replicators[position];
    }

    /** Handles a message of this term to its leader. */
    void step(final Message message)
    {
        final Replicator replicator = replicator(message.peerId);
        if (null == replicator)
        {
            return;
        }
        if (Message.Type.ACK == message.type)
        {
            replicator.onAck(message, lives.hasItsLog(message.peerId));
            final Lives.Peer peer = lives.of(message.peerId);
            peer.acknowledgedIndex = Math.max(
                peer.acknowledgedIndex, Math.min(message.matchIndex, state.commitIndex()));
        }
        else if (Message.Type.SNAPSHOT_STATUS == message.type)
        {
            replicator.onSnapshotStatus(message);
        }
        else if (message.requestId > 0)
        {
            reads.askFor(message.peerId, message.requestId, message.incarnation);
        }
    }

    /** This node no longer leads. */
    void end()
    {
        plan.abandon();
    }
}
