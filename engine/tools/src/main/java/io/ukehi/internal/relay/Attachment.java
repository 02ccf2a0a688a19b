package io.ukehi.internal.relay;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.QueryListener;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.relay.CommandOutcome;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.ReplyEncoder;
import io.ukehi.codecs.relay.Source;
import io.ukehi.internal.client.calls.ProxyCalls;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.once.Sender;
import io.ukehi.push.Position;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes the requests of one program to a client, and the replies back in the order of their numbers.
 * <p>
 * The client must have the sender's name, and must have sent nothing yet. Then {@link Sender#lastApplied()} is final,
 * and the cluster has every reply that the program has not confirmed. So the relay needs no memory of its own across a
 * restart: whatever goes wrong, the next attachment begins with a new client.
 */
final class Attachment implements ReplyListener, QueryListener
{
    /** Even a refusal takes memory until the program reads it. */
    private static final int MAX_UNREAD_QUERIES = 250_000;

    private record HeldReply(CommandOutcome outcome, long index, long token, UnsafeBuffer bytes)
    {
    }

    final ProgramSession session;

    private final Program program;
    private final UkehiClient client;
    private final long lastInherited;
    /** The numbers of the commands that are not confirmed, by their correlation ids, which have no gaps. */
    private final long[] numbers;
    /** After a change of leader, a reply can overtake one that was lost. It waits here by its correlation id. */
    private final Long2ObjectHashMap<HeldReply> earlyReplies = new Long2ObjectHashMap<>();
    private final QueryQueue freshQueries;
    /** They need no leader, so they must not wait behind those that do. */
    private final QueryQueue staleQueries;
    private final Subscriptions subscriptions;
    private long lastNumber;
    private long nextReplyId = 1;
    private long firstUnconfirmedId = 1;
    /** The queries that have come since the program's stream last had room. */
    private int unreadQueries;
    private boolean hasSent;

    /** Repeats the replies that the program may not have handled, and lets it send. */
    Attachment(final Program program, final UkehiClient client, final ClientContext settings)
    {
        this.program = program;
        this.client = client;
        final ProxyCalls proxy = proxyOf(client);
        session = new ProgramSession(program, proxy, client.sessionTimeoutNs());
        freshQueries = new QueryQueue(program, proxy, settings.messageTimeoutNs());
        staleQueries = new QueryQueue(program, proxy, settings.messageTimeoutNs());
        subscriptions = new Subscriptions(program, proxy);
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

    static ProxyCalls proxyOf(final UkehiClient client)
    {
        return ClientAccess.of(ClientContext.class, AsyncClient.class).proxyCalls(client, ProxyCalls.class);
    }

    /** To be called between reading the program's requests and polling the client. */
    int doWork(final long nowNs)
    {
        unreadQueries = program.isBehind() ? unreadQueries : 0;
        subscriptions.doWork(nowNs);
        return staleQueries.doWork(nowNs) + freshQueries.doWork(nowNs);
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
            session.onCommand();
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
        session.onSignOfLife();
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
        if (program.canTake(ReplyEncoder.BLOCK_LENGTH, length))
        {
            program.reply(number, outcome, index, token, buffer, offset, length);
            return;
        }
        program.detach(DetachReason.TOO_LONG, number, "command " + number + " was applied, and the cluster keeps its " +
            "reply of " + length + " bytes: to get it, " + Program.LENGTHEN);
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
        if (unreadQueries >= MAX_UNREAD_QUERIES)
        {
            return false;
        }
        unreadQueries++;
        hasSent = true;
        session.onSignOfLife();
        final QueryQueue queue = ReadLevel.STALE == level ? staleQueries : freshQueries;
        queue.add(id, consistencyOf(level), maxLagNs, buffer, offset, length, nowNs);
        return true;
    }

    private static Consistency consistencyOf(final ReadLevel level)
    {
        return switch (level)
        {
            case LEASE -> Consistency.LEASE;
            case FOLLOWER -> Consistency.FOLLOWER;
            case STALE -> Consistency.STALE;
            default -> Consistency.LINEARIZABLE;
        };
    }

    @Override
    public void onQuery(
        final long correlationId, final QueryCode code, final int memberId, final long index, final DirectBuffer buffer,
        final int offset, final int length)
    {
        freshQueries.onAnswer(correlationId, code, index, buffer, offset, length);
        staleQueries.onAnswer(correlationId, code, index, buffer, offset, length);
    }

    void onSubscribe(final long id, final Source source, final long topic, final Position from)
    {
        hasSent = true;
        subscriptions.subscribe(id, source, topic, from);
    }

    void onUnsubscribe(final long id)
    {
        subscriptions.unsubscribe(id);
    }
}
