package io.ukehi.table;

import io.ukehi.internal.table.TreeRecord;
import org.agrona.DirectBuffer;

/** One end of a range of keys. */
final class KeyBound
{
    /** 1 for the lower end, and -1 for the upper end. */
    private final int inward;
    final CopiedBytes key = new CopiedBytes();
    boolean isSet;
    boolean isExclusive;

    KeyBound(final boolean isLower)
    {
        this.inward = isLower ? 1 : -1;
    }

    /** Whether a key is on the side of this end on which the range lies. */
    boolean admits(final DirectBuffer other, final int offset, final int length)
    {
        if (!isSet)
        {
            return true;
        }
        final int order = inward * TreeRecord.compare(other, offset, length, key.buffer, 0, key.length());
        return order > 0 || 0 == order && !isExclusive;
    }

    /** Moves this end to a key, unless that would widen the range. */
    void narrow(final DirectBuffer other, final int offset, final int length, final boolean isExcluded)
    {
        if (admits(other, offset, length))
        {
            key.set(other, offset, length);
            isSet = true;
            isExclusive = isExcluded;
        }
    }
}
