package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.DamagedEntryException;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.Message;

/**
 * Repairs damaged entries of this node's log with those of peers, and sends peers the entries that they need. Committed
 * entries are the same bytes in every log, so any node with an intact copy can send them, not only the leader.
 * <p>
 * One request is in flight at a time; peers are asked in turn, one per heartbeat interval. An answer costs one read and
 * one message of at most {@link RaftConfig#maxAppendBytes}, or of a single larger entry. Received frames are verified
 * here, and the log compares them with their neighbours. So no peer can insert another entry.
 * <p>
 * Meanwhile the peer or the state machine that needs the entry waits. If this takes longer than
 * {@link RaftConfig#repairTimeoutNs}, no reachable member has the entry, and the node stops.
 */
final class Repair
{
    /** Entries asked for at once. */
    private static final int RUN_LENGTH = 64;

    private final RaftState state;
    private final EntryCursor entries;
    private final EntryCursor verified;
    /** First known damaged entry, 0 if there is none. */
    private long damagedIndex;
    private int nextPeer;
    private long askAgainNs;

    Repair(final RaftState state)
    {
        this.state = state;
        this.entries = state.log.newCursor();
        this.verified = state.log.newCursor();
    }

    /** Asks for what is damaged. Work done. */
    int doWork()
    {
        final long index = state.log.damagedIndex();
        if (index != damagedIndex)
        {
            damagedIndex = index;
            askAgainNs = state.nowNs();
            state.announceDamage(index);
        }
        if (0 == index)
        {
            return 0;
        }
        if (state.blockedByDamageNs() > state.config.repairTimeoutNs)
        {
            throw new DamagedEntryException(index, state.config.repairTimeoutNs);
        }
        return ask(index);
    }

    private int ask(final long index)
    {
        final int peers = state.membership.peerCount();
        if (0 == peers || index > state.commitIndex() || state.nowNs() - askAgainNs < 0)
        {
            return 0;
        }
        askAgainNs = state.nowNs() + state.config.heartbeatIntervalNs;
        nextPeer = nextPeer < peers ? nextPeer : 0;
        state.askForEntries(
            state.membership.peer(nextPeer++), index, Math.min(index + RUN_LENGTH - 1, state.commitIndex()));
        return 1;
    }

    /** Handles a peer's answer, which may have no entries. */
    void onReply(final Message reply)
    {
        if (0 == reply.length || 0 == damagedIndex || reply.runId != state.config.runId)
        {
            return;
        }
        if (!state.log.verify(verified, reply.body, reply.offset, reply.length))
        {
            state.events.onRefused(reply.peerId, "repair with damaged entries");
            return;
        }
        verified.next();
        // Otherwise it is late, or the entry before is damaged as well and comes first.
        if (verified.index() == damagedIndex && state.log.repairFrames(verified))
        {
            CoverageMark.ENTRY_REPAIRED.hit();
            askAgainNs = state.nowNs();
            state.events.onRepaired(damagedIndex, reply.peerId);
        }
    }

    /** Answers with the entries that are committed and intact here, as many as fit into a message. */
    void onRequest(final Message request)
    {
        final long fromIndex = request.fromIndex;
        final boolean isAskedFor = 0 < fromIndex && fromIndex <= request.toIndex;
        final boolean isHeld = isAskedFor && fromIndex >= state.log.firstIndex() && fromIndex <= state.commitIndex();
        final Message reply = state.message(Message.Type.REPAIR_REPLY, request.peerId);
        reply.runId = request.runId;
        reply.lastIndex = state.isLeader() ? state.log.lastIndex() : Message.NOT_LEADING;
        state.sender.send(reply.entries(isHeld ? read(fromIndex, request.toIndex) : null));
    }

    private EntryCursor read(final long fromIndex, final long toIndex)
    {
        final int length = state.log.read(
            fromIndex, Math.min(toIndex, state.commitIndex()), state.config.maxAppendBytes, entries);
        final boolean isIntact = length > 0 &&
            state.log.verify(verified, entries.buffer(), entries.offset(), length);
        return isIntact ? verified : null;
    }
}
