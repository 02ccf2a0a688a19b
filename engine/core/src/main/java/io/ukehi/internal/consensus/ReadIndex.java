package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.raft.Role;

/**
 * Finds the read index for reads without log entries (thesis 6.4), at any node. A request gets a ticket, and later an
 * index. A state with this index includes everything that was committed before the request. A leader uses a round of
 * heartbeats. A follower asks its leader, with one request at a time for all waiting tickets.
 * <p>
 * A request to the leader is never reused: if no answer comes, the next one has a new number and covers later tickets
 * too, and an answer to the old number is ignored. A change of role, term or leader ends all open tickets as lost;
 * their holders ask again.
 */
final class ReadIndex implements ReadListener
{
    private static final long NONE = 0;
    private static final int MAX_DOUBLINGS = 4;

    private final RaftState state;
    private final RaftListener listener;
    private long lastTicket;
    /** All tickets up to this one are answered or lost. */
    private long settledTicket;
    private long lastRequestId;
    /** The open request to the leader, or none; its tickets, and its time. */
    private long requestId = NONE;
    private long requestTicket;
    private long requestNs;
    /**
     * How often the timeout has doubled since an answer last came in time. The leader's voters may be farther away than
     * this node can tell.
     */
    private int doublings;

    ReadIndex(final RaftState state, final RaftListener listener)
    {
        this.state = state;
        this.listener = listener;
    }

    /** The ticket for a request. A leader must be known. */
    long ask()
    {
        return ++lastTicket;
    }

    /** Whether a ticket is open. */
    boolean isAsking()
    {
        return settledTicket < lastTicket;
    }

    /** Sends a follower's request to its leader, or repeats it after a timeout. Returns work done. */
    int doWork()
    {
        if (settledTicket == lastTicket || Role.FOLLOWER != state.role() ||
            !state.hasLeader())
        {
            return 0;
        }
        if (NONE != requestId)
        {
            if (state.nowNs() - requestNs < resendTimeoutNs() << doublings)
            {
                return 0;
            }
            CoverageMark.READ_INDEX_ASKED_AGAIN.hit();
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        requestId = ++lastRequestId;
        requestTicket = lastTicket;
        requestNs = state.nowNs();
        final Message request = state.message(Message.Type.READ_INDEX_REQUEST, state.leaderId());
        request.requestId = requestId;
        request.runId = state.config.runId;
        final boolean isSent = state.sender.send(request);
        if (!isSent)
        {
            requestId = NONE;
        }
        return isSent ? 1 : 0;
    }

    /** The leader asks the other voters before it answers, and may have to wait for an earlier round. */
    private long resendTimeoutNs()
    {
        return state.resendTimeoutNs(state.leaderId()) + 2 * state.roundTrips.ofVotersNs();
    }

    /** The leader answers; the term is this node's, and the sender its leader. Returns false if it is late. */
    boolean onReply(final Message reply)
    {
        if (NONE == requestId || reply.requestId != requestId || reply.runId != state.config.runId)
        {
            CoverageMark.READ_INDEX_REPLY_LATE.hit();
            return false;
        }
        requestId = NONE;
        doublings = state.nowNs() - requestNs < resendTimeoutNs() ? 0 : doublings;
        onConfirmed(requestTicket, reply.index, requestNs);
        return true;
    }

    @Override
    public void onConfirmed(final long ticket, final long index, final long sinceNs)
    {
        if (ticket > settledTicket)
        {
            settledTicket = ticket;
            listener.onReadIndex(ticket, index, sinceNs);
        }
    }

    /** Role, term or leader have changed: no answer to what was asked before will come, or count. */
    void onRoleChange()
    {
        requestId = NONE;
        if (settledTicket < lastTicket)
        {
            CoverageMark.READ_INDEX_LOST.hit();
            settledTicket = lastTicket;
            listener.onReadIndexLost(lastTicket);
        }
    }
}
