package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.Message;
import java.util.Arrays;

/**
 * The leader's side of reads without a log entry (thesis 6.4). For all requests of a cycle it notes the commit index
 * and sends one round of heartbeats. Once a majority has answered that round, no other leader can have committed
 * anything before the requests, and the reads may be answered from a state that contains the index.
 * <p>
 * Nothing is sent before an entry of the leader's own term is committed (section 8), since until then its commit index
 * may be behind what earlier leaders have committed. A round never answers later requests. Its age does not matter:
 * a read may take effect at any time after its request.
 * <p>
 * <b>Lease</b> (thesis 6.4.1), where configured: for the shortest election timeout less a margin for clocks that run
 * differently, counted from when an answered round was sent, no voter of a majority elects another leader, and the
 * commit index may be used without a round. A leader that has asked a peer to stand (thesis 3.10) has none for the rest
 * of its term: that request may arrive at any time, and voters do not hold back for it.
 * <p>
 * Invariants: rounds in flight rise, and so do their indexes; at most {@link #MAX_IN_FLIGHT} of them.
 * <p>
 * Reads have rounds of their own, and so wait for a round trip between the members. Only a round that starts after a
 * read proves that the leader still led when the read arrived.
 */
final class ReadRounds
{
    /** Greatest number of rounds in flight. Later requests share the next one. A power of two. */
    static final int MAX_IN_FLIGHT = 4;

    /** Peers that may have a question open, as many voters and learners as there may be at once. */
    private static final int MAX_ASKERS = 32;
    private static final long NONE = 0;

    private final RaftState state;
    private final Replicators replicators;
    private final ReadListener listener;
    // In flight, by number: heartbeat round, commit index and time when it was sent, own questions it answers.
    private final long[] rounds = new long[MAX_IN_FLIGHT];
    private final long[] indexes = new long[MAX_IN_FLIGHT];
    private final long[] askedNs = new long[MAX_IN_FLIGHT];
    private final long[] tickets = new long[MAX_IN_FLIGHT];
    private long head;
    private long tail;
    private boolean isAsked;
    private long lastTicket;
    // The one open request of each peer that asks: its request id, its run id, the round that answers it.
    private final int[] askerId = new int[MAX_ASKERS];
    private final long[] askerRequestId = new long[MAX_ASKERS];
    private final long[] askerRunId = new long[MAX_ASKERS];
    private final long[] askerNumber = new long[MAX_ASKERS];
    private boolean isReady;

    ReadRounds(final RaftState state, final Replicators replicators, final ReadListener listener)
    {
        this.state = state;
        this.replicators = replicators;
        this.listener = listener;
    }

    /** A term of leadership begins. Earlier rounds do not count. */
    void begin()
    {
        head = tail;
        isAsked = false;
        isReady = false;
        Arrays.fill(askerRequestId, NONE);
    }

    /** This node asks. */
    void ask(final long ticket)
    {
        lastTicket = ticket;
        isAsked = true;
    }

    /** A peer asks; a question of it that is still open is void, since it asks one at a time. */
    void askFor(final int peerId, final long requestId, final long runId)
    {
        final int slot = slotOf(peerId);
        if (slot >= 0)
        {
            askerId[slot] = peerId;
            askerRequestId[slot] = requestId;
            askerRunId[slot] = runId;
            askerNumber[slot] = tail;
            isAsked = true;
        }
    }

    /** Where a peer's question stands or may stand; -1 if there is no room, and then it asks again. */
    private int slotOf(final int peerId)
    {
        int free = -1;
        for (int i = 0; i < MAX_ASKERS; i++)
        {
            if (NONE != askerRequestId[i] && askerId[i] == peerId)
            {
                return i;
            }
            if (NONE == askerRequestId[i] && free < 0)
            {
                free = i;
            }
        }
        return free;
    }

    /** Sends a round for what was asked, if there is anything. Work done. */
    int doWork()
    {
        if (!isAsked || tail - head == MAX_IN_FLIGHT || !isReady())
        {
            return 0;
        }
        isAsked = false;
        final int slot = (int)tail++ & MAX_IN_FLIGHT - 1;
        rounds[slot] = replicators.sendHeartbeats(false);
        indexes[slot] = state.commitIndex();
        askedNs[slot] = state.nowNs();
        tickets[slot] = lastTicket;
        return 1;
    }

    private boolean isReady()
    {
        if (!isReady)
        {
            isReady = state.log.termAt(state.commitIndex()) == state.term();
            if (!isReady)
            {
                CoverageMark.READ_WAITS_FOR_FIRST_COMMIT.hit();
            }
        }
        return isReady;
    }

    /** Whether reads wait for answers to a round. */
    boolean isWaiting()
    {
        return head < tail;
    }

    /** Answers what a majority has confirmed. Work done. */
    int doProgress()
    {
        int workCount = 0;
        if (head < tail)
        {
            final long confirmed = replicators.answeredRound();
            while (head < tail && rounds[(int)head & MAX_IN_FLIGHT - 1] <= confirmed)
            {
                settle((int)head & MAX_IN_FLIGHT - 1);
                head++;
                workCount++;
            }
        }
        return workCount;
    }

    private void settle(final int slot)
    {
        Invariant.check(indexes[slot] <= state.commitIndex(), "the commit index never falls", indexes[slot]);
        listener.onConfirmed(tickets[slot], indexes[slot], askedNs[slot]);
        for (int i = 0; i < MAX_ASKERS; i++)
        {
            if (NONE != askerRequestId[i] && askerNumber[i] <= head)
            {
                // One that cannot be sent is lost like any other message, and asked again.
                final Message reply = state.message(Message.Type.READ_INDEX_REPLY, askerId[i]);
                reply.requestId = askerRequestId[i];
                reply.runId = askerRunId[i];
                reply.index = indexes[slot];
                state.sender.send(reply);
                askerRequestId[i] = NONE;
            }
        }
    }

    /**
     * The commit index, if the lease holds at the time of this cycle: good for questions that came before that time was
     * read, and for those only.
     *
     * @return -1 if there is no lease.
     */
    long leaseIndex()
    {
        if (!state.config.isReadLease || !isReady())
        {
            return -1;
        }
        if (replicators.answeredAgeNs() >= state.config.readLeaseNs())
        {
            CoverageMark.READ_LEASE_OVER.hit();
            return -1;
        }
        return state.commitIndex();
    }
}
