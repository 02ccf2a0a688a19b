package io.ukehi.internal.node.embedding;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.bounded.OfferLimit;
import io.ukehi.internal.connection.MessagePacking;
import io.ukehi.internal.node.CommandRing;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.node.CommandListener;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.CommandResult;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Passes the embedding program's commands through a ring buffer from any thread to the duty cycle, in the layout of an
 * entry's payload, and reports how each one ended. Neighbours with consecutive ids are proposed as a block. Each
 * command stays in the ring until the proposer has handled it.
 * <p>
 * A future completes even if this member is cut off from the others. So some commands end as unknown although a longer
 * wait would have revealed their outcome. While the member leads, a command waits without a limit, because a leader may
 * hold commands back for a snapshot.
 */
public final class EmbeddedCommands
{
    /** Handles commands in the duty cycle. */
    public interface Proposer
    {
        /**
         * @param run whose sequences are the commands' correlation ids.
         * @return the number of handled commands; 0 if the first has to wait for a later cycle.
         */
        int propose(PayloadRun run);
    }

    /** How long futures wait for their outcome after this node has lost its leadership. */
    static final long OUTCOME_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private static final int COMMAND_TYPE = 1;
    private static final int SESSION_ID_OFFSET = CommandEntryDecoder.sessionIdEncodingOffset();
    private static final int CORRELATION_ID_OFFSET = CommandEntryDecoder.correlationIdEncodingOffset();
    private static final int HEAD_LENGTH = CommandEntryDecoder.BLOCK_LENGTH;
    private static final int MAX_BODIES_LENGTH = Block.MAX_LENGTH - HEAD_LENGTH - Block.tableLength(Block.MAX_COUNT);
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
    /** The next commands in the ring, and copies of their bytes unless the command is long. */
    private final PayloadRun run = new PayloadRun(Block.MAX_COUNT);
    private final UnsafeBuffer bodies = new UnsafeBuffer(new byte[MAX_BODIES_LENGTH]);
    private Proposer proposer;
    /** Commands that the present poll may still read. */
    private int pollRoom;
    /** Commands at the head of the ring that the proposer has handled together with an earlier one. */
    private int handledCount;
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
    public EmbeddedCommands(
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
        final int length = CommandRing.ringLength(ringLength, maxCommandLength);
        this.ring = new ManyToOneRingBuffer(DirectBuffers.allocate(length + RingBufferDescriptor.TRAILER_LENGTH));
    }

    /** Sets the longest accepted command in bytes, at most that of the constructor. */
    public void maxCommandLength(final int length)
    {
        maxCommandLength = length;
    }

    public long sessionId()
    {
        return sessionId;
    }

    /** Duty-cycle thread: length of the commands that it has not taken yet, in bytes. */
    public int unreadLength()
    {
        return ring.size();
    }

    /** Any thread: as {@link #unreadLength()}, also while the ring is being freed. */
    public synchronized int queuedLength()
    {
        return isClosed ? 0 : unreadLength();
    }

    /** Any thread: as {@code UkehiNode.offer}. */
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isClosed)
        {
            return CommandRing.CLOSED;
        }
        final long maxId = maxOfferedId;
        if (Long.MAX_VALUE != maxId && nextCorrelationId.get() > maxId)
        {
            return CommandRing.BACK_PRESSURED;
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
    public boolean hasFuture(final long correlationId)
    {
        return futures.containsKey(correlationId);
    }

    /** Any thread: as {@code UkehiNode.submit}. */
    public CompletableFuture<CommandResult> submit(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isClosed)
        {
            return CompletableFuture.failedFuture(NodeAccess.get().refusedCommandException(CommandRing.CLOSED));
        }
        final CompletableFuture<CommandResult> future = newFutures.create();
        final long correlationId = nextCorrelationId.getAndIncrement();
        long result = CommandRing.CLOSED;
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
            future.completeExceptionally(NodeAccess.get().refusedCommandException(result));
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
            return CommandRing.CLOSED;
        }
        if (length < 0)
        {
            throw new IllegalArgumentException("a command has 0 bytes or more: " + length);
        }
        if (length > maxCommandLength)
        {
            return CommandRing.TOO_LARGE;
        }
        if (0 != length)
        {
            // Nothing may throw between a claim and its end.
            buffer.boundsCheck(offset, length);
        }
        final int claim = ring.tryClaim(COMMAND_TYPE, CommandEntryDecoder.BLOCK_LENGTH + length);
        if (claim < 0)
        {
            return CommandRing.BACK_PRESSURED;
        }
        // Checked again after the claim. Either close() sees the claim and waits for it, or this thread sees that the
        // node is closed.
        if (isClosed)
        {
            ring.abort(claim);
            return CommandRing.CLOSED;
        }
        final MutableDirectBuffer target = ring.buffer();
        target.putLong(claim + SESSION_ID_OFFSET, sessionId, LITTLE_ENDIAN);
        target.putLong(claim + CORRELATION_ID_OFFSET, correlationId, LITTLE_ENDIAN);
        target.putBytes(claim + CommandEntryDecoder.BLOCK_LENGTH, buffer, offset, length);
        ring.commit(claim);
        return correlationId;
    }

    /** Duty-cycle thread: reads commands, up to a limit or until one has to wait. */
    public int poll(final Proposer to, final int limit)
    {
        proposer = to;
        isHeld = false;
        pollRoom = limit;
        run.clear();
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
    public void limitOffers(final int count)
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
    public void doTimeouts(final boolean isLeading, final long nowNs)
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
        readId = correlationId;
        final int maxCount = pollRoom--;
        if (handledCount > 0)
        {
            handledCount--;
            return ControlledMessageHandler.Action.CONTINUE;
        }
        if (isGivenUp(correlationId))
        {
            futures.remove(correlationId);
            run.clear();
            return ControlledMessageHandler.Action.CONTINUE;
        }
        if (0 == run.count())
        {
            gather(offset, length, maxCount);
        }
        isHeld = !propose();
        return isHeld ? ControlledMessageHandler.Action.ABORT : ControlledMessageHandler.Action.CONTINUE;
    }

    /** Makes a run of a command, and of those that are already behind it in the ring and may share its block. */
    private void gather(final int firstOffset, final int firstLength, final int maxCount)
    {
        final AtomicBuffer records = ring.buffer();
        final long firstId = readId;
        if (!MessagePacking.isShort(firstLength - HEAD_LENGTH))
        {
            run.ofBlock(records, firstOffset, firstLength, HEAD_LENGTH, 0);
            return;
        }
        run.begin(bodies, sessionId, firstId);
        int offset = firstOffset;
        int length = firstLength - HEAD_LENGTH;
        int at = 0;
        do
        {
            if (length > 0)
            {
                Memory.putWord(bodies.byteArray(), at + Block.roomOf(length) - Long.BYTES, 0);
                Memory.read(records, offset + HEAD_LENGTH, bodies.byteArray(), at, length);
            }
            run.add(at, length);
            at += Block.roomOf(length);
            offset += BitUtil.align(RecordDescriptor.HEADER_LENGTH + HEAD_LENGTH + length, RecordDescriptor.ALIGNMENT);
            length = run.isFull() || run.count() == maxCount ? -1 : lengthAt(offset, firstId + run.count());
        }
        while (length >= 0 && MessagePacking.isShort(length) && at + Block.roomOf(length) <= MAX_BODIES_LENGTH);
    }

    /** The length of the command with an id, if it is wanted and its payload is at an offset. Otherwise negative. */
    private int lengthAt(final int offset, final long correlationId)
    {
        final AtomicBuffer records = ring.buffer();
        final int record = offset - RecordDescriptor.HEADER_LENGTH;
        // A record has a positive length only when its writer has finished.
        final int length = record < ring.capacity() ? records.getIntVolatile(RecordDescriptor.lengthOffset(record)) : 0;
        return length > 0 && COMMAND_TYPE == records.getInt(RecordDescriptor.typeOffset(record)) &&
            correlationId == records.getLong(offset + CORRELATION_ID_OFFSET, LITTLE_ENDIAN) &&
            !isGivenUp(correlationId) ? length - RecordDescriptor.HEADER_LENGTH - HEAD_LENGTH : -1;
    }

    /** Returns false if the first command of the run has to wait. */
    private boolean propose()
    {
        try
        {
            final int count = proposer.propose(run);
            handledCount = Math.max(0, count - 1);
            run.next(count);
            return count > 0;
        }
        catch (final Throwable thrown)
        {
            // The commands leave the ring, and it is unknown what the proposer did before it threw.
            for (int place = 0; place < run.count(); place++)
            {
                handledCount = place;
                onEnded(run.sequence() + place, CommandOutcome.UNKNOWN);
            }
            throw thrown;
        }
    }

    /** A command may wait long for the first leader, or for room. The program may have ended its future meanwhile. */
    private boolean isGivenUp(final long correlationId)
    {
        final CompletableFuture<CommandResult> future = futures.isEmpty() ? null : futures.get(correlationId);
        return null != future && future.isDone();
    }

    /** Duty-cycle thread: a command ended without being committed. */
    public void onEnded(final long correlationId, final CommandOutcome outcome)
    {
        onEnded(correlationId, outcome, 0, 0, NOTHING, 0, 0);
    }

    /** Duty-cycle thread: the command of an entry has failed. */
    public void onFailed(final long correlationId, final long index)
    {
        onEnded(correlationId, CommandOutcome.FAILED, index, 0, NOTHING, 0, 0);
    }

    /** Duty-cycle thread: a command ended. */
    public void onEnded(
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
    public void refuse()
    {
        isClosed = true;
    }

    /**
     * Duty-cycle thread, last: accepts no more commands, and ends those in the ring and all open futures. Waits for
     * threads that are just writing a command. May be repeated after an error.
     */
    public void close()
    {
        refuse();
        final long end = ring.producerPosition();
        while (ring.consumerPosition() < end)
        {
            poll(this::onClosed, Integer.MAX_VALUE);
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
    public synchronized void free()
    {
        refuse();
        awaitWriters();
        DirectBuffers.free(ring.buffer());
    }

    private int onClosed(final PayloadRun rest)
    {
        // The command never left the ring, so it was not applied.
        onEnded(rest.sequence(), CommandOutcome.NOT_LEADER);
        return 1;
    }
}
