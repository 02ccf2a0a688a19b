package io.ukehi.internal.records;

import io.ukehi.internal.bounded.Memory;

/**
 * Moves text of ASCII between strings and arrays, without a step for each character. Each array has a word to spare
 * after the text.
 * <p>
 * The deprecated methods of {@link String} take each byte for a character, which is right for ASCII. They are the only
 * ones that just copy.
 */
@SuppressWarnings("deprecation")
final class Ascii
{
    private static final long LOW_BITS = Memory.HIGH_BITS >>> 7;

    private Ascii()
    {
    }

    static String toString(final byte[] bytes, final int index, final int length)
    {
        return new String(bytes, 0, index, length);
    }

    /** Writes a part of a string as one byte for each character. Returns false if a character does not fit. */
    static boolean narrow(final String text, final int from, final int to, final byte[] target, final int index)
    {
        // The JIT drops this loop for a string that the JVM keeps as bytes.
        for (int i = from; i < to; i++)
        {
            if (text.charAt(i) > 0xFF)
            {
                return false;
            }
        }
        text.getBytes(from, to, target, index);
        return true;
    }

    static boolean isAscii(final byte[] bytes, final int index, final int length)
    {
        return areWithin(0, bytes, index, length);
    }

    static boolean isAsciiWithoutZero(final byte[] bytes, final int index, final int length)
    {
        return areWithin(LOW_BITS, bytes, index, length);
    }

    /** Whether no byte is above 127, or below the one that a word repeats. */
    private static boolean areWithin(final long least, final byte[] bytes, final int index, final int length)
    {
        final int whole = length & -Long.BYTES;
        final long last = Memory.getWord(bytes, index + whole);
        long allBits = (last | last - least) & ~(-1L << length * Byte.SIZE);
        for (int at = 0; at != whole; at += Long.BYTES)
        {
            final long word = Memory.getWord(bytes, index + at);
            allBits |= word | word - least;
        }
        return 0 == (allBits & Memory.HIGH_BITS);
    }
}
