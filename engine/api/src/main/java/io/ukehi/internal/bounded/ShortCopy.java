package io.ukehi.internal.bounded;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Copies bytes that are usually few. For a key or a number, the JVM's routine costs several times the copy itself. */
public final class ShortCopy
{
    private ShortCopy()
    {
    }

    /** As {@link MutableDirectBuffer#putBytes(int, DirectBuffer, int, int)}. The two ranges must not overlap. */
    public static void copy(
        final DirectBuffer source, final int from, final MutableDirectBuffer target, final int to, final int length)
    {
        // The beginning is read first, because the CPU can fetch it while it still waits for the length. The end is
        // written first, so that a target without room stays as it is.
        if (length >= Long.BYTES && length <= 2 * Long.BYTES)
        {
            final long beginning = source.getLong(from);
            if (length > Long.BYTES)
            {
                target.putLong(to + length - Long.BYTES, source.getLong(from + length - Long.BYTES));
            }
            target.putLong(to, beginning);
        }
        else if (length >= Integer.BYTES && length < Long.BYTES)
        {
            final int beginning = source.getInt(from);
            target.putInt(to + length - Integer.BYTES, source.getInt(from + length - Integer.BYTES));
            target.putInt(to, beginning);
        }
        else
        {
            target.putBytes(to, source, from, length);
        }
    }
}
