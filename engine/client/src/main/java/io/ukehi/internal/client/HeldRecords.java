package io.ukehi.internal.client;

import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A queue of bytes in which records wait side by side. Its user bounds their number, and knows their lengths. Allocates
 * only when more waits than ever before. Owned by the thread that uses the client.
 */
public final class HeldRecords
{
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(0);
    private int head;
    private int tail;

    /** Makes room at the end, which may move the other records. Returns its offset. */
    public int add(final int length)
    {
        if (head >= length())
        {
            System.arraycopy(buffer.byteArray(), head, buffer.byteArray(), 0, length());
            tail -= head;
            head = 0;
        }
        buffer.checkLimit(tail + length);
        tail += length;
        return tail - length;
    }

    /** Removes the bytes before an offset. They stay readable until the next {@link #add}. */
    public void removeBefore(final int offset)
    {
        head = offset;
    }

    public void clear()
    {
        head = tail;
    }

    public MutableDirectBuffer buffer()
    {
        return buffer;
    }

    /** The offset of the first record. */
    public int head()
    {
        return head;
    }

    public int length()
    {
        return tail - head;
    }
}
