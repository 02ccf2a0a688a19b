package io.ukehi.client;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.internal.client.CommandHead;
import io.ukehi.once.Sender;
import io.ukehi.raft.ReadConsistency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The calls of an {@link AsyncClient} that have not ended. Each is in one of these places:
 * <pre>
 *   command:  incoming -&gt; unsent -&gt; sent
 *   query:    incoming -&gt; waits for a command of its thread -&gt; ready -&gt; active
 * </pre>
 * Any thread may {@link #add} a call. Only the client's thread uses the other methods. Times are in nanoseconds.
 */
final class AsyncCalls
{
    /** A member refuses queries of a client that has more than this many in flight. */
    private static final int MAX_ACTIVE_QUERIES = 256;

    /** Gets each call that has ended. */
    interface Ends
    {
        /** @param completion completes the call's future. */
        void onEnd(int length, Runnable completion);
    }

    /** After its end a call keeps neither bytes nor result, because its thread remembers its last command. */
    static class Call<T>
    {
        final int length;
        final long timeoutNs;
        final long deadlineNs;
        /** Whether the caller has chosen the timeout, which then ends the call wherever it is. */
        final boolean hasOwnTimeout;
        /** Orders the calls with the same deadline. */
        long serial;
        byte[] bytes;
        /** Null after the end. */
        CompletableFuture<T> future = new CompletableFuture<>();

        Call(final byte[] bytes, final Timeout timeout)
        {
            this.bytes = bytes;
            length = bytes.length;
            timeoutNs = timeout.lengthNs;
            deadlineNs = timeout.deadlineNs;
            hasOwnTimeout = timeout.isOwn;
        }
    }

    /** @param isOwn whether the caller has chosen it, instead of the message timeout. */
    record Timeout(long lengthNs, long deadlineNs, boolean isOwn)
    {
    }

    static final class Command<T> extends Call<T>
    {
        final CommandHead head;
        /** Makes the result, or throws why there is none. */
        final Function<Ended, T> result;
        final List<Query> waitingQueries = new ArrayList<>();
        /** Sessions that the client had opened when it took this command. */
        long sessionCount;
        /** The correlation id; 0 until the command is sent. */
        long id;
        long sentNs;
        boolean isCommitted;
        /** Whether its future is complete, and the callbacks have returned. */
        volatile boolean isHandled;

        Command(final CommandHead head, final byte[] bytes, final Timeout timeout, final Function<Ended, T> result)
        {
            super(bytes, timeout);
            this.head = head;
            this.result = result;
        }
    }

    /** Waits until the client has its sender's name. */
    static final class NameWait extends Call<Sender>
    {
        NameWait(final Timeout timeout)
        {
            super(new byte[0], timeout);
        }
    }

    static final class Query extends Call<QueryAnswer>
    {
        final ReadConsistency consistency;
        /** Null if the query waits for no command. */
        final Command<?> before;
        /** The id of the current attempt; 0 between two attempts. */
        long id;
        /** When the current attempt is given up, or the next one begins. */
        long dueNs;
        long tryNs = WaitingCalls.FIRST_TRY_NS;
        QueryCode refusal = QueryCode.NULL_VAL;

        Query(final byte[] bytes, final Timeout timeout, final ReadConsistency consistency, final Command<?> before)
        {
            super(bytes, timeout);
            this.consistency = consistency;
            this.before = before;
        }
    }

    /** Null until the client's thread has opened it. */
    private ClientCore core;
    private final ClientContext ctx;
    private final NanoClock clock;
    private final Ends ends;
    private final ReplyListener replyListener = this::onReply;
    private final QueryListener queryListener = this::onAnswer;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final Queue<Call<?>> incoming = new ConcurrentLinkedQueue<>();
    private final SequencedSet<Command<?>> unsent = new LinkedHashSet<>();
    private final SequencedMap<Long, Command<?>> sent = new LinkedHashMap<>();
    private final Queue<Query> ready = new ArrayDeque<>();
    private final List<Query> active = new ArrayList<>();
    /** The active queries that have an attempt in flight, by the id of that attempt. */
    private final Long2ObjectHashMap<Query> asked = new Long2ObjectHashMap<>();
    private long committedNs;
    /** The calls with their own timeouts, by deadline. */
    private final NavigableSet<Call<?>> timed = new TreeSet<>((one, other) -> one.deadlineNs == other.deadlineNs ?
        Long.compare(one.serial, other.serial) : Long.signum(one.deadlineNs - other.deadlineNs));
    private long serial;
    private final List<NameWait> nameWaits = new ArrayList<>();
    private final NumberedCalls numbered = new NumberedCalls();

    AsyncCalls(final ClientContext ctx, final Ends ends)
    {
        this.ctx = ctx;
        this.ends = ends;
        clock = ctx.nanoClock();
        committedNs = clock.nanoTime();
    }

    /** Before the first {@link #doWork}. */
    void start(final ClientCore openedCore)
    {
        core = openedCore;
    }

    static byte[] copy(final DirectBuffer buffer, final int offset, final int length)
    {
        buffer.boundsCheck(offset, length);
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    void add(final Call<?> call)
    {
        incoming.add(call);
    }

    /** Any thread: a command has found no room. */
    void onNotAdmitted(final Command<?> command)
    {
        numbered.onNotSent(command);
    }

    boolean isEmpty()
    {
        return incoming.isEmpty() && unsent.isEmpty() && sent.isEmpty() && ready.isEmpty() && active.isEmpty() &&
            nameWaits.isEmpty();
    }

    int doWork()
    {
        int workCount = takeIncoming();
        // The clock is read after the calls were made. With an unlimited timeout, an earlier time would overflow when
        // it is compared with a deadline.
        final long nowNs = clock.nanoTime();
        while (!unsent.isEmpty() && offer(unsent.getFirst(), nowNs))
        {
            workCount++;
        }
        core.session.holdRepliesFrom(numbered.firstUnhandledId());
        for (; !ready.isEmpty() && active.size() < MAX_ACTIVE_QUERIES; workCount++)
        {
            ready.peek().dueNs = nowNs;
            active.add(ready.remove());
        }
        for (final Query query : active)
        {
            advance(query, nowNs);
        }
        workCount += core.poll(replyListener, queryListener, true);
        core.listeners.rethrow();
        // After the poll, so that no call ends whose result has arrived.
        for (; !timed.isEmpty() && nowNs - timed.first().deadlineNs >= 0; workCount++)
        {
            expire(timed.pollFirst());
        }
        if (!nameWaits.isEmpty() && nameWaits.removeIf(wait -> advance(wait, nowNs)))
        {
            workCount++;
        }
        return workCount + (active.removeIf(query -> null == query.future) ? 1 : 0);
    }

    private int takeIncoming()
    {
        int count = 0;
        for (Call<?> call = incoming.poll(); null != call; call = incoming.poll(), count++)
        {
            call.serial = serial++;
            if (call.hasOwnTimeout)
            {
                timed.add(call);
            }
            if (call instanceof Query query)
            {
                place(query, query.before);
            }
            else if (call instanceof Command<?> command)
            {
                command.sessionCount = null == core ? 0 : core.stats.sessions;
                unsent.add(command);
            }
            else
            {
                nameWaits.add((NameWait)call);
            }
        }
        return count;
    }

    /** Ends a call at its own deadline. */
    private void expire(final Call<?> call)
    {
        if (call instanceof Query query)
        {
            forgetAttempt(query);
            end(query, null, Explanations.notAnswered(core, query.refusal, query.timeoutNs));
        }
        else if (call instanceof Command<?> command && 0 == command.id)
        {
            end(command, null, Explanations.notTaken(core, command.timeoutNs));
        }
        else if (call instanceof Command<?> command)
        {
            // The session goes on sending it, and holds back reads until its fate is final.
            core.listeners.forgetEarly(command.id);
            sent.remove(command.id);
            end(command, null,
                new OutcomeUnknownException(command.id, "no reply" + Explanations.within(command.timeoutNs)));
        }
    }

    /** Returns whether the call has ended. */
    private boolean advance(final NameWait wait, final long nowNs)
    {
        final HeldName name = core.session.name;
        core.wantSession();
        if (name.isReady() || name.isLost())
        {
            return end(wait, name, name.isLost() ? name.exception() : null);
        }
        if (core.giveUpIfReadOnly())
        {
            return end(wait, null, Explanations.readOnly(core));
        }
        return nowNs - wait.deadlineNs >= 0 && end(wait, null, Explanations.notConnected(core, ctx, wait.timeoutNs));
    }

    /** Makes a query wait for a command, unless the command is null or committed. */
    private void place(final Query query, final Command<?> before)
    {
        final Command<?> awaited = null == before || before.isCommitted ? null :
            null != before.future ? before : lastOpenBefore(before);
        if (null == awaited)
        {
            ready.add(query);
        }
        else
        {
            awaited.waitingQueries.add(query);
        }
    }

    /** A command that has failed says nothing about those before it. Returns null if all of them have ended. */
    private Command<?> lastOpenBefore(final Command<?> failed)
    {
        if (!unsent.isEmpty() && unsent.getFirst().serial < failed.serial)
        {
            return unsent.reversed().stream().filter(other -> other.serial < failed.serial).findFirst().orElseThrow();
        }
        return sent.isEmpty() ? null : sent.lastEntry().getValue();
    }

    /** Returns false if the command must be offered again, before the commands after it. */
    private boolean offer(final Command<?> command, final long nowNs)
    {
        if (command.future.isDone())
        {
            // The program has cancelled it.
            return end(command, null, null);
        }
        if (core.session.shutOuts.isTurnedAwayAfter(command.sessionCount))
        {
            return end(command, null, Explanations.turnedAway());
        }
        final UkehiClientException gap = core.session.isNameLost() ? null : numbered.gapBefore(command);
        if (null != gap)
        {
            return end(command, null, gap);
        }
        if (command.hasOwnTimeout && nowNs - command.deadlineNs >= 0)
        {
            return end(command, null, Explanations.notTaken(core, command.timeoutNs));
        }

        view.wrap(command.bytes);
        final long id = core.offer(command.head, view, 0, command.length);
        if (id > 0)
        {
            command.id = id;
            command.sentNs = nowNs;
            unsent.removeFirst();
            sent.put(id, command);
            numbered.onSent(command);
            return true;
        }
        final UkehiClientException refusal = Explanations.refusal(core, id, command.head.length() + command.length);
        if (null != refusal)
        {
            return end(command, null, refusal);
        }
        if (core.giveUpIfReadOnly())
        {
            return end(command, null, Explanations.readOnly(core));
        }
        if (UkehiClient.TWO_CLUSTERS == id)
        {
            return end(command, null, new TwoClustersException(core.clusters.split()));
        }
        // While the cluster commits the commands before this one, it is only busy.
        final boolean isStalled = nowNs - committedNs >= ctx.messageTimeoutNs();
        return nowNs - command.deadlineNs >= 0 && isStalled &&
            end(command, null, Explanations.notTaken(core, command.timeoutNs));
    }

    private void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final Command<?> command = sent.get(correlationId);
        command.isCommitted = Outcome.UNKNOWN != outcome;
        committedNs = command.isCommitted ? clock.nanoTime() : committedNs;
        final Ended ended = new Ended(code, index, token, copy(buffer, offset, length));
        final Throwable failure = command.isCommitted ?
            null : Explanations.unknown(core, ctx, correlationId, clock.nanoTime() - command.sentNs);
        sent.remove(correlationId);
        complete(command, ended, failure);
    }

    private <T> void complete(final Command<T> command, final Ended ended, final Throwable failure)
    {
        try
        {
            end(command, null == failure ? command.result.apply(ended) : null, failure);
        }
        catch (final CommandRejectedException rejection)
        {
            end(command, null, rejection);
        }
    }

    /** Gives up an attempt that is overdue, and begins the next one or ends the query. */
    private void advance(final Query query, final long nowNs)
    {
        if (null == query.future)
        {
            // Its own timeout has ended it while it waited.
            return;
        }
        final boolean isOver = nowNs - query.deadlineNs >= 0 || query.future.isDone();
        if (!isOver && nowNs - query.dueNs < 0)
        {
            return;
        }
        forgetAttempt(query);
        if (isOver)
        {
            end(query, null, Explanations.notAnswered(core, query.refusal, query.timeoutNs));
            return;
        }
        if (null != core.transport.port.refusal())
        {
            end(query, null, Explanations.readOnly(core));
            return;
        }
        view.wrap(query.bytes);
        final long id = core.offerQuery(Codes.as(Consistency.class, query.consistency.level()),
            query.consistency.maxLagNs(), UkehiClient.ANY_MEMBER, view, 0, query.length);
        if (id > 0)
        {
            query.id = id;
            query.dueNs = nowNs + query.tryNs;
            asked.put(id, query);
        }
        else if (UkehiClient.MESSAGE_TOO_LARGE == id)
        {
            end(query, null, Explanations.refused(QueryCode.REJECTED_TOO_LARGE));
        }
        else if (UkehiClient.TWO_CLUSTERS == id)
        {
            end(query, null, new TwoClustersException(core.clusters.split()));
        }
    }

    /** The member that was asked may have ended. */
    private void forgetAttempt(final Query query)
    {
        if (0 != query.id)
        {
            core.queries.forget(query.id);
            asked.remove(query.id);
            query.id = 0;
            query.tryNs *= 2;
        }
    }

    private void onAnswer(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final Query query = asked.remove(correlationId);
        query.id = 0;
        query.refusal = code;
        // A member that has refused would only refuse again at once.
        query.dueNs = clock.nanoTime() + ctx.backoffMinNs() / 4;
        if (QueryCode.ANSWERED == code)
        {
            end(query, new QueryAnswer(index, memberId, copy(buffer, offset, length)), null);
        }
        else if (Explanations.isFinal(code))
        {
            end(query, null, Explanations.refused(code, Explanations.failureOf(code, buffer, offset, length)));
        }
    }

    /** Ends all calls. No more may be added. The cause is null unless the client's thread has failed. */
    void abandon(final Throwable cause)
    {
        takeIncoming();
        while (!sent.isEmpty())
        {
            final Map.Entry<Long, Command<?>> first = sent.pollFirstEntry();
            end(first.getValue(), null, new OutcomeUnknownException(
                first.getKey(), "the client was closed before the reply came").initCause(cause));
        }
        final Throwable closed = new UkehiClientException("the client is closed; nothing was applied", cause);
        List.copyOf(unsent).forEach(command -> end(command, null, closed));
        nameWaits.forEach(wait -> end(wait, null, closed));
        active.forEach(query -> end(query, null, closed));
        ready.forEach(query -> end(query, null, closed));
    }

    /** Ends a call with a failure, or else with its result, unless it has ended. Returns true. */
    private <T> boolean end(final Call<T> call, final T result, final Throwable failure)
    {
        final CompletableFuture<T> future = call.future;
        if (null == future)
        {
            return true;
        }
        final Runnable completion =
            null == failure ? () -> future.complete(result) : () -> future.completeExceptionally(failure);
        call.future = null;
        call.bytes = null;
        if (call.hasOwnTimeout)
        {
            timed.remove(call);
        }
        if (call instanceof Command<T> command)
        {
            if (0 == command.id)
            {
                unsent.remove(command);
                numbered.onNotSent(command);
            }
            ends.onEnd(call.length, NumberedCalls.handling(command, completion));
            command.waitingQueries.forEach(query -> place(query, command));
            command.waitingQueries.clear();
        }
        else
        {
            ends.onEnd(call.length, completion);
        }
        return true;
    }
}
