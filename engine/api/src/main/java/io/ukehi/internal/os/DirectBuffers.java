package io.ukehi.internal.os;

import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Long buffers in direct memory that their owner frees. The garbage collector frees such memory only when the heap
 * gives it a reason to run, so a program that launches many nodes would reach the JVM's limit first.
 */
public final class DirectBuffers
{
    private DirectBuffers()
    {
    }

    /** A buffer of zeros. It begins at a multiple of eight bytes, as all memory from the C library does. */
    public static UnsafeBuffer allocate(final int length)
    {
        return new UnsafeBuffer(ByteBuffer.allocateDirect(length));
    }

    /** Frees a buffer that no other thread uses. It is empty afterwards, so it reaches no freed memory. Idempotent. */
    public static void free(final DirectBuffer buffer)
    {
        final ByteBuffer memory = buffer.byteBuffer();
        buffer.wrap(0, 0);
        BufferUtil.free(memory);
    }

    /** A copy of a range of any buffer. It checks the range first, so that a wrong length allocates nothing. */
    public static byte[] copyOf(final DirectBuffer buffer, final int offset, final int length)
    {
        buffer.boundsCheck(offset, length);
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }
}
