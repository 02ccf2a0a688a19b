package io.ukehi.table;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.observe.CommandParts;

/**
 * Splits a command whose format Ukehi does not know. Flyweights have their fields at fixed offsets, so each run of 8, 4
 * or 1 bytes near the beginning is a part. A number counts in both byte orders, because an ordered key is big-endian.
 */
final class ByteParts implements CommandParts
{
    /** The place of a part is its offset times the number of these lengths, plus its index here. */
    private static final int[] LENGTHS = {Long.BYTES, -Long.BYTES, Integer.BYTES, -Integer.BYTES, Byte.BYTES};

    @Override
    public int split(final byte[] command, final int length, final int[] wanted, final int[] places)
    {
        int count = 0;
        for (int i = 0; i < MAX_PARTS && (null == wanted || wanted[i] >= 0); i++)
        {
            final int place = null == wanted ? i : wanted[i];
            if (place / LENGTHS.length + Math.abs(LENGTHS[place % LENGTHS.length]) <= length)
            {
                places[count++] = place;
            }
        }
        return count;
    }

    @Override
    public int putIntoKey(final byte[] command, final int part, final int place, final byte[] key, final int index)
    {
        if (index > key.length - 2 * Long.BYTES)
        {
            return -1;
        }
        // A negative length stands for the other byte order.
        final int length = LENGTHS[place % LENGTHS.length];
        final long word = Memory.getWord(command, place / LENGTHS.length);
        Memory.putWord(key, index, length > 0 ? word : Long.reverseBytes(word << length * Byte.SIZE));
        return index + Math.abs(length);
    }
}
