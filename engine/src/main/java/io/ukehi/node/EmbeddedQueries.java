package io.ukehi.node;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.replica.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Passes the embedding program's queries through a ring buffer from any thread to the duty cycle, which asks the
 * replica and completes each one's future.
 *
 * @param <A> an answer.
 */
final class EmbeddedQueries<A>
{
    /** Makes an answer of its code, the index of the last entry in the state that answered, and the reply. */
    public interface Answers<A>
    {
        A make(QueryCode code, long index, byte[] reply);
    }

    private static final int CORRELATION_OFFSET = 0;
    private static final int LAG_OFFSET = 8;
    private static final int HEADER_LENGTH = 16;
    private static final Consistency[] CONSISTENCIES = Consistency.values();
    private static final byte[] NO_BYTES = {};
    private static final DirectBuffer NOTHING = new UnsafeBuffer(NO_BYTES);

    private final ManyToOneRingBuffer ring;
    private final AtomicLong nextCorrelationId = new AtomicLong(1);
    private final ConcurrentHashMap<Long, CompletableFuture<A>> futures = new ConcurrentHashMap<>();
    private final MessageHandler handler = this::onMessage;
    private final Answers<A> answers;
    private final long sessionId;
    private Replica replica;
    private volatile boolean isClosed;

    /**
     * @param sessionId  of the embedding program at the replica.
     * @param answers    makes the answers.
     * @param ringLength in bytes, a power of two; an eighth of it is the longest query.
     */
    public EmbeddedQueries(final long sessionId, final Answers<A> answers, final int ringLength)
    {
        this.sessionId = sessionId;
        this.answers = answers;
        ring = new ManyToOneRingBuffer(new UnsafeBuffer(BufferUtil.allocateDirectAligned(
            ringLength + RingBufferDescriptor.TRAILER_LENGTH, BitUtil.CACHE_LINE_LENGTH)));
    }

    /** Any thread: as {@code UkehiNode.query}. */
    public CompletableFuture<A> query(
        final Consistency consistency,
        final long maxLagNs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final CompletableFuture<A> future = new CompletableFuture<>();
        final long correlationId = nextCorrelationId.getAndIncrement();
        final QueryCode refusal = put(future, correlationId, consistency, maxLagNs, buffer, offset, length);
        if (null != refusal)
        {
            futures.remove(correlationId);
            future.complete(answers.make(refusal, 0, NO_BYTES));
        }
        return future;
    }

    private QueryCode put(
        final CompletableFuture<A> future,
        final long correlationId,
        final Consistency consistency,
        final long maxLagNs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (length > ring.maxMsgLength() - HEADER_LENGTH)
        {
            return QueryCode.REJECTED_TOO_LARGE;
        }
        if (0 != length)
        {
            // Nothing may throw between a claim and its end.
            buffer.boundsCheck(offset, length);
        }
        futures.put(correlationId, future);
        final int claim = isClosed ? -1 : ring.tryClaim(1 + consistency.value(), HEADER_LENGTH + length);
        if (claim < 0)
        {
            return isClosed ? QueryCode.REJECTED_NO_LEADER : QueryCode.REJECTED_BACK_PRESSURED;
        }
        // Checked again after the claim. Either close() sees the claim and waits for it, or this thread sees that the
        // node is closed.
        if (isClosed)
        {
            ring.abort(claim);
            return QueryCode.REJECTED_NO_LEADER;
        }
        final MutableDirectBuffer target = ring.buffer();
        target.putLong(claim + CORRELATION_OFFSET, correlationId);
        target.putLong(claim + LAG_OFFSET, maxLagNs);
        target.putBytes(claim + HEADER_LENGTH, buffer, offset, length);
        ring.commit(claim);
        return null;
    }

    /** Duty-cycle thread: passes queries to the replica, up to a limit. */
    public int poll(final Replica to, final int limit)
    {
        replica = to;
        return ring.read(handler, limit);
    }

    private void onMessage(final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        final long correlationId = buffer.getLong(offset + CORRELATION_OFFSET);
        final QueryCode code = replica.query(
            sessionId, correlationId, CONSISTENCIES[type - 1], buffer.getLong(offset + LAG_OFFSET),
            buffer, offset + HEADER_LENGTH, length - HEADER_LENGTH);
        if (QueryCode.ANSWERED != code)
        {
            onEnded(correlationId, code, 0, NOTHING, 0, 0);
        }
    }

    /** Duty-cycle thread: a query has ended. */
    public void onEnded(
        final long correlationId,
        final QueryCode code,
        final long index,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
        final CompletableFuture<A> future = futures.remove(correlationId);
        if (null != future)
        {
            final byte[] bytes = new byte[length];
            reply.getBytes(offset, bytes);
            future.complete(answers.make(code, index, bytes));
        }
    }

    /** Duty-cycle thread, last: ends all open queries without an answer. */
    public void close()
    {
        isClosed = true;
        final long end = ring.producerPosition();
        while (ring.consumerPosition() < end)
        {
            ring.read((type, buffer, offset, length) -> {}, Integer.MAX_VALUE);
            Thread.onSpinWait();
        }
        for (final CompletableFuture<A> future : futures.values())
        {
            future.complete(answers.make(QueryCode.REJECTED_NO_LEADER, 0, NO_BYTES));
        }
        futures.clear();
    }
}
