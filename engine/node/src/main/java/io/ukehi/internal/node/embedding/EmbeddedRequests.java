package io.ukehi.internal.node.embedding;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.internal.node.admin.NodeAdmin;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.node.AdminResult;
import io.ukehi.node.QueryResult;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.QueryOutcome;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes the embedding program's queries and administrative requests from any thread to the duty cycle, and completes
 * their futures. Unlike commands, they allocate.
 */
public final class EmbeddedRequests
{
    /** Most bytes of queries that may wait for the duty cycle, including the overhead of each. */
    private static final int QUEUE_LENGTH = ReplicaLimits.READ_QUEUE_LENGTH_DEFAULT;
    private static final int OVERHEAD_LENGTH = 24;
    private static final byte[] NO_BYTES = {};

    private final ManyToOneConcurrentLinkedQueue<BiConsumer<Replica, NodeAdmin>> queue =
        new ManyToOneConcurrentLinkedQueue<>();
    private final AtomicLong nextId = new AtomicLong(1);
    private final AtomicLong queuedLength = new AtomicLong();
    private final Map<Long, CompletableFuture<QueryResult>> queries = new ConcurrentHashMap<>();
    private final Set<CompletableFuture<AdminResult>> asked = ConcurrentHashMap.newKeySet();
    private final long sessionId;
    private final NodeFutures newFutures;
    private volatile boolean isClosed;

    /** @param sessionId the session id that the embedding program has at the replica. */
    public EmbeddedRequests(final long sessionId, final NodeFutures newFutures)
    {
        this.newFutures = newFutures;
        this.sessionId = sessionId;
    }

    /** Any thread: as {@code UkehiNode.query}. */
    public CompletableFuture<QueryResult> query(
        final Consistency consistency,
        final long maxLagNs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        Objects.requireNonNull(consistency, "consistency");
        if (length > QUEUE_LENGTH / 8)
        {
            return CompletableFuture.completedFuture(refusal(QueryCode.REJECTED_TOO_LARGE));
        }
        final UnsafeBuffer copy = new UnsafeBuffer(bytes(buffer, offset, length));
        if (isClosed || queuedLength.addAndGet(OVERHEAD_LENGTH + length) > QUEUE_LENGTH)
        {
            queuedLength.addAndGet(-OVERHEAD_LENGTH - length);
            return CompletableFuture.completedFuture(
                refusal(isClosed ? QueryCode.REJECTED_NO_LEADER : QueryCode.REJECTED_BACK_PRESSURED));
        }
        final CompletableFuture<QueryResult> future = newFutures.create();
        final long id = nextId.getAndIncrement();
        queries.put(id, future);
        handOver((replica, admin) ->
        {
            queuedLength.addAndGet(-OVERHEAD_LENGTH - length);
            final QueryCode code = replica.query(sessionId, id, consistency, maxLagNs, copy, 0, length);
            if (QueryCode.ANSWERED != code)
            {
                onQueryEnded(id, code, 0, copy, 0, 0);
            }
        });
        return future;
    }

    /** Any thread: as {@link NodeAdmin#ask}. */
    public CompletableFuture<AdminResult> ask(final AdminOperation operation, final int targetId, final String member)
    {
        return ask((admin, answer) -> admin.ask(operation, targetId, member, answer));
    }

    /** Any thread: the duty cycle makes a call of {@link NodeAdmin}, whose answer completes the future. */
    public CompletableFuture<AdminResult> ask(final BiConsumer<NodeAdmin, NodeAdmin.Answer> request)
    {
        final CompletableFuture<AdminResult> future = newFutures.create();
        asked.add(future);
        handOver((replica, admin) -> request.accept(admin, (code, text) -> answer(future, code, text)));
        return future;
    }

    /** A request stays open until its future is complete, so that {@link #close()} ends it after an error. */
    private void answer(final CompletableFuture<AdminResult> future, final AdminCode code, final String text)
    {
        future.complete(new AdminResult(Codes.as(AdminOutcome.class, code), text));
        asked.remove(future);
    }

    private void handOver(final BiConsumer<Replica, NodeAdmin> request)
    {
        if (isClosed)
        {
            // The duty cycle may have ended the open requests before this one was among them.
            close();
        }
        else
        {
            queue.offer(request);
        }
    }

    /** Duty-cycle thread: whether no request waits. */
    public boolean isEmpty()
    {
        return queue.isEmpty();
    }

    /** Duty-cycle thread: passes requests on, up to a limit. Returns their number. */
    public int poll(final Replica replica, final NodeAdmin admin, final int limit)
    {
        int count = 0;
        for (BiConsumer<Replica, NodeAdmin> request; count < limit && null != (request = queue.poll()); count++)
        {
            request.accept(replica, admin);
        }
        return count;
    }

    /** Whether the program has neither cancelled the future of a query, nor ended it by a timeout. */
    public boolean isAwaited(final long id)
    {
        final CompletableFuture<QueryResult> future = queries.get(id);
        return null != future && !future.isDone();
    }

    /** Duty-cycle thread. */
    public void onQueryEnded(
        final long id,
        final QueryCode code,
        final long index,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
        final CompletableFuture<QueryResult> future = queries.get(id);
        if (null != future)
        {
            future.complete(new QueryResult(Codes.as(QueryOutcome.class, code), index, bytes(reply, offset, length)));
            queries.remove(id);
        }
    }

    /** Accepts no more requests. Allocates nothing. */
    public void refuse()
    {
        isClosed = true;
    }

    /** Ends all open requests without an answer. The duty cycle calls it last, and may repeat that after an error. */
    public void close()
    {
        refuse();
        for (final Long id : queries.keySet())
        {
            onQueryEnded(id, QueryCode.REJECTED_NO_LEADER, 0, null, 0, 0);
        }
        for (final CompletableFuture<AdminResult> future : asked)
        {
            answer(future, AdminCode.STOPPED, "");
        }
    }

    private static byte[] bytes(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        if (length > 0)
        {
            buffer.getBytes(offset, bytes);
        }
        return bytes;
    }

    private static QueryResult refusal(final QueryCode code)
    {
        return new QueryResult(Codes.as(QueryOutcome.class, code), 0, NO_BYTES);
    }
}
