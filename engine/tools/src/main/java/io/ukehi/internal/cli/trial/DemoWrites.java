package io.ukehi.internal.cli.trial;

import java.util.BitSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * How the writes of a {@link DemoLoad} ended, by their numbers. Key and value follow from the number. Keys come again
 * after some time, so that the members' memory suffices for any number of writes.
 */
public final class DemoWrites
{
    /** A member of the demo stores at least so much. */
    private static final int STORE_LENGTH = 128 * 1024 * 1024;
    /** What the store needs for a key besides the value; a little more than that. */
    private static final int OVERHEAD = 100;

    /** Values that are not what was written under their key. */
    public long wrongCount;
    /** Values under keys to which no write was acknowledged or unknown. */
    public long ghostCount;
    /** Unknown writes that are there. */
    public long foundUnknownCount;

    /** The number of keys. At most this many writes may be in flight, so that no two of them have the same key. */
    final int keyCount;
    private final UnsafeBuffer expected;
    private final BitSet acknowledged = new BitSet();
    private final BitSet unknown = new BitSet();
    private final BitSet found = new BitSet();
    private long lostCount;

    DemoWrites(final int valueLength)
    {
        this(valueLength, STORE_LENGTH / (valueLength + OVERHEAD));
    }

    DemoWrites(final int valueLength, final int keyCount)
    {
        this.keyCount = keyCount;
        expected = new UnsafeBuffer(new byte[valueLength]);
    }

    void onAcknowledged(final long number)
    {
        acknowledged.set((int)number);
    }

    void onUnknown(final long number)
    {
        unknown.set((int)number);
    }

    public int acknowledgedCount()
    {
        return acknowledged.cardinality();
    }

    public int unknownCount()
    {
        return unknown.cardinality();
    }

    /** The store holds a value. It must be that of the last acknowledged write, or of a later one that is unknown. */
    void onFound(final byte[] key, final byte[] value)
    {
        final int keyNumber = (int)DemoLoad.numberOf(key);
        found.set(keyNumber);
        final UnsafeBuffer present = new UnsafeBuffer(value);
        boolean isWritten = false;
        boolean isOverwritten = false;
        for (int number = lastOf(keyNumber); number >= 0; number -= keyCount)
        {
            if (acknowledged.get(number) || unknown.get(number))
            {
                DemoLoad.putValue(expected, number, expected.capacity());
                if (expected.equals(present))
                {
                    lostCount += isOverwritten ? 1 : 0;
                    foundUnknownCount += unknown.get(number) ? 1 : 0;
                    return;
                }
                isWritten = true;
                isOverwritten |= acknowledged.get(number);
            }
        }
        wrongCount += isWritten ? 1 : 0;
        ghostCount += isWritten ? 0 : 1;
    }

    /** Highest number with this key that ended. */
    private int lastOf(final int keyNumber)
    {
        final int end = Math.max(acknowledged.length(), unknown.length());
        return keyNumber + (end - 1 - keyNumber) / keyCount * keyCount;
    }

    /** After all that the store holds was found: keys whose last acknowledged write is not there. */
    public long lostCount()
    {
        final BitSet written = new BitSet();
        acknowledged.stream().forEach(number -> written.set(number % keyCount));
        written.andNot(found);
        return lostCount + written.cardinality();
    }
}
