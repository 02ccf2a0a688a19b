package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.Message;

/**
 * Hands leadership to another voter (thesis 3.10): brings it up to date while commands wait, and asks it to stand at
 * once. After an election timeout the leader gives up and accepts commands again. It does so on request, and by itself
 * when its disk is slow or full and another voter is better suited.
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
        if (state.disk.isSlowNow() && state.nowNs() - giveWayNs >= 0)
        {
            final Replicator successor = successor(false);
            if (null != successor && successor.isFit() && toSuccessor())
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

    /** Begins to hand over. Returns false if the target is no voter among the peers, or a transfer is in progress. */
    boolean to(final int targetId)
    {
        final int position = state.membership.positionOf(targetId);
        if (NO_TARGET != target || position < 0 || !state.membership.isVoter(position))
        {
            return false;
        }
        target = targetId;
        deadlineNs = state.nowNs() + state.longestTimeoutNs();
        askDueNs = state.nowNs();
        patienceEndNs = state.nowNs() + state.longestTimeoutNs() / 2;
        return true;
    }

    /**
     * Hands leadership to a better voter. Returns false if no voter has all committed entries, because waiting for one
     * would not help.
     */
    boolean toSuccessor()
    {
        final Replicator successor = successor(false);
        return null != successor && successor.matchIndex() >= state.commitIndex() && to(successor.peerId);
    }

    /** Asks the target to stand when it has the whole log. */
    void doWork()
    {
        if (NO_TARGET != target && state.nowNs() - askDueNs >= 0 &&
            (!state.listener.areReadersWaiting() || state.nowNs() - patienceEndNs >= 0) &&
            replicators.of(target).matchIndex() == state.log.lastIndex() && ask(target))
        {
            askDueNs = state.nowNs() + state.config.heartbeatIntervalNs;
        }
    }

    /** Asks the voter with the most complete log to stand at once. This only saves the wait for a timeout. */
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
            if (state.membership.isVoter(i) && peer.isAnswering() &&
                !(isForRoom && state.peers.of(peer.peerId).isDiskFull) && (null == best || isBetter(peer, best)))
            {
                best = peer;
            }
        }
        return best;
    }

    /** The disk decides between peers that have all committed entries; then the log, then the newest answer. */
    private boolean isBetter(final Replicator peer, final Replicator other)
    {
        if (peer.isFit() != other.isFit() && Math.min(peer.matchIndex(), other.matchIndex()) >= state.commitIndex())
        {
            return peer.isFit();
        }
        return peer.matchIndex() == other.matchIndex() ?
            peer.confirmedRound > other.confirmedRound : peer.matchIndex() > other.matchIndex();
    }
}
