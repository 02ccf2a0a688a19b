package io.ukehi.internal.consensus;

import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.Message;
import io.ukehi.raft.Role;

/**
 * A leader's duties: its first entry (Raft section 8), commands, heartbeats, replication, the commit rule (section
 * 5.4.2), and stepping down without a quorum (CheckQuorum, thesis 6.2).
 */
final class Leadership implements LeaderRole
{
    private final RaftState state;
    private final Eligibility eligibility;
    final Replicators replicators;
    final Handover handover;
    final Appender appender;
    final ConfigurationChange changes;
    final Reconfiguration plan;
    final ReadRounds reads;
    final VoterCount voterCount;
    private final Preference preference;
    private final Demotion demotion;
    private boolean hasCommitted;

    /** @param onRead receives the answers to this node's own requests for a read index. */
    Leadership(
        final RaftState state,
        final FencingTokenState tokens,
        final Eligibility eligibility,
        final ReadListener onRead)
    {
        this.state = state;
        this.eligibility = eligibility;
        this.replicators = new Replicators(state);
        this.handover = new Handover(state, replicators);
        this.appender = new Appender(state, tokens, handover);
        this.changes = new ConfigurationChange(state, replicators, appender);
        this.plan = new Reconfiguration(state, replicators, changes);
        this.reads = new ReadRounds(state, replicators, onRead);
        this.voterCount = new VoterCount(state, replicators);
        this.preference = new Preference(state, replicators, handover);
        this.demotion = new Demotion(state, replicators, plan);
    }

    @Override
    public void begin()
    {
        Invariant.check(Role.CANDIDATE == state.role(), "a leader was a candidate of its term", state.term());
        appender.begin();
        reads.begin();
        handover.begin();
        preference.begin();
        demotion.begin();
        replicators.begin();
        changes.begin();
        hasCommitted = false;
        state.become(Role.LEADER, state.nodeId);
        appendNoOp();
        replicators.sendHeartbeats(mayRest());
    }

    @Override
    public void end()
    {
        plan.abandon();
    }

    @Override
    public boolean hasQuorumWithin(final long timeNs)
    {
        return replicators.reached(replicator -> -replicator.silentNs(), 0) >= -timeNs;
    }

    private void appendNoOp()
    {
        if (state.log.lastIndex() > 0)
        {
            appender.onFirstEntry(appender.appendNothing());
        }
        else if (!handover.isInFlight() &&
            eligibility.beginCluster(replicators.vouchingCount(state.membership.current().voters())))
        {
            appender.onFirstEntry(changes.appendFirst());
        }
    }

    /** Whether heartbeats may come less often, because no read and no command waits. */
    private boolean mayRest()
    {
        return !state.config.isReadLease && !reads.isWaiting() && !appender.isHoldingBack() &&
            state.commitIndex() == state.log.lastIndex();
    }

    /** Sends heartbeats and hands over leadership where that is due. Returns false if the leader must step down. */
    boolean doTimers()
    {
        if (!hasQuorumWithin(state.longestTimeoutNs()))
        {
            CoverageMark.QUORUM_LOST.hit();
            return false;
        }
        replicators.doTimers(mayRest());
        handover.doTimers();
        preference.doTimers();
        demotion.doTimers();
        if (changes.isRemoved())
        {
            // A leader that is no longer a voter leads until that is committed (thesis 4.2.2).
            CoverageMark.REMOVED_LEADER_STEPS_DOWN.hit();
            replicators.sendHeartbeats(false);
            handover.leave();
            return false;
        }
        return true;
    }

    int doReplication()
    {
        if (appender.isNoOpDue)
        {
            appendNoOp();
        }
        final int workCount = replicators.doWork();
        handover.doWork();
        return workCount + reads.doWork();
    }

    /**
     * Advances the commit index: a majority has it durably, and it is of this term (figure 8). Answers reads that a
     * majority has confirmed.
     */
    int doProgress()
    {
        // Under load every cycle may commit something, and a change of the members must still go on.
        final int workCount = changes.doWork() + plan.doWork() + commit();
        return state.isLeader() ? workCount + reads.doProgress() : workCount;
    }

    private int commit()
    {
        final long index = replicators.reached(Replicator::matchIndex, state.log.durableIndex());
        if (index > state.commitIndex())
        {
            if (state.log.termAt(index) == state.term())
            {
                final boolean hasCheck = state.commitIndex() < appender.checkIndex && appender.checkIndex <= index;
                state.commitTo(index);
                if (!hasCommitted || hasCheck || state.listening.isOftenLate())
                {
                    // The digest of a check may take long, and so may the next command, as on the last leader or on
                    // this one before. Members that know of the commit apply it at the same time, so none stands
                    // against this leader meanwhile.
                    hasCommitted = true;
                    replicators.tellCommitIndex(mayRest());
                    state.events.onCommitTold();
                }
                else
                {
                    replicators.tellCommitIndexSoon();
                }
                return 1;
            }
            CoverageMark.OLD_TERM_NOT_COMMITTED.hit();
        }
        return 0;
    }

    /** Handles a message of this term to its leader. */
    void step(final Message message)
    {
        final Replicator replicator = replicators.of(message.peerId);
        if (null == replicator)
        {
            return;
        }
        if (Message.Type.ACK == message.type)
        {
            replicator.onAck(message, state.peers.hasItsLog(message.peerId));
            final Peer peer = state.peers.of(message.peerId);
            peer.acknowledgedIndex = Math.max(
                peer.acknowledgedIndex, Math.min(message.matchIndex, state.commitIndex()));
        }
        else if (Message.Type.SNAPSHOT_STATUS == message.type)
        {
            replicator.onSnapshotStatus(message);
        }
        else if (message.requestId > 0)
        {
            reads.askFor(message.peerId, message.requestId, message.runId);
        }
    }

    /** The commit index if the lease holds, otherwise -1. It ends when a peer is asked to stand. */
    long leaseIndex()
    {
        return handover.hasAsked() ? -1 : reads.leaseIndex();
    }
}
