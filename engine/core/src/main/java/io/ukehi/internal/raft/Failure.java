package io.ukehi.internal.raft;

import io.ukehi.internal.protocol.EntryType;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The calls of the state machine that have failed in one entry, and so have changed nothing: the payload of a
 * {@link EntryType#FAILURE}. An entry may cause many calls, because sessions expire at any entry and timers share one.
 * The calls that may change the state are numbered from 0 in each entry.
 * <pre>
 *   0             8                12
 *  +-------------+----------------+----------------------------------------------------+
 *  | index int64 | all from int32 | a bit for each call, lowest first, up to 240 bytes |     little-endian
 *  +-------------+----------------+----------------------------------------------------+
 * </pre>
 *
 * @param index   of the entry.
 * @param calls   those of the first 1,920 calls that have failed. Not to be changed.
 * @param allFrom the first later call that has failed. All calls after it fail too, so that the payload fits into
 *                every log. {@link Integer#MAX_VALUE} if there is none.
 */
public record Failure(long index, BitSet calls, int allFrom)
{
    private static final int CALLS_OFFSET = Long.BYTES + Integer.BYTES;
    private static final int MAX_CALLS_LENGTH = 240;

    /** Longest encoding in bytes. */
    public static final int MAX_LENGTH = CALLS_OFFSET + MAX_CALLS_LENGTH;

    /** An entry in which no call has failed yet. */
    public static Failure in(final long index)
    {
        return new Failure(index, new BitSet(), Integer.MAX_VALUE);
    }

    /** A copy in which another call has failed. */
    public Failure plus(final int call)
    {
        if (call >= MAX_CALLS_LENGTH * Byte.SIZE)
        {
            return new Failure(index, calls, Math.min(allFrom, call));
        }
        final BitSet more = (BitSet)calls.clone();
        more.set(call);
        return new Failure(index, more, allFrom);
    }

    public boolean contains(final long entryIndex, final int call)
    {
        return index == entryIndex && (call >= allFrom || calls.get(call));
    }

    /** Returns the length. */
    public int encode(final MutableDirectBuffer buffer, final int offset)
    {
        final byte[] bits = calls.toByteArray();
        buffer.putLong(offset, index, LITTLE_ENDIAN);
        buffer.putInt(offset + Long.BYTES, allFrom, LITTLE_ENDIAN);
        buffer.putBytes(offset + CALLS_OFFSET, bits);
        return CALLS_OFFSET + bits.length;
    }

    /** Returns null if no failure has this length. */
    public static Failure decode(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < CALLS_OFFSET || length > MAX_LENGTH)
        {
            return null;
        }
        final byte[] bits = new byte[length - CALLS_OFFSET];
        buffer.getBytes(offset + CALLS_OFFSET, bits);
        return new Failure(buffer.getLong(offset, LITTLE_ENDIAN), BitSet.valueOf(bits),
            buffer.getInt(offset + Long.BYTES, LITTLE_ENDIAN));
    }

    /** Written out, because the JVM links a record's own method at its first call, which stalls the duty cycle. */
    @Override
    public boolean equals(final Object other)
    {
        return other instanceof final Failure that &&
            index == that.index && allFrom == that.allFrom && calls.equals(that.calls);
    }

    @Override
    public int hashCode()
    {
        return Long.hashCode(index);
    }
}
