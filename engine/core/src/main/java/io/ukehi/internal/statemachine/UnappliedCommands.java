package io.ukehi.internal.statemachine;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Records which commands of the log were committed but not applied: a client sent them again to the next leader, an
 * earlier one was missing, their session had ended, or their request key or number was used. Subscribers of the log do
 * not get them.
 * <p>
 * Customers may repeat many keys, so the record has a bit for each entry, in groups of 64 entries, and leaves out the
 * groups without any. It is complete from an index on, so nothing is known about the entries before that. If it is
 * full, it forgets the lowest indexes. Duty-cycle thread.
 */
public final class UnappliedCommands
{
    /** Most groups that are kept. They cover at least the last 8 million entries. */
    public static final int LIMIT = 128 * 1024;

    /** A note with more indexes than this has groups instead. */
    private static final int MAX_PLAIN_COUNT = 64 * 1024;
    private static final int GROUP_SHIFT = 6;
    private static final int INITIAL_CAPACITY = 64;

    /** The numbers of the groups, rising, and the bits of each. */
    private long[] groups = new long[INITIAL_CAPACITY];
    private long[] bits = new long[INITIAL_CAPACITY];
    private int begin;
    private int end;
    private long lastIndex;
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
        Invariant.check(begin == end || index > lastIndex, "indexes rise", index);
        lastIndex = index;
        if (begin == end || groups[end - 1] != index >>> GROUP_SHIFT)
        {
            if (end - begin == LIMIT)
            {
                forgetBefore(groups[begin] + 1 << GROUP_SHIFT);
            }
            if (end == groups.length)
            {
                makeRoom();
            }
            groups[end] = index >>> GROUP_SHIFT;
            bits[end++] = 0;
        }
        bits[end - 1] |= 1L << index;
    }

    private void makeRoom()
    {
        final int size = end - begin;
        final int capacity = size > groups.length / 2 ? Math.min(2 * groups.length, LIMIT + LIMIT / 4) : groups.length;
        groups = movedToFront(groups, capacity);
        bits = movedToFront(bits, capacity);
        begin = 0;
        end = size;
    }

    private long[] movedToFront(final long[] values, final int capacity)
    {
        final long[] target = capacity == values.length ? values : new long[capacity];
        System.arraycopy(values, begin, target, 0, end - begin);
        return target;
    }

    /** Entries before this one are no longer in the log. */
    public void forgetBefore(final long index)
    {
        while (begin < end && groups[begin] < index >>> GROUP_SHIFT)
        {
            begin++;
        }
        if (begin < end && groups[begin] == index >>> GROUP_SHIFT)
        {
            bits[begin] &= -1L << index;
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
        final int at = index > lastIndex ? -1 : Arrays.binarySearch(groups, begin, end, index >>> GROUP_SHIFT);
        return at >= 0 && 0 != (bits[at] & 1L << index);
    }

    /**
     * Writes what is known of the entries up to an index, as int64 each: the first index of which that is complete, and
     * the indexes of commands that were not applied. If there are many, it writes the complement of each group's number
     * and its bits instead of the indexes.
     */
    public byte[] encode(final long toIndex)
    {
        final boolean isPlain = size() <= MAX_PLAIN_COUNT;
        final ByteBuffer bytes =
            ByteBuffer.allocate(Long.BYTES * (1 + (isPlain ? size() : 2 * (end - begin)))).order(LITTLE_ENDIAN);
        bytes.putLong(completeFrom);
        for (int at = begin; at < end && groups[at] <= toIndex >>> GROUP_SHIFT; at++)
        {
            long wanted = groups[at] == toIndex >>> GROUP_SHIFT ? bits[at] & -1L >>> ~toIndex : bits[at];
            if (!isPlain)
            {
                bytes.putLong(~groups[at]).putLong(wanted);
            }
            for (; isPlain && 0 != wanted; wanted &= wanted - 1)
            {
                bytes.putLong(firstIndexOf(groups[at], wanted));
            }
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static long firstIndexOf(final long group, final long groupBits)
    {
        return (group << GROUP_SHIFT) + Long.numberOfTrailingZeros(groupBits);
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
                final long value = buffer.getLong(at, LITTLE_ENDIAN);
                if (value >= 0)
                {
                    add(value);
                    continue;
                }
                at += Long.BYTES;
                for (long left = buffer.getLong(at, LITTLE_ENDIAN); 0 != left; left &= left - 1)
                {
                    add(firstIndexOf(~value, left));
                }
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
        int size = 0;
        for (int at = begin; at < end; at++)
        {
            size += Long.bitCount(bits[at]);
        }
        return size;
    }
}
