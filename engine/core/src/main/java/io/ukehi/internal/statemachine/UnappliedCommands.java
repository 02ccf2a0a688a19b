package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records which commands of the log were committed but not applied: a client sent them again to the next leader, an
 * earlier one was missing, or their session had ended. There are few of them. Subscribers of the log do not get them.
 * <p>
 * The list is complete from an index on, so nothing is known about the entries before that. If it is full, it forgets
 * the lowest indexes. Duty-cycle thread.
 */
public final class UnappliedCommands
{
    /** Most indexes that are kept. */
    public static final int LIMIT = 64 * 1024;

    private static final int INITIAL_CAPACITY = 64;

    /** Rising. */
    private long[] indexes = new long[INITIAL_CAPACITY];
    private int begin;
    private int end;
    private long completeFrom = 1;

    /** The state was replaced: nothing is known of entries before this one. */
    void reset(final long fromIndex)
    {
        begin = 0;
        end = 0;
        completeFrom = fromIndex;
    }

    /** A command was committed and not applied. */
    void add(final long index)
    {
        Invariant.check(begin == end || index > indexes[end - 1], "indexes rise", index);
        if (end - begin == LIMIT)
        {
            forgetBefore(indexes[begin] + 1);
        }
        if (end == indexes.length)
        {
            makeRoom();
        }
        indexes[end++] = index;
    }

    private void makeRoom()
    {
        final int size = end - begin;
        final long[] target = size > indexes.length / 2 ?
            new long[Math.min(2 * indexes.length, 2 * LIMIT)] : indexes;
        System.arraycopy(indexes, begin, target, 0, size);
        indexes = target;
        begin = 0;
        end = size;
    }

    /** Entries before this one are no longer in the log. */
    public void forgetBefore(final long index)
    {
        while (begin < end && indexes[begin] < index)
        {
            begin++;
        }
        completeFrom = Math.max(completeFrom, index);
    }

    /** First index from which on {@link #contains} tells the truth. */
    public long completeFrom()
    {
        return completeFrom;
    }

    /** Whether the command at this index was not applied. */
    public boolean contains(final long index)
    {
        return begin < end && index <= indexes[end - 1] && Arrays.binarySearch(indexes, begin, end, index) >= 0;
    }

    /**
     * Writes what is known of the entries up to an index: the first index of which that is complete, and the indexes
     * of commands that were not applied, as int64 each.
     */
    public byte[] encode(final long toIndex)
    {
        int count = 0;
        while (begin + count < end && indexes[begin + count] <= toIndex)
        {
            count++;
        }
        final byte[] bytes = new byte[(1 + count) * Long.BYTES];
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        buffer.putLong(0, completeFrom, LITTLE_ENDIAN);
        for (int i = 0; i < count; i++)
        {
            buffer.putLong((1 + i) * Long.BYTES, indexes[begin + i], LITTLE_ENDIAN);
        }
        return bytes;
    }

    /**
     * Reads what was known of the entries up to an index, after a state that contains them was restored.
     *
     * @param buffer from {@link #encode}; null if nothing is known.
     */
    public void decode(final DirectBuffer buffer, final long toIndex)
    {
        Invariant.check(begin == end && completeFrom == toIndex + 1, "the state was just restored", toIndex);
        if (null != buffer && buffer.capacity() >= Long.BYTES)
        {
            for (int at = Long.BYTES; at + Long.BYTES <= buffer.capacity(); at += Long.BYTES)
            {
                add(buffer.getLong(at, LITTLE_ENDIAN));
            }
            if (size() > 0)
            {
                CoverageMark.UNAPPLIED_KNOWN_AGAIN.hit();
            }
            completeFrom = Math.min(toIndex + 1, buffer.getLong(0, LITTLE_ENDIAN));
        }
    }

    /** Number of indexes. */
    public int size()
    {
        return end - begin;
    }
}
