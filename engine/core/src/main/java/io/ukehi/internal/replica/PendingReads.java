package io.ukehi.internal.replica;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.checks.Checks;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.QueryFailure;
import io.ukehi.internal.timing.CycleBudget;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.QueryFailedException;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Holds queries until the state is new enough to answer them. Queries add no entries to the log.
 * <p>
 * A query that needs the commit index (thesis 6.4) gets a ticket and waits in a ring, ordered by ticket. A
 * <b>verdict</b> decides about all tickets up to one: confirmed at an index, which must be applied before the answer;
 * or lost. If there are too many verdicts, the last ones are joined, to a loss if one of them is: rejecting a query is
 * always safe.
 * <p>
 * A query that needs the time (by lease, or of bounded age) waits in another ring for the next cycle: the present cycle
 * may have read its time long before the query came, if the process was paused in between.
 * <p>
 * The age of the state counts from requests to the leader. If an index covers everything that was committed before a
 * time, a state with that index is not older than that time. Heartbeats do not prove this: they may be delayed, or come
 * from a deposed leader. So this node asks the leader too if it cannot answer a query of bounded age.
 * <p>
 * No query waits for ever, although the leader may not hear this node, or the entries of a verdict may not come. A
 * sweep notes which queries wait. Those that still wait after {@link #SWEEP_INTERVAL_NS} are rejected, and the next
 * sweep follows when all have ended. So a query needs no time of its own, and ends within two intervals.
 * Only the time for which the state machine answers earlier queries does not count.
 * <p>
 * The two rings take turns in being first to use the time that the {@link CycleBudget} has for queries.
 * <p>
 * Duty-cycle thread. Allocates nothing after construction, except for a query that fails or is slow.
 */
final class PendingReads
{
    /** In place of a verdict's index: the tickets are lost. */
    static final long LOST = -1;

    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    /** Room for verdicts, a power of two. */
    private static final int MAX_VERDICTS = 64;
    private static final int CLIENT_OFFSET = 0;
    private static final int CORRELATION_OFFSET = 8;
    /**
     * For queries that wait for a verdict: the ticket. For those that wait for a cycle: the greatest age of the state.
     */
    private static final int NUMBER_OFFSET = 16;
    private static final int HEADER_LENGTH = 24;

    /** The last quarter of a ring is for queries up to this length, so that long ones cannot keep them out. */
    private static final int SHORT_LENGTH = 1024;
    private static final Consistency[] CONSISTENCIES = Consistency.values();
    private static final DirectBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final Raft raft;
    private final CommandApplier applier;
    private final Checks checks;
    private final CatchUp catchUp;
    private final ReplicaListener listener;
    private final int limit;
    private final CycleBudget budget;
    private final SlowAnswers slowAnswers;
    private final OneToOneRingBuffer waiting;
    private final OneToOneRingBuffer arrived;
    private final ControlledMessageHandler onWaiting = this::onWaiting;
    private final ControlledMessageHandler onArrived = this::onArrived;
    private final ControlledMessageHandler onOldest = this::onOldest;
    private final MessageHandler onOverdue = this::onOverdue;
    private final long[] verdictTickets = new long[MAX_VERDICTS];
    private final long[] verdictIndexes = new long[MAX_VERDICTS];
    private final long[] verdictSinceNs = new long[MAX_VERDICTS];
    private long verdictHead;
    private long verdictTail;
    /** Whether the next query waits for a later verdict. */
    private boolean isBeyond;
    /** Whether this cycle has begun to answer, and whether a query has then found no time left. */
    private boolean isAnswering;
    private boolean isOutOfTime;
    /** Whether the oldest query with a ticket waits only for time. */
    private boolean isQueued;
    private boolean areArrivedFirst;
    /** Position up to which queries had arrived before this cycle read its time. */
    private long arrivedBefore;
    private long sweptNs;
    /** Positions up to which queries were waiting at the last sweep, and at the one before. */
    private long sweptTo;
    private long overdueTo;
    /** The millisecond in which {@link #rejectGivenUp} last found nothing to reject. */
    private long foundWantedMs;
    private long freshNs;
    private boolean isFreshKnown;
    /** As {@link Replica#confirmedTicket()}. */
    long confirmedTicket;

    /**
     * @param raft        tells what is committed.
     * @param applier     asks the state machine.
     * @param checks      tell whether the state may be shown.
     * @param catchUp     tells how far the state is behind.
     * @param listener    called once for every accepted query.
     * @param limit       greatest number of queries that are answered in a cycle, for each ring.
     * @param queueLength of each ring in bytes, a power of two. A query may have an eighth of it.
     */
    PendingReads(
        final Raft raft,
        final CommandApplier applier,
        final Checks checks,
        final CatchUp catchUp,
        final ReplicaListener listener,
        final int limit,
        final int queueLength)
    {
        this.raft = raft;
        this.applier = applier;
        this.checks = checks;
        this.catchUp = catchUp;
        this.listener = listener;
        this.limit = limit;
        this.budget = applier.budget();
        this.slowAnswers = new SlowAnswers(Math.max(QueryFailure.MAX_LENGTH, applier.queryReply().capacity()));
        this.waiting = ring(queueLength);
        this.arrived = ring(queueLength);
    }

    private static OneToOneRingBuffer ring(final int length)
    {
        return new OneToOneRingBuffer(DirectBuffers.allocate(length + RingBufferDescriptor.TRAILER_LENGTH));
    }

    /** As {@link Replica#free()}. */
    void free()
    {
        DirectBuffers.free(waiting.buffer());
        DirectBuffers.free(arrived.buffer());
    }

    /** As {@link Replica#query}. */
    QueryCode ask(
        final long clientId,
        final long correlationId,
        final Consistency consistency,
        final long maxLagNs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (length > waiting.maxMsgLength() - HEADER_LENGTH)
        {
            return QueryCode.REJECTED_TOO_LARGE;
        }
        if (Consistency.LEASE == consistency || Consistency.STALE == consistency)
        {
            return put(arrived, clientId, correlationId, consistency, maxLagNs, buffer, offset, length);
        }
        return await(clientId, correlationId, consistency, buffer, offset, length);
    }

    private static QueryCode put(
        final OneToOneRingBuffer ring,
        final long clientId,
        final long correlationId,
        final Consistency consistency,
        final long number,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final boolean isCrowded = length > SHORT_LENGTH && ring.size() + length > ring.capacity() / 4 * 3;
        final int claim = isCrowded ? -1 : ring.tryClaim(1 + consistency.value(), HEADER_LENGTH + length);
        if (claim < 0)
        {
            return QueryCode.REJECTED_BACK_PRESSURED;
        }
        final MutableDirectBuffer target = ring.buffer();
        target.putLong(claim + CLIENT_OFFSET, clientId);
        target.putLong(claim + CORRELATION_OFFSET, correlationId);
        target.putLong(claim + NUMBER_OFFSET, number);
        target.putBytes(claim + HEADER_LENGTH, buffer, offset, length);
        ring.commit(claim);
        return QueryCode.ANSWERED;
    }

    private QueryCode await(
        final long clientId,
        final long correlationId,
        final Consistency consistency,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (isFarBehind())
        {
            return QueryCode.REJECTED_TOO_STALE;
        }
        final long ticket = raft.askReadIndex();
        if (Refusal.NOT_LEADER.is(ticket))
        {
            return codeOfLoss(consistency);
        }
        // A ticket without a query does no harm.
        return put(waiting, clientId, correlationId, consistency, ticket, buffer, offset, length);
    }

    /** Whether a sweep would end a new query first. Its client should rather ask another member now. */
    private boolean isFarBehind()
    {
        return Role.LEADER != raft.role() && !catchUp.isStalled() &&
            catchUp.entries() > raft.readiness().countWithin(SWEEP_INTERVAL_NS);
    }

    /** A cycle begins, and its time has just been read. */
    void onCycle()
    {
        arrivedBefore = arrived.producerPosition();
    }

    /** As {@link io.ukehi.internal.raft.RaftListener#onReadIndex}; the index may be {@link #LOST}. */
    void onVerdict(final long ticket, final long index, final long sinceNs)
    {
        if (verdictTail - verdictHead < MAX_VERDICTS)
        {
            final int slot = (int)verdictTail++ & MAX_VERDICTS - 1;
            verdictTickets[slot] = ticket;
            verdictIndexes[slot] = index;
            verdictSinceNs[slot] = sinceNs;
            return;
        }
        final int last = (int)(verdictTail - 1) & MAX_VERDICTS - 1;
        Invariant.check(ticket >= verdictTickets[last], "tickets rise", ticket);
        verdictTickets[last] = ticket;
        // The older time stays, because it is also true for the later index.
        verdictIndexes[last] = LOST == index || LOST == verdictIndexes[last] ? LOST : index;
    }

    boolean isEmpty()
    {
        return waiting.consumerPosition() == waiting.producerPosition() &&
            arrived.consumerPosition() == arrived.producerPosition();
    }

    /** Answers the queries for which the applied state is new enough, while there is time. Returns work done. */
    int doWork()
    {
        final int workCount = areArrivedFirst ? doArrived() + doVerdicts() : doVerdicts() + doArrived();
        if (isAnswering)
        {
            isAnswering = false;
            areArrivedFirst = !areArrivedFirst && budget.slice.isOver();
            budget.queries.end();
        }
        return workCount;
    }

    /** Whether there is time for another answer. A cycle without one reads no clock. */
    private boolean takeTime()
    {
        if (!isAnswering && budget.queries.hasTime())
        {
            isAnswering = true;
            budget.queries.begin();
        }
        isOutOfTime = !isAnswering || budget.slice.isOver();
        return !isOutOfTime;
    }

    private int doVerdicts()
    {
        int workCount = 0;
        while (verdictHead < verdictTail && workCount < limit && checks.isReadable())
        {
            final int slot = (int)verdictHead & MAX_VERDICTS - 1;
            final boolean isLost = LOST == verdictIndexes[slot];
            if (!isLost && verdictIndexes[slot] > applier.appliedIndex())
            {
                CoverageMark.READ_WAITS_FOR_APPLY.hit();
                break;
            }
            if (!isLost)
            {
                onFresh(verdictSinceNs[slot]);
                confirmedTicket = verdictTickets[slot];
            }
            isBeyond = false;
            isOutOfTime = false;
            while (!isBeyond && !isOutOfTime && waiting.consumerPosition() < waiting.producerPosition() &&
                workCount < limit)
            {
                // This reads up to the end of the ring's memory at most. The next round reads the rest.
                workCount += waiting.controlledRead(onWaiting, limit - workCount);
            }
            if (!isBeyond && waiting.consumerPosition() < waiting.producerPosition())
            {
                break;
            }
            verdictHead++;
        }
        return workCount;
    }

    private int doArrived()
    {
        int workCount = 0;
        // The next cycles will end an entry that has paused for want of time, and that needs no leader.
        isOutOfTime = applier.isPausedForTime();
        while (!isOutOfTime && arrived.consumerPosition() < arrivedBefore && workCount < limit)
        {
            workCount += arrived.controlledRead(onArrived, limit - workCount);
        }
        return workCount;
    }

    /** Rejects the queries that have waited too long, and the oldest ones that were given up. Returns work done. */
    int doTimeouts(final long nowNs)
    {
        slowAnswers.doTimeouts(nowNs);
        sweptNs = isQueued ? nowNs : sweptNs;
        isQueued = false;
        if (sweptTo <= waiting.consumerPosition() || nowNs - sweptNs >= SWEEP_INTERVAL_NS)
        {
            overdueTo = sweptTo;
            sweptTo = waiting.producerPosition();
            sweptNs = nowNs;
        }
        return rejectTo(overdueTo, waiting) + rejectGivenUp(TimeUnit.NANOSECONDS.toMillis(nowNs));
    }

    /**
     * A query that was given up need not wait for a verdict or for entries. It would use up its client's share of
     * queries, and the member would then read none of the client's further cancellations. That can still happen behind
     * an older query that is wanted, because the ring frees only its oldest records.
     */
    private int rejectGivenUp(final long nowMs)
    {
        // The listener boxes the id of an embedded query, so a busy duty cycle must not ask it in every cycle.
        final int count = nowMs == foundWantedMs ? 0 : waiting.controlledRead(onOldest, limit);
        foundWantedMs = 0 == count ? nowMs : foundWantedMs;
        return count;
    }

    private ControlledMessageHandler.Action onOldest(
        final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        final long clientId = buffer.getLong(offset + CLIENT_OFFSET);
        if (listener.isAnswerWanted(clientId, buffer.getLong(offset + CORRELATION_OFFSET)))
        {
            return ControlledMessageHandler.Action.ABORT;
        }
        reject(buffer, offset, QueryCode.REJECTED_BACK_PRESSURED);
        return ControlledMessageHandler.Action.CONTINUE;
    }

    /** In place of {@link #doWork()} while a snapshot is loaded, which may take long. Returns work done. */
    int doWithoutState(final long nowNs)
    {
        return rejectTo(arrived.producerPosition(), arrived) + doTimeouts(nowNs);
    }

    private int rejectTo(final long position, final OneToOneRingBuffer ring)
    {
        int workCount = 0;
        while (ring.consumerPosition() < position && workCount < limit)
        {
            workCount += ring.read(onOverdue, 1);
        }
        return workCount;
    }

    private void onOverdue(final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        reject(buffer, offset, QueryCode.REJECTED_TOO_STALE);
    }

    private void onFresh(final long sinceNs)
    {
        if (!isFreshKnown || sinceNs - freshNs > 0)
        {
            isFreshKnown = true;
            freshNs = sinceNs;
        }
    }

    private ControlledMessageHandler.Action onWaiting(
        final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        final int slot = (int)verdictHead & MAX_VERDICTS - 1;
        if (buffer.getLong(offset + NUMBER_OFFSET) > verdictTickets[slot])
        {
            isBeyond = true;
            return ControlledMessageHandler.Action.ABORT;
        }
        if (LOST == verdictIndexes[slot])
        {
            reject(buffer, offset, codeOfLoss(CONSISTENCIES[type - 1]));
        }
        else if (takeTime())
        {
            answer(CONSISTENCIES[type - 1], buffer, offset, length);
        }
        else
        {
            isQueued = true;
            return ControlledMessageHandler.Action.ABORT;
        }
        return ControlledMessageHandler.Action.CONTINUE;
    }

    private static QueryCode codeOfLoss(final Consistency consistency)
    {
        return switch (consistency)
        {
            case LINEARIZABLE, LEASE -> QueryCode.REJECTED_NOT_LEADER;
            case STALE -> QueryCode.REJECTED_TOO_STALE;
            default -> QueryCode.REJECTED_NO_LEADER;
        };
    }

    private ControlledMessageHandler.Action onArrived(
        final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        if (arrived.consumerPosition() >= arrivedBefore)
        {
            return ControlledMessageHandler.Action.ABORT;
        }
        final Consistency consistency = CONSISTENCIES[type - 1];
        if (checks.isReadable() && isKnownGood(consistency, buffer.getLong(offset + NUMBER_OFFSET)))
        {
            if (!takeTime())
            {
                return ControlledMessageHandler.Action.ABORT;
            }
            answer(consistency, buffer, offset, length);
        }
        else
        {
            final QueryCode code = await(
                buffer.getLong(offset + CLIENT_OFFSET), buffer.getLong(offset + CORRELATION_OFFSET), consistency,
                buffer, offset + HEADER_LENGTH, length - HEADER_LENGTH);
            if (QueryCode.ANSWERED != code)
            {
                reject(buffer, offset, code);
            }
        }
        // Committed one by one, so that the position tells which query is next.
        return ControlledMessageHandler.Action.COMMIT;
    }

    private boolean isKnownGood(final Consistency consistency, final long maxLagNs)
    {
        final long leaseIndex = raft.leaseReadIndex();
        if (leaseIndex >= 0 && leaseIndex <= applier.appliedIndex())
        {
            CoverageMark.READ_BY_LEASE.hit();
            return true;
        }
        return Consistency.STALE == consistency &&
            (Long.MAX_VALUE == maxLagNs || (isFreshKnown && raft.ageNs(freshNs) <= maxLagNs));
    }

    private void answer(
        final Consistency consistency, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        answer(buffer.getLong(offset + CLIENT_OFFSET), buffer.getLong(offset + CORRELATION_OFFSET), consistency,
            buffer, offset + HEADER_LENGTH, length - HEADER_LENGTH);
        // Queries differ too much in cost to leave out a reading.
        budget.slice.read();
    }

    /** Answers a query for which the state is new enough, or hands it back if its sender has no room. */
    void answer(
        final long clientId,
        final long correlationId,
        final Consistency consistency,
        final DirectBuffer query,
        final int offset,
        final int length)
    {
        if (!listener.isAnswerWanted(clientId, correlationId))
        {
            listener.onQuery(clientId, correlationId, QueryCode.REJECTED_BACK_PRESSURED, 0, NOTHING, 0, 0);
            return;
        }
        if (Consistency.STALE != consistency && checks.isDisputed())
        {
            listener.onQuery(clientId, correlationId, QueryCode.REJECTED_STATES_DIFFER, 0, NOTHING, 0, 0);
            return;
        }
        if (!listener.hasRoomForAnswer(clientId, 0))
        {
            listener.onQueryHeld(clientId, correlationId, consistency, query, offset, length);
            return;
        }
        final long beganNs = budget.nowNs();
        final int replyLength;
        try
        {
            replyLength = applier.query(query, offset, length);
        }
        catch (final QueryFailedException failure)
        {
            listener.onQueryFailed(failure);
            final byte[] reason = QueryFailure.encode(failure.getCause());
            keepIfSlow(clientId, correlationId, QueryCode.FAILED, new UnsafeBuffer(reason), reason.length, beganNs);
            listener.onQuery(clientId, correlationId, QueryCode.FAILED, 0, new UnsafeBuffer(reason), 0, reason.length);
            return;
        }
        if (CommandApplier.UNSUPPORTED == replyLength)
        {
            listener.onQuery(clientId, correlationId, QueryCode.REJECTED_UNSUPPORTED, 0, NOTHING, 0, 0);
        }
        else if (listener.hasRoomForAnswer(clientId, replyLength))
        {
            keepIfSlow(clientId, correlationId, QueryCode.ANSWERED, applier.queryReply(), replyLength, beganNs);
            listener.onQuery(clientId, correlationId, QueryCode.ANSWERED, applier.appliedIndex(),
                applier.queryReply(), 0, replyLength);
        }
        else
        {
            listener.onQueryHeld(clientId, correlationId, consistency, query, offset, length);
        }
    }

    private void keepIfSlow(
        final long clientId, final long correlationId, final QueryCode code, final DirectBuffer answer,
        final int length, final long beganNs)
    {
        final long nowNs = budget.nowNs();
        if (nowNs - beganNs >= SlowAnswers.SLOW_NS)
        {
            final long index = QueryCode.ANSWERED == code ? applier.appliedIndex() : 0;
            slowAnswers.add(new SlowAnswers.Answer(
                clientId, correlationId, code, index, DirectBuffers.copyOf(answer, 0, length), nowNs));
        }
    }

    /** As {@link Replica#repeatAnswer}. */
    boolean repeatAnswer(final long clientId, final long correlationId)
    {
        final SlowAnswers.Answer kept = checks.isWrong() ? null : slowAnswers.find(clientId, correlationId);
        if (null != kept && budget.nowNs() - kept.sentNs >= SlowAnswers.SLOW_NS &&
            listener.hasRoomForAnswer(clientId, kept.bytes.capacity()))
        {
            kept.sentNs = budget.nowNs();
            listener.onQuery(
                clientId, correlationId, kept.code, kept.index, kept.bytes, 0, kept.bytes.capacity());
        }
        return null != kept;
    }

    private void reject(final MutableDirectBuffer buffer, final int offset, final QueryCode code)
    {
        listener.onQuery(
            buffer.getLong(offset + CLIENT_OFFSET), buffer.getLong(offset + CORRELATION_OFFSET),
            code, 0, NOTHING, 0, 0);
    }
}
