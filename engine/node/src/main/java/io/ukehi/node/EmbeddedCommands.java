package io.ukehi.node;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.internal.bounded.OfferLimit;
import io.ukehi.internal.os.DirectBuffers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Passes the embedding program's commands through a ring buffer from any thread to the duty cycle, in the layout of an
 * entry's payload, and reports how each one ended.
 * <p>
 * A future completes even if this member is cut off from the others. So some commands end as unknown although a longer
 * wait would have revealed their outcome. While the member leads, a command waits without a limit, because a leader may
 * hold commands back for a snapshot.
 */
final class EmbeddedCommands
{
    /** Handles a command in the duty cycle. */
    interface Proposer
    {
        /**
         * @return false if the command has to wait for a later cycle.
         */
        boolean propose(long correlationId, DirectBuffer payload, int offset, int length);
    }

    /** How long futures wait for their outcome after this node has lost its leadership. */
    static final long OUTCOME_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private static final int COMMAND_TYPE = 1;
    private static final int SESSION_ID_OFFSET = CommandEntryDecoder.sessionIdEncodingOffset();
    private static final int CORRELATION_ID_OFFSET = CommandEntryDecoder.correlationIdEncodingOffset();
    private static final DirectBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final ManyToOneRingBuffer ring;
    private final AtomicLong nextCorrelationId = new AtomicLong(1);
    /** Equals {@link #nextCorrelationId} when no thread that has taken an id can still touch the ring. */
    private final AtomicLong nextUnwritten = new AtomicLong(1);
    private final ConcurrentHashMap<Long, CompletableFuture<CommandResult>> futures = new ConcurrentHashMap<>();
    private final ControlledMessageHandler handler = this::onMessage;
    private final long sessionId;
    private volatile int maxCommandLength;
    private final CommandListener listener;
    private final NodeFutures newFutures;
    private final ErrorHandler errors;
    private Proposer proposer;
    private boolean wasLeading;
    /** Commands below this id were accepted before leadership ended at {@link #orphanedNs}; 0 if none of them waits. */
    private long orphanedBelow;
    private long orphanedNs;
    private volatile boolean isClosed;
    /** The id of the last command that the duty cycle has read, and whether it has left any in the ring. */
    private long readId;
    private boolean isHeld;
    /** {@link #offer} takes no command with a higher id. */
    private volatile long maxOfferedId = Long.MAX_VALUE;

    /**
     * @param sessionId        the session id that the embedding program has in log entries; different at every start.
     * @param ringLength       the length of the ring in bytes; rounded up to a power of two with room for the longest
     *                         command.
     * @param maxCommandLength the longest command in bytes.
     * @param listener         called for commands without a future.
     * @param newFutures       makes the futures of {@link #submit}.
     * @param errors           receives exceptions of the listener, which must not stop the node.
     */
    EmbeddedCommands(
        final long sessionId,
        final int ringLength,
        final int maxCommandLength,
        final CommandListener listener,
        final NodeFutures newFutures,
        final ErrorHandler errors)
    {
        this.newFutures = newFutures;
        this.errors = errors;
        this.sessionId = sessionId;
        this.maxCommandLength = maxCommandLength;
        this.listener = listener;
        final int length = ringLength(ringLength, maxCommandLength);
        this.ring = new ManyToOneRingBuffer(DirectBuffers.allocate(length + RingBufferDescriptor.TRAILER_LENGTH));
    }

    /** Length of the ring in bytes. A message in it may have an eighth of that. */
    static int ringLength(final int wanted, final int maxCommandLength)
    {
        final int least = 8 * (maxCommandLength + CommandEntryDecoder.BLOCK_LENGTH + BitUtil.CACHE_LINE_LENGTH);
        return BitUtil.findNextPositivePowerOfTwo(Math.max(wanted, least));
    }

    /** Sets the longest accepted command in bytes, at most that of the constructor. */
    void maxCommandLength(final int length)
    {
        maxCommandLength = length;
    }

    long sessionId()
    {
        return sessionId;
    }

    /** Any thread: length of the commands that the duty cycle has not taken yet, in bytes. */
    synchronized int queuedLength()
    {
        return isClosed ? 0 : ring.size();
    }

    /** Any thread: as {@link UkehiNode#offer}. */
    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isClosed)
        {
            return RefusedCommandException.CLOSED;
        }
        final long maxId = maxOfferedId;
        if (Long.MAX_VALUE != maxId && nextCorrelationId.get() > maxId)
        {
            return RefusedCommandException.BACK_PRESSURED;
        }
        final long correlationId = nextCorrelationId.getAndIncrement();
        try
        {
            return put(correlationId, buffer, offset, length);
        }
        finally
        {
            nextUnwritten.getAndIncrement();
        }
    }

    /** Whether a command came by {@link #submit}. */
    boolean hasFuture(final long correlationId)
    {
        return futures.containsKey(correlationId);
    }

    /** Any thread: as {@link UkehiNode#submit}. */
    CompletableFuture<CommandResult> submit(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isClosed)
        {
            return CompletableFuture.failedFuture(new RefusedCommandException(RefusedCommandException.CLOSED));
        }
        final CompletableFuture<CommandResult> future = newFutures.create();
        final long correlationId = nextCorrelationId.getAndIncrement();
        long result = RefusedCommandException.CLOSED;
        try
        {
            futures.put(correlationId, future);
            result = put(correlationId, buffer, offset, length);
        }
        finally
        {
            endSubmit(correlationId, result);
        }
        if (result < 0)
        {
            future.completeExceptionally(new RefusedCommandException(result));
        }
        return future;
    }

    /** A refused command leaves the map before {@link #close()} can look for open futures. */
    private void endSubmit(final long correlationId, final long result)
    {
        try
        {
            if (result < 0)
            {
                futures.remove(correlationId);
            }
        }
        finally
        {
            nextUnwritten.getAndIncrement();
        }
    }

    private long put(final long correlationId, final DirectBuffer buffer, final int offset, final int length)
    {
        // Checked after the id is taken. Either free() sees the id and waits, or this thread sees that it is closed.
        if (isClosed)
        {
            return RefusedCommandException.CLOSED;
        }
        if (length < 0)
        {
            throw new IllegalArgumentException("a command has 0 bytes or more: " + length);
        }
        if (length > maxCommandLength)
        {
            return RefusedCommandException.TOO_LARGE;
        }
        if (0 != length)
        {
            // Nothing may throw between a claim and its end.
            buffer.boundsCheck(offset, length);
        }
        final int claim = ring.tryClaim(COMMAND_TYPE, CommandEntryDecoder.BLOCK_LENGTH + length);
        if (claim < 0)
        {
            return RefusedCommandException.BACK_PRESSURED;
        }
        // Checked again after the claim. Either close() sees the claim and waits for it, or this thread sees that the
        // node is closed.
        if (isClosed)
        {
            ring.abort(claim);
            return RefusedCommandException.CLOSED;
        }
        final MutableDirectBuffer target = ring.buffer();
        target.putLong(claim + SESSION_ID_OFFSET, sessionId, LITTLE_ENDIAN);
        target.putLong(claim + CORRELATION_ID_OFFSET, correlationId, LITTLE_ENDIAN);
        target.putBytes(claim + CommandEntryDecoder.BLOCK_LENGTH, buffer, offset, length);
        ring.commit(claim);
        return correlationId;
    }

    /** Duty-cycle thread: reads commands, up to a limit or until one has to wait. */
    int poll(final Proposer to, final int limit)
    {
        proposer = to;
        isHeld = false;
        final int count = ring.controlledRead(handler, limit);
        isHeld |= count == limit;
        return count;
    }

    /**
     * Duty-cycle thread, after a poll: makes {@link #offer} push back before the ring holds minutes of slow commands.
     * {@link #submit} still fills the ring, because its callers expect no refusal.
     *
     * @param count the commands that the state machine applies in a second.
     */
    void limitOffers(final int count)
    {
        // The ring holds fewer cheap commands anyway, so they need not pay for sharing the limit between threads.
        final long maxId = count >= ring.capacity() / CommandEntryDecoder.BLOCK_LENGTH ?
            Long.MAX_VALUE : (isHeld ? readId : nextCorrelationId.get()) + Math.max(count, OfferLimit.BURST);
        // A poll also ends early at the end of the ring's memory, and at a command that is still being written.
        final boolean isPollShort = Long.MAX_VALUE != maxId && !isHeld && ring.size() > 0 &&
            nextCorrelationId.get() > maxOfferedId;
        if (maxId != maxOfferedId && !isPollShort)
        {
            maxOfferedId = maxId;
        }
    }

    /**
     * Duty-cycle thread: completes the futures of a leadership as unknown if that leadership has been over for
     * {@link #OUTCOME_TIMEOUT_NS}. They stay in the map, so that a later outcome does not go to the listener.
     */
    void doTimeouts(final boolean isLeading, final long nowNs)
    {
        if (isLeading != wasLeading)
        {
            wasLeading = isLeading;
            orphanedBelow = isLeading ? 0 : nextCorrelationId.get();
            orphanedNs = nowNs;
        }
        if (0 != orphanedBelow && nowNs - orphanedNs >= OUTCOME_TIMEOUT_NS)
        {
            endAsUnknown(orphanedBelow);
            orphanedBelow = 0;
        }
    }

    private void endAsUnknown(final long belowId)
    {
        for (final Map.Entry<Long, CompletableFuture<CommandResult>> open : futures.entrySet())
        {
            if (open.getKey() < belowId)
            {
                open.getValue().complete(new CommandResult(CommandOutcome.UNKNOWN, 0, 0, new byte[0]));
            }
        }
    }

    private ControlledMessageHandler.Action onMessage(
        final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        final long correlationId = buffer.getLong(offset + CORRELATION_ID_OFFSET, LITTLE_ENDIAN);
        if (!futures.isEmpty() && dropIfGivenUp(correlationId))
        {
            return ControlledMessageHandler.Action.CONTINUE;
        }
        try
        {
            readId = correlationId;
            isHeld = !proposer.propose(correlationId, buffer, offset, length);
            return isHeld ? ControlledMessageHandler.Action.ABORT : ControlledMessageHandler.Action.CONTINUE;
        }
        catch (final Throwable thrown)
        {
            // The command has left the ring, and it is unknown what the proposer did before it threw.
            onEnded(correlationId, CommandOutcome.UNKNOWN);
            throw thrown;
        }
    }

    /** A command may wait long for the first leader, or for room. The program may have ended its future meanwhile. */
    private boolean dropIfGivenUp(final long correlationId)
    {
        final CompletableFuture<CommandResult> future = futures.get(correlationId);
        return null != future && future.isDone() && futures.remove(correlationId, future);
    }

    /** Duty-cycle thread: a command ended without being committed. */
    void onEnded(final long correlationId, final CommandOutcome outcome)
    {
        onEnded(correlationId, outcome, 0, 0, NOTHING, 0, 0);
    }

    /** Duty-cycle thread: the command of an entry has failed. */
    void onFailed(final long correlationId, final long index)
    {
        onEnded(correlationId, CommandOutcome.FAILED, index, 0, NOTHING, 0, 0);
    }

    /** Duty-cycle thread: a command ended. */
    void onEnded(
        final long correlationId,
        final CommandOutcome outcome,
        final long index,
        final long token,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
        final CompletableFuture<CommandResult> future = futures.isEmpty() ? null : futures.get(correlationId);
        if (null != future)
        {
            final byte[] bytes = new byte[length];
            reply.getBytes(offset, bytes);
            future.complete(new CommandResult(outcome, index, token, bytes));
            // Only now, so that close() ends the future if the heap had no room for its result.
            futures.remove(correlationId);
            return;
        }
        try
        {
            listener.onCommand(correlationId, outcome, index, token, reply, offset, length);
        }
        catch (final Throwable thrown)
        {
            errors.onError(thrown);
        }
    }

    /** Accepts no more commands. Allocates nothing. */
    void refuse()
    {
        isClosed = true;
    }

    /**
     * Duty-cycle thread, last: accepts no more commands, and ends those in the ring and all open futures. Waits for
     * threads that are just writing a command. May be repeated after an error.
     */
    void close()
    {
        refuse();
        final long end = ring.producerPosition();
        while (ring.consumerPosition() < end)
        {
            poll((correlationId, buffer, offset, length) -> onClosed(correlationId), Integer.MAX_VALUE);
            Thread.onSpinWait();
        }
        // Later ids belong to commands that are refused.
        final long endId = nextCorrelationId.get();
        awaitWriters();
        // An error may have come between the replica's end of a command and the end of its future.
        endAsUnknown(endId);
    }

    private void awaitWriters()
    {
        while (nextUnwritten.get() != nextCorrelationId.get())
        {
            Thread.onSpinWait();
        }
    }

    /** Frees the ring after the duty cycle has ended. Waits for threads that are just trying to write a command. */
    synchronized void free()
    {
        refuse();
        awaitWriters();
        DirectBuffers.free(ring.buffer());
    }

    private boolean onClosed(final long correlationId)
    {
        // The command never left the ring, so it was not applied.
        onEnded(correlationId, CommandOutcome.NOT_LEADER);
        return true;
    }
}
