package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.Message;

/**
 * Hands leadership to another voter (thesis 3.10): brings it up to date while commands wait, and asks it to stand at
 * once. After an election timeout the leader gives up and accepts commands again. It does so on request, and by itself
 * when its disk is slow or full and another voter is better suited. The target must not be behind
 * ({@link Readiness}), unless this node must leave.
 * <p>
 * A member that is behind may win an election, and may be the only one that can. It then gives way to a ready voter,
 * which takes a few round trips.
 */
final class Handover
{
    private static final int NO_TARGET = 0;

    private final RaftState state;
    private final Replicators replicators;
    private int target = NO_TARGET;
    private long deadlineNs;
    private long askDueNs;
    private long giveWayNs;
    private boolean hasAsked;
    private boolean needsReadyTarget;
    /** The end of the log when this term began, and whether the state has passed it. */
    private long inheritedIndex;
    private boolean isServing;
    /** Until then the target is not asked while readers still wait for messages. */
    private long patienceEndNs;

    Handover(final RaftState state, final Replicators replicators)
    {
        this.state = state;
        this.replicators = replicators;
    }

    /** A term of leadership begins. */
    void begin()
    {
        target = NO_TARGET;
        hasAsked = false;
        inheritedIndex = state.log.lastIndex();
        isServing = false;
        state.disk.begin();
        giveWayNs = state.nowNs();
    }

    boolean isInFlight()
    {
        return NO_TARGET != target;
    }

    boolean isInFlightTo(final int id)
    {
        return isInFlight() && id == target;
    }

    /** Whether this leader has asked a peer to stand in this term. That request may still arrive at any time. */
    boolean hasAsked()
    {
        return hasAsked;
    }

    void doTimers()
    {
        if (NO_TARGET != target && state.nowNs() - deadlineNs >= 0)
        {
            CoverageMark.TRANSFER_GIVEN_UP.hit();
            target = NO_TARGET;
        }
        if (!isServing)
        {
            giveWayIfBehind();
        }
        if (state.disk.isSlowNow() && state.nowNs() - giveWayNs >= 0)
        {
            final Replicator successor = successor(false);
            if (null != successor && successor.isFit() && toSuccessor(false))
            {
                CoverageMark.SLOW_DISK_LEADER_GIVES_WAY.hit();
                // Commands wait during a transfer, also during one that fails.
                giveWayNs = state.nowNs() + state.config.slowDiskTimeoutNs;
            }
        }
        if (state.disk.isFullForLong(state.nowNs()))
        {
            state.disk.begin();
            final Replicator successor = successor(true);
            if (null != successor && to(successor.peerId))
            {
                CoverageMark.FULL_DISK_LEADER_GIVES_WAY.hit();
            }
        }
    }

    private void giveWayIfBehind()
    {
        isServing = state.readiness.appliedIndex > inheritedIndex;
        Replicator best = null;
        for (int i = 0; !isServing && i < state.membership.peerCount(); i++)
        {
            final Replicator peer = replicators.of(state.membership.peer(i));
            if (mayLead(i, true) && (null == best || peer.readiness.appliedIndex > best.readiness.appliedIndex))
            {
                best = peer;
            }
        }
        if (null != best && best.isAhead() && to(best.peerId))
        {
            CoverageMark.LAGGING_LEADER_GIVES_WAY.hit();
        }
    }

    /** Begins to hand over. Returns false if the target is no ready voter, or a transfer is in progress. */
    boolean to(final int targetId)
    {
        final int position = state.membership.positionOf(targetId);
        return position >= 0 && state.membership.isVoter(position) && !replicators.of(targetId).isBehind() &&
            beginTo(targetId, true);
    }

    private boolean beginTo(final int targetId, final boolean needsReady)
    {
        if (isInFlight())
        {
            return false;
        }
        target = targetId;
        needsReadyTarget = needsReady;
        deadlineNs = state.nowNs() + state.longestTimeoutNs();
        askDueNs = state.nowNs();
        patienceEndNs = state.nowNs() + state.longestTimeoutNs() / 2;
        return true;
    }

    /**
     * Hands leadership to a better voter. Returns false if no voter has all committed entries, because waiting for one
     * would not help.
     *
     * @param mustLeave whether a voter that is behind is better than none, because this node cannot go on.
     */
    boolean toSuccessor(final boolean mustLeave)
    {
        final Replicator successor = successor(false);
        return null != successor && (mustLeave || !successor.isBehind()) && isAnyComplete() &&
            beginTo(successor.peerId, !mustLeave);
    }

    /** The successor may lack the last few entries, while a voter that is behind has stored them. */
    private boolean isAnyComplete()
    {
        boolean isAny = false;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            isAny |= mayLead(i, false) && replicators.of(state.membership.peer(i)).matchIndex() >= state.commitIndex();
        }
        return isAny;
    }

    /** Asks the target to stand when it has the whole log. Its first answer of the term may show that it is behind. */
    void doWork()
    {
        if (NO_TARGET != target && state.nowNs() - askDueNs >= 0 &&
            (!state.listener.areReadersWaiting() || state.nowNs() - patienceEndNs >= 0) &&
            !(needsReadyTarget && replicators.of(target).isBehind()) &&
            replicators.of(target).matchIndex() == state.log.lastIndex() && ask(target))
        {
            askDueNs = state.nowNs() + state.config.heartbeatIntervalNs;
        }
    }

    /** Asks the best voter to stand at once. This only saves the wait for a timeout. */
    void leave()
    {
        final Replicator successor = successor(false);
        if (null != successor)
        {
            ask(successor.peerId);
        }
    }

    private boolean ask(final int targetId)
    {
        hasAsked = true;
        return state.sender.send(state.message(Message.Type.TIMEOUT_NOW, targetId));
    }

    /** The best of the voters that answer; null if there is none. */
    private Replicator successor(final boolean isForRoom)
    {
        Replicator best = null;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            final Replicator peer = replicators.of(state.membership.peer(i));
            if (mayLead(i, isForRoom) && (null == best || isBetter(peer, best)))
            {
                best = peer;
            }
        }
        return best;
    }

    private boolean mayLead(final int position, final boolean needsRoom)
    {
        final Replicator peer = replicators.of(state.membership.peer(position));
        return state.membership.isVoter(position) && peer.isAnswering() && peer.isVouching &&
            !(needsRoom && state.peers.of(peer.peerId).isDiskFull);
    }

    /**
     * The state decides if a peer is behind. Then the disk, between peers that have all committed entries; then the
     * log, then the newest answer.
     */
    private boolean isBetter(final Replicator peer, final Replicator other)
    {
        if (peer.isBehind() || other.isBehind())
        {
            return !peer.isBehind() || other.isBehind() && peer.readiness.appliedIndex > other.readiness.appliedIndex;
        }
        if (peer.isFit() != other.isFit() && Math.min(peer.matchIndex(), other.matchIndex()) >= state.commitIndex())
        {
            return peer.isFit();
        }
        return peer.matchIndex() == other.matchIndex() ?
            peer.confirmedRound > other.confirmedRound : peer.matchIndex() > other.matchIndex();
    }
}
