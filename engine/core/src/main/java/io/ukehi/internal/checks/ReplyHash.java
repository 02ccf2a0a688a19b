package io.ukehi.internal.checks;

import io.ukehi.internal.bounded.RecordRing;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.protocol.Block;

/**
 * The hash of a series of replies: the CRC32C of their padded bytes in its high half, and an odd hash of their lengths
 * in its low half. The log records it, so it must never change, nor depend on how many replies are added at once.
 */
final class ReplyHash
{
    /** The value of a series whose beginning this member has not seen. Further replies do not change it. */
    static final long UNKNOWN = 0;
    static final long EMPTY = 1;

    private static final int LENGTH_FACTOR = 33;

    private final Crc32c bytes = new Crc32c();
    private int lengths;

    long value()
    {
        return (long)bytes.value() << Integer.SIZE | Integer.toUnsignedLong(lengths);
    }

    /** Goes on with the series that has had this {@link #value()}. */
    void set(final long value)
    {
        bytes.resume((int)(value >>> Integer.SIZE));
        lengths = (int)value;
    }

    /** Adds so many records of a ring, from a sequence on. */
    void add(final RecordRing ring, final long first, final int count)
    {
        if (UNKNOWN == lengths)
        {
            return;
        }
        final long end = first + count;
        for (long from = first, to; from < end; from = to)
        {
            to = Math.min(end, ring.endOfPiece(from));
            final int offset = ring.offset(from);
            bytes.update(ring.buffer(), offset, ring.offset(to - 1) + Block.roomOf(ring.length(to - 1)) - offset);
        }
        int hash = lengths;
        for (long sequence = first; sequence < end; sequence++)
        {
            hash = LENGTH_FACTOR * hash + 2 * ring.length(sequence);
        }
        lengths = hash;
    }
}
