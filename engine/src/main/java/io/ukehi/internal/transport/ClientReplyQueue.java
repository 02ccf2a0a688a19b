package io.ukehi.internal.transport;

import io.ukehi.internal.Invariant;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Messages that a client has not read yet, in order. Each new reply is added to the last message while there is room.
 * <p>
 * The memory begins small and doubles, up to a limit, when a client reads too slowly. So an idle client needs very
 * little. All queues of a node share a {@link Budget} for that.
 * <p>
 * A record is a length and the message. It begins at a multiple of eight and is in one piece, so that it can be sent
 * from here. If the end of the buffer is too short for a record, the queue continues at the beginning and remembers
 * where the old part ends:
 * <pre>
 *   not wrapped              wrapped
 *   |    [head..tail)    |   |[0..tail)     [head..end)   |
 * </pre>
 * An empty queue has room for any record up to its limit, if the budget has. Belongs to the duty-cycle thread.
 */
final class ClientReplyQueue
{
    /** Bytes of heap by which queues may grow. Above half of it a queue shrinks as soon as it is empty. */
    static final class Budget
    {
        private final long limit;
        private long used;

        Budget(final long limit)
        {
            this.limit = limit;
        }
    }

    /** There is no room, or no message that may grow. */
    static final int NONE = -1;

    private static final int ALIGNMENT = Long.BYTES;
    private static final int LENGTH_FIELD = Long.BYTES;
    private static final int INITIAL_CAPACITY = 16 * 1024;

    private final UnsafeBuffer buffer;
    private final byte[] initial;
    private final Budget budget;
    private final int maxCapacity;
    private int capacity;
    private int head;
    private int tail;
    private int end;
    private boolean isWrapped;
    /** Offset of the record that may still grow. */
    private int open = NONE;
    /** Its length, which the record gets when it no longer grows. */
    private int openLength;

    /** @param maxCapacity in bytes, a multiple of eight. */
    ClientReplyQueue(final int maxCapacity, final Budget budget)
    {
        this(Math.min(INITIAL_CAPACITY, maxCapacity), maxCapacity, budget);
    }

    ClientReplyQueue(final int initialCapacity, final int maxCapacity, final Budget budget)
    {
        Invariant.check(maxCapacity > 0 && BitUtil.isAligned(maxCapacity, ALIGNMENT), "a queue's limit", maxCapacity);
        Invariant.check(initialCapacity > 0 && BitUtil.isAligned(initialCapacity, ALIGNMENT) &&
            initialCapacity <= maxCapacity, "a queue begins within its limit", initialCapacity, maxCapacity);
        this.maxCapacity = maxCapacity;
        this.capacity = initialCapacity;
        this.budget = budget;
        this.initial = new byte[initialCapacity];
        this.buffer = new UnsafeBuffer(initial);
    }

    /** Bytes that a message takes. */
    static int recordLength(final int messageLength)
    {
        return LENGTH_FIELD + BitUtil.align(messageLength, ALIGNMENT);
    }

    boolean isEmpty()
    {
        return !isWrapped && head == tail;
    }

    void clear()
    {
        head = 0;
        tail = 0;
        isWrapped = false;
        open = NONE;
        if (budget.used > budget.limit / 2)
        {
            budget.used -= capacity - initial.length;
            capacity = initial.length;
            buffer.wrap(initial);
        }
    }

    /**
     * Appends a message in two parts, to which no reply will be added. Returns false and changes nothing if there is no
     * room.
     */
    boolean offer(
        final DirectBuffer first,
        final int firstLength,
        final DirectBuffer second,
        final int secondOffset,
        final int secondLength)
    {
        Invariant.check(NONE == open, "a message that grows is closed before another follows", open);
        final int at = claim(firstLength + secondLength, false);
        if (NONE == at)
        {
            return false;
        }
        buffer.putBytes(at, first, 0, firstLength);
        buffer.putBytes(at + firstLength, second, secondOffset, secondLength);
        return true;
    }

    /** Reserves room for a message. Returns its offset, or {@link #NONE}. */
    private int claim(final int length, final boolean mayOverdraw)
    {
        final int required = recordLength(length);
        if (!isWrapped && required > capacity - tail && required <= head)
        {
            end = tail;
            tail = 0;
            isWrapped = true;
        }
        if (required > room() && !grow(required, mayOverdraw))
        {
            return NONE;
        }
        buffer.putInt(tail, length);
        final int at = tail + LENGTH_FIELD;
        tail += required;
        return at;
    }

    /** Free bytes after the newest record, up to the oldest one or the end. */
    private int room()
    {
        return (isWrapped ? head : capacity) - tail;
    }

    /**
     * Enlarges the buffer for more bytes after the newest record. Returns false and changes nothing if the limit
     * forbids it.
     */
    private boolean grow(final int required, final boolean mayOverdraw)
    {
        final int oldLength = (isWrapped ? end : tail) - head;
        final int length = oldLength + (isWrapped ? tail : 0);
        final int growth = (int)Math.min(maxCapacity, Math.max(2L * capacity, length + required)) - capacity;
        if (0 == growth || required > maxCapacity - length || !mayOverdraw && growth > budget.limit - budget.used)
        {
            return false;
        }
        budget.used += growth;
        capacity += growth;
        final byte[] larger = new byte[capacity];
        buffer.getBytes(head, larger, 0, oldLength);
        if (isWrapped)
        {
            buffer.getBytes(0, larger, oldLength, tail);
        }
        if (NONE != open)
        {
            // It is the newest record, and has moved with the others after the old part.
            open += isWrapped ? oldLength : -head;
        }
        buffer.wrap(larger);
        head = 0;
        tail = length;
        isWrapped = false;
        return true;
    }

    /** Begins a message that may grow. Returns its offset, or {@link #NONE} if there is no room. */
    int begin(final int length)
    {
        Invariant.check(NONE == open, "one message grows at a time", open);
        final int at = claim(length, isEmpty());
        open = NONE == at ? NONE : at - LENGTH_FIELD;
        openLength = length;
        return at;
    }

    /**
     * Extends the last message. Returns the offset of the new part, or {@link #NONE} if no message may grow, if it
     * would be too long, or if there is no room. Lengths are multiples of eight.
     */
    int extend(final int length, final int maxMessageLength)
    {
        if (NONE == open)
        {
            return NONE;
        }
        final int messageLength = openLength + length;
        if (messageLength > maxMessageLength || length > room() && !grow(length, false))
        {
            return NONE;
        }
        openLength = messageLength;
        final int at = tail;
        tail += length;
        return at;
    }

    /**
     * An empty queue may begin a message beyond the budget, so that slow clients do not harm one that reads. The caller
     * then sends it at once, or clears the queue.
     */
    boolean isOverdrawn()
    {
        return budget.used > budget.limit;
    }

    boolean isOpen()
    {
        return NONE != open;
    }

    /** Offset of the message that may grow. */
    int openOffset()
    {
        return open + LENGTH_FIELD;
    }

    int openLength()
    {
        return openLength;
    }

    /** Completes the message that may grow. */
    void closeOpen()
    {
        buffer.putInt(open, openLength);
        open = NONE;
    }

    UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Offset of the oldest message. The queue must not be empty. */
    int headOffset()
    {
        return head + LENGTH_FIELD;
    }

    int headLength()
    {
        return buffer.getInt(head);
    }

    void removeHead()
    {
        Invariant.check(!isEmpty() && open != head, "only what is there, and whole, can be taken");
        head += recordLength(buffer.getInt(head));
        if (isWrapped && head == end)
        {
            head = 0;
            isWrapped = false;
        }
        if (!isWrapped && head == tail)
        {
            clear();
        }
    }
}
