package io.ukehi.internal.records;

import io.ukehi.internal.bounded.Memory;

/**
 * Reads and writes a varint of up to eight bytes as one little-endian word. A loop over its bytes would have a branch
 * that the CPU mispredicts whenever the length changes.
 */
final class Varints
{
    private Varints()
    {
    }

    /** The length of the varint with which a word begins; 9 if it does not end within the word. */
    static int lengthOf(final long word)
    {
        return 1 + (Long.numberOfTrailingZeros(~word & Memory.HIGH_BITS) >>> 3);
    }

    /** Joins the low seven bits of the first bytes of a word. */
    static long valueOf(final long word, final int length)
    {
        long bits = word & -1L >>> -length * Byte.SIZE;
        bits = bits & 0x007F_007F_007F_007FL | (bits & 0x7F00_7F00_7F00_7F00L) >>> 1;
        bits = bits & 0x0000_3FFF_0000_3FFFL | (bits & 0x3FFF_0000_3FFF_0000L) >>> 2;
        return bits & 0x0FFF_FFFFL | (bits & 0x0FFF_FFFF_0000_0000L) >>> 4;
    }

    /** All bits of a well-formed varint in an array. A ninth byte goes on only if the highest bit is set. */
    static long wholeValueAt(final byte[] bytes, final int index)
    {
        final long word = Memory.getWord(bytes, index);
        final int length = lengthOf(word);
        return length <= Long.BYTES ?
            valueOf(word, length) : valueOf(word, Long.BYTES) | (long)bytes[index + Long.BYTES] << 56;
    }

    /** The length of the varint of an unsigned number, from 1 to 10. */
    static int lengthFor(final long value)
    {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** The varint of a number whose length is at most eight. */
    private static long wordFor(final long value, final int length)
    {
        long word = value & 0x0FFF_FFFFL | (value & 0x00FF_FFFF_F000_0000L) << 4;
        word = word & 0x0000_3FFF_0000_3FFFL | (word & 0x0FFF_C000_0FFF_C000L) << 2;
        word = word & 0x007F_007F_007F_007FL | (word & 0x3F80_3F80_3F80_3F80L) << 1;
        return word | Memory.HIGH_BITS >>> Byte.SIZE >>> -length * Byte.SIZE;
    }

    /** Undoes the zigzag encoding, which keeps small negative numbers short. */
    static long signed(final long zigzag)
    {
        return zigzag >>> 1 ^ -(zigzag & 1);
    }

    static long zigzag(final long number)
    {
        return number << 1 ^ number >> Long.SIZE - 1;
    }

    /** Writes an unsigned number, and returns its end. It may overwrite up to seven bytes after that. */
    static int put(final byte[] bytes, final int index, final long value)
    {
        final int length = lengthFor(value);
        if (length <= Long.BYTES)
        {
            Memory.putWord(bytes, index, wordFor(value, length));
        }
        else
        {
            putExactly(bytes, index, value);
        }
        return index + length;
    }

    /** Writes an unsigned number, and leaves the bytes after it alone. */
    static void putExactly(final byte[] bytes, final int firstIndex, final long value)
    {
        int index = firstIndex;
        long rest = value;
        while (0 != (rest & ~0x7FL))
        {
            bytes[index++] = (byte)(rest | 0x80);
            rest >>>= 7;
        }
        bytes[index] = (byte)rest;
    }
}
