package io.ukehi.table;

import io.ukehi.internal.bounded.Memory;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A copy of a key or a value on the heap. Allocates only for a longer one than ever before. */
final class CopiedBytes
{
    private byte[] bytes = new byte[64];
    /** Its capacity is the length of the copy. */
    final UnsafeBuffer buffer = new UnsafeBuffer(bytes, 0, 0);

    void set(final DirectBuffer source, final int offset, final int length)
    {
        resize(length);
        Memory.read(source, offset, bytes, 0, length);
    }

    /** Sets the length. The content stays unless the copy is longer than ever before. */
    void resize(final int length)
    {
        if (length > bytes.length)
        {
            bytes = new byte[BitUtil.findNextPositivePowerOfTwo(length)];
        }
        buffer.wrap(bytes, 0, length);
    }

    int length()
    {
        return buffer.capacity();
    }
}
