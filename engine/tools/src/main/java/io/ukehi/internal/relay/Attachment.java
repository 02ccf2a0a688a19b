package io.ukehi.internal.relay;

import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.QueryListener;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.relay.CommandOutcome;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.codecs.relay.QueryOutcome;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.QueryLength;
import io.ukehi.once.Sender;
import io.ukehi.raft.ReadConsistency;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Passes the commands and queries of one program to a client, and the replies back in the order of their numbers.
 * <p>
 * The client must have the sender's name, and must have sent nothing yet. Then {@link Sender#lastApplied()} is final,
 * and the cluster has every reply that the program has not confirmed. So the relay needs no memory of its own across a
 * restart: whatever goes wrong, the next attachment begins with a new client.
 */
final class Attachment implements ReplyListener, QueryListener
{
    private static final String QUERY_TOO_LONG = "the query is longer than the cluster allows: " + QueryLength.RULE;
    /** Each answer may have to wait in the relay's memory. */
    private static final int MAX_QUERIES = 64;
    private static final long NO_ID = -1;

    private record HeldReply(CommandOutcome outcome, long index, long token, UnsafeBuffer bytes)
    {
    }

    private final Program program;
    private final UkehiClient client;
    private final long timeoutNs;
    private final long lastInherited;
    /** The numbers of the commands that are not confirmed, by their correlation ids, which have no gaps. */
    private final long[] numbers;
    /** After a change of leader, a reply can overtake one that was lost. It waits here by its correlation id. */
    private final Long2ObjectHashMap<HeldReply> earlyReplies = new Long2ObjectHashMap<>();
    /** The program's ids of the queries in flight, by their correlation ids. */
    private final Long2LongHashMap queries = new Long2LongHashMap(2 * MAX_QUERIES, 0.5f, NO_ID);
    private ReadConsistency stale = ReadConsistency.ANY_AGE;
    private long lastNumber;
    private long nextReplyId = 1;
    private long firstUnconfirmedId = 1;
    private boolean isQueryWaiting;
    private long queryDeadlineNs;
    private boolean hasSent;

    /** Repeats the replies that the program may not have handled, and lets it send. */
    Attachment(final Program program, final UkehiClient client, final ClientContext settings)
    {
        this.program = program;
        this.client = client;
        timeoutNs = settings.messageTimeoutNs();
        numbers = new long[BitUtil.findNextPositivePowerOfTwo(settings.maxOutstanding())];
        final Sender sender = client.sender();
        lastInherited = sender.lastApplied();
        lastNumber = lastInherited;
        // A program of a restored cluster has handled numbers that it will now use again.
        program.handledNumber = Math.min(program.handledNumber, lastInherited);
        client.keepRepliesFrom(0);

        final SortedMap<Long, HeldReply> kept = new TreeMap<>();
        sender.newestReplies().forEach(reply -> kept.put(reply.number(), new HeldReply(
            CommandOutcome.APPLIED, reply.index(), reply.fencingToken(), new UnsafeBuffer(reply.reply()))));
        sender.newestFailures().forEach(
            number -> kept.put(number, new HeldReply(CommandOutcome.FAILED, 0, 0, new UnsafeBuffer(new byte[0]))));
        kept.entrySet().stream().filter(reply -> reply.getKey() > program.handledNumber)
            .forEach(reply -> reply(reply.getKey(), reply.getValue()));
        program.resumed(lastNumber, client.maxCommandLength() - Long.BYTES);
        onConfirm(program.handledNumber);
    }

    /** Whether the client has sent anything, so that the next attachment needs another one. */
    boolean hasSent()
    {
        return hasSent;
    }

    /** Returns false if the command must stay in its stream for now. */
    boolean onCommand(final long number, final DirectBuffer buffer, final int offset, final int length)
    {
        if (number <= lastNumber)
        {
            program.detach(DetachReason.NUMBER_TOO_LOW, number, "command " + number + " was not sent, because its " +
                "number is not above " + lastNumber + ": attach again, and continue after lastNumber of Resumed");
            return true;
        }
        final long id = client.offer(number, buffer, offset, length);
        if (id > 0)
        {
            numbers[slot(id)] = number;
            lastNumber = number;
            hasSent = true;
        }
        else if (UkehiClient.MESSAGE_TOO_LARGE == id)
        {
            program.detach(DetachReason.TOO_LONG, number, "command " + number + " was not sent, because it has " +
                length + " bytes, and the limit is " + (client.maxCommandLength() - Long.BYTES) + ": shorten it, or " +
                "raise ukehi.max.command.length of the members and ukehi.client.max.command.length of the relay");
        }
        return id > 0 || program.isDetached();
    }

    /** The program has handled the replies up to a number. That counts only for replies that were passed on. */
    void onConfirm(final long number)
    {
        program.handledNumber = Math.max(program.handledNumber, Math.min(number, lastInherited));
        while (firstUnconfirmedId < nextReplyId && numbers[slot(firstUnconfirmedId)] <= number)
        {
            firstUnconfirmedId++;
        }
        client.keepRepliesFrom(program.handledNumber < lastInherited ? 0 : firstUnconfirmedId);
    }

    @Override
    public void onReply(
        final long id, final Outcome outcome, final ReplyCode code, final long index, final long token,
        final DirectBuffer buffer, final int offset, final int length)
    {
        if (ReplyCode.COMMITTED != code && ReplyCode.FAILED != code)
        {
            program.detach(DetachReason.CLUSTER_LOST, numbers[slot(id)], "the cluster has given up command " +
                numbers[slot(id)] + ": attach again to learn whether it was applied");
            return;
        }
        final CommandOutcome ended = ReplyCode.FAILED == code ? CommandOutcome.FAILED : CommandOutcome.APPLIED;
        if (id != nextReplyId)
        {
            earlyReplies.put(
                id, new HeldReply(ended, index, token, new UnsafeBuffer(DirectBuffers.copyOf(buffer, offset, length))));
            return;
        }
        reply(numbers[slot(nextReplyId++)], ended, index, token, buffer, offset, length);
        while (!earlyReplies.isEmpty() && earlyReplies.containsKey(nextReplyId))
        {
            reply(numbers[slot(nextReplyId)], earlyReplies.remove(nextReplyId++));
        }
    }

    private void reply(final long number, final HeldReply reply)
    {
        reply(number, reply.outcome, reply.index, reply.token, reply.bytes, 0, reply.bytes.capacity());
    }

    private void reply(
        final long number, final CommandOutcome outcome, final long index, final long token, final DirectBuffer buffer,
        final int offset, final int length)
    {
        if (program.canTake(length))
        {
            program.reply(number, outcome, index, token, buffer, offset, length);
            return;
        }
        program.detach(DetachReason.TOO_LONG, number, "command " + number + " was applied, and the cluster keeps its " +
            "reply of " + length + " bytes: to get it, raise ukehi.client.max.command.length of the relay to that");
    }

    private int slot(final long id)
    {
        return (int)id & numbers.length - 1;
    }

    /** Returns false if the query must stay in its stream for now. */
    boolean onQuery(
        final long id, final ReadLevel level, final long maxLagNs, final DirectBuffer buffer, final int offset,
        final int length, final long nowNs)
    {
        if (queries.size() >= MAX_QUERIES || program.isBehind())
        {
            return false;
        }
        final long result =
            client.offerQuery(consistencyOf(level, maxLagNs), UkehiClient.ANY_MEMBER, buffer, offset, length);
        queryDeadlineNs = isQueryWaiting ? queryDeadlineNs : nowNs + timeoutNs;
        isQueryWaiting = false;
        if (result > 0)
        {
            queries.put(result, id);
            hasSent = true;
        }
        else if (UkehiClient.MESSAGE_TOO_LARGE == result)
        {
            program.answer(id, QueryOutcome.FAILED, QUERY_TOO_LONG);
        }
        else if (nowNs - queryDeadlineNs >= 0)
        {
            program.answer(id, QueryOutcome.TRY_AGAIN, null);
        }
        else
        {
            isQueryWaiting = true;
        }
        return !isQueryWaiting;
    }

    private ReadConsistency consistencyOf(final ReadLevel level, final long maxLagNs)
    {
        if (ReadLevel.STALE == level && maxLagNs != stale.maxLagNs())
        {
            stale = new ReadConsistency(ReadConsistency.Level.STALE, maxLagNs);
        }
        return switch (level)
        {
            case LEASE -> ReadConsistency.LEASE;
            case FOLLOWER -> ReadConsistency.FOLLOWER;
            case STALE -> stale;
            default -> ReadConsistency.LINEARIZABLE;
        };
    }

    @Override
    public void onQuery(
        final long correlationId, final QueryCode code, final int memberId, final long index, final DirectBuffer buffer,
        final int offset, final int length)
    {
        final long id = queries.remove(correlationId);
        if (!program.canTake(length))
        {
            program.answer(id, QueryOutcome.FAILED, "the answer has " + length + " bytes: raise " +
                "ukehi.client.max.command.length of the relay to that");
            return;
        }
        switch (code)
        {
            case ANSWERED -> program.answer(id, QueryOutcome.ANSWERED, index, buffer, offset, length);
            case FAILED -> program.answer(id, QueryOutcome.FAILED, 0, buffer, offset, length);
            case REJECTED_TOO_LARGE ->
                program.answer(id, QueryOutcome.FAILED, QUERY_TOO_LONG);
            case REJECTED_UNSUPPORTED ->
                program.answer(id, QueryOutcome.FAILED, "the state machine answers no queries");
            default -> program.answer(id, QueryOutcome.TRY_AGAIN, null);
        }
    }
}
