package io.ukehi.internal.mirror;

import io.ukehi.statemachine.Reply;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** A reply without limits and checks, for a state machine that runs outside of a member. */
public final class PlainReply implements Reply
{
    private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    private int lentLength;
    private int length;

    /** Empties it for the next call, and returns it. */
    public PlainReply clear()
    {
        bytes.setMemory(0, lentLength, (byte)0);
        lentLength = 0;
        length = 0;
        return this;
    }

    @Override
    public MutableDirectBuffer buffer(final int capacity)
    {
        bytes.checkLimit(capacity);
        lentLength = Math.max(lentLength, capacity);
        return bytes;
    }

    @Override
    public void length(final int newLength)
    {
        length = newLength;
    }

    @Override
    public int length()
    {
        return length;
    }
}
