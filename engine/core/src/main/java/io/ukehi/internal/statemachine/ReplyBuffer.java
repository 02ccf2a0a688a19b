package io.ukehi.internal.statemachine;

import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.statemachine.Reply;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The reply buffer of an applier: direct memory of the full length from the start. So no reply waits for an allocation,
 * and a reply that is too long fails on every replica, not only on one that is short of memory.
 */
final class ReplyBuffer implements Reply
{
    final UnsafeBuffer content;
    private int requested;
    private int length;

    ReplyBuffer(final int maxLength)
    {
        if (maxLength < 0)
        {
            throw new IllegalArgumentException("maxReplyLength must not be negative: " + maxLength);
        }
        content = DirectBuffers.allocate(maxLength);
    }

    void clear()
    {
        requested = 0;
        length = 0;
    }

    @Override
    public MutableDirectBuffer buffer(final int capacity)
    {
        if (capacity < 0 || capacity > content.capacity())
        {
            throw new IllegalArgumentException(
                "a reply of " + capacity + " bytes is not within 0.." + content.capacity() +
                ": set ukehi.max.reply.length high enough, and alike on all members");
        }
        requested = Math.max(requested, capacity);
        return content;
    }

    @Override
    public void length(final int newLength)
    {
        if (newLength < 0 || newLength > requested)
        {
            throw new IllegalArgumentException("Reply.length(" + newLength + ") is not within the " + requested +
                " bytes of its buffer: call Reply.buffer with the length first, or use Reply.put");
        }
        length = newLength;
    }

    @Override
    public int length()
    {
        return length;
    }
}
