package io.ukehi.internal.relay;

import io.ukehi.client.QueryRejectedException;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.relay.AnswerEncoder;
import io.ukehi.codecs.relay.QueryOutcome;
import io.ukehi.internal.client.calls.ProxyCalls;
import io.ukehi.internal.protocol.QueryLength;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableRingBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Takes a program's queries out of its stream, so that they hold up no command, and asks each as a Java client's
 * {@code read} does. Allocates nothing in the steady state.
 */
final class QueryQueue
{
    private static final String TOO_LONG = "the query is longer than the cluster allows: " + QueryLength.RULE;
    /** Each answer may have to wait in the relay's memory. */
    private static final int MAX_OPEN = 64;
    private static final int MAX_WAITING_LENGTH = 8 * 1024 * 1024;
    /** Under overload each query would otherwise be sent just before its timeout, and none would be answered. */
    private static final long MIN_OPEN_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Consistency[] LEVELS = Consistency.values();

    /** The layout of a query that waits. */
    private static final int ID_OFFSET = 0;
    private static final int MAX_LAG_OFFSET = ID_OFFSET + Long.BYTES;
    private static final int READ_TIME_OFFSET = MAX_LAG_OFFSET + Long.BYTES;
    private static final int LEVEL_OFFSET = READ_TIME_OFFSET + Long.BYTES;
    private static final int BYTES_OFFSET = LEVEL_OFFSET + 1;

    private final class Open
    {
        private final ProxyCalls.Read read = client.newRead();
        private final MutableDirectBuffer bytes = new ExpandableArrayBuffer();
        private long id;
    }

    private final Program program;
    private final ProxyCalls client;
    private final long timeoutNs;
    private final MutableDirectBuffer record = new ExpandableArrayBuffer();
    private final ExpandableRingBuffer waiting = new ExpandableRingBuffer(0, MAX_WAITING_LENGTH, false);
    private final ExpandableRingBuffer.MessageConsumer opener = this::open;
    /** The oldest first. */
    private final List<Open> open = new ArrayList<>();
    private final List<Open> unused = new ArrayList<>();
    private long nowNs;

    QueryQueue(final Program program, final ProxyCalls client, final long timeoutNs)
    {
        this.program = program;
        this.client = client;
        this.timeoutNs = timeoutNs;
    }

    void add(
        final long id, final Consistency level, final long maxLagNs, final DirectBuffer buffer, final int offset,
        final int length, final long readNs)
    {
        if (length > MAX_WAITING_LENGTH / 2)
        {
            program.answer(id, QueryOutcome.FAILED, TOO_LONG);
            return;
        }
        record.putLong(ID_OFFSET, id);
        record.putLong(MAX_LAG_OFFSET, maxLagNs);
        record.putLong(READ_TIME_OFFSET, readNs);
        record.putByte(LEVEL_OFFSET, (byte)level.ordinal());
        record.putBytes(BYTES_OFFSET, buffer, offset, length);
        if (!waiting.append(record, 0, BYTES_OFFSET + length))
        {
            program.answer(id, QueryOutcome.TRY_AGAIN, null);
        }
    }

    int doWork(final long cycleNs)
    {
        nowNs = cycleNs;
        final int workCount = waiting.isEmpty() ? 0 : waiting.consume(opener, Integer.MAX_VALUE);
        for (int i = 0; i < open.size();)
        {
            final RuntimeException failure = open.get(i).read.advance(nowNs);
            if (null == failure)
            {
                i++;
            }
            else if (failure instanceof QueryRejectedException refusal &&
                io.ukehi.raft.QueryOutcome.TOO_LARGE == refusal.outcome())
            {
                program.answer(end(i), QueryOutcome.FAILED, TOO_LONG);
            }
            else
            {
                program.answer(end(i), QueryOutcome.TRY_AGAIN, null);
            }
        }
        return workCount;
    }

    /** Returns false if the query has to wait further. */
    private boolean open(final MutableDirectBuffer buffer, final int offset, final int length, final int head)
    {
        final long leftNs = timeoutNs - (nowNs - buffer.getLong(offset + READ_TIME_OFFSET));
        if (leftNs <= 0)
        {
            program.answer(buffer.getLong(offset + ID_OFFSET), QueryOutcome.TRY_AGAIN, null);
            return true;
        }
        if (open.size() >= MAX_OPEN || program.isBehind())
        {
            return false;
        }
        final Open query = unused.isEmpty() ? new Open() : unused.removeLast();
        query.id = buffer.getLong(offset + ID_OFFSET);
        query.bytes.putBytes(0, buffer, offset + BYTES_OFFSET, length - BYTES_OFFSET);
        query.read.begin(LEVELS[buffer.getByte(offset + LEVEL_OFFSET)], buffer.getLong(offset + MAX_LAG_OFFSET),
            query.bytes, length - BYTES_OFFSET, nowNs, Math.max(leftNs, MIN_OPEN_NS));
        return open.add(query);
    }

    /** Returns the program's id of the query. */
    private long end(final int place)
    {
        final Open query = open.remove(place);
        query.read.drop();
        unused.add(query);
        return query.id;
    }

    /** Ignores the queries of other queues. */
    void onAnswer(
        final long correlationId, final QueryCode code, final long index, final DirectBuffer buffer, final int offset,
        final int length)
    {
        int place = 0;
        while (place < open.size() && correlationId != open.get(place).read.correlationId())
        {
            place++;
        }
        if (place == open.size())
        {
            return;
        }
        if (!program.canTake(AnswerEncoder.BLOCK_LENGTH, length))
        {
            program.answer(end(place), QueryOutcome.FAILED, "the answer has " + length + " bytes: " + Program.LENGTHEN);
            return;
        }
        switch (code)
        {
            case ANSWERED -> program.answer(end(place), QueryOutcome.ANSWERED, index, buffer, offset, length);
            case FAILED -> program.answer(end(place), QueryOutcome.FAILED, 0, buffer, offset, length);
            case REJECTED_TOO_LARGE -> program.answer(end(place), QueryOutcome.FAILED, TOO_LONG);
            case REJECTED_UNSUPPORTED ->
                program.answer(end(place), QueryOutcome.FAILED, "the state machine answers no queries");
            // The program may prefer another read level to waiting.
            case REJECTED_TOO_STALE -> program.answer(end(place), QueryOutcome.TRY_AGAIN, null);
            default -> open.get(place).read.onRefusal(code, buffer, offset, length);
        }
    }
}
