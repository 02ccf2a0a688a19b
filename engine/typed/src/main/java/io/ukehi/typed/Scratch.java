package io.ukehi.typed;

import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A buffer that a codec always gets filled with zeros. A codec for SBE skips padding and unset fields, and what an
 * earlier query has left there would differ between members.
 */
final class Scratch
{
    final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    private int usedLength;

    /** Clears the bytes. All of them count as used until {@link #used} is called, because a codec may throw. */
    MutableDirectBuffer cleared()
    {
        if (usedLength <= Long.BYTES)
        {
            bytes.putLong(0, 0);
        }
        else
        {
            bytes.setMemory(0, Math.min(usedLength, bytes.capacity()), (byte)0);
        }
        usedLength = Integer.MAX_VALUE;
        return bytes;
    }

    /** Notes how many bytes were written, which is none if the length is negative. Returns the length. */
    int used(final int length)
    {
        usedLength = Math.max(0, length);
        return length;
    }
}
