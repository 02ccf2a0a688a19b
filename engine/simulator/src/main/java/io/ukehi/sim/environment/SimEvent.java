package io.ukehi.sim.environment;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Something that will happen. Reused by its {@link EventQueue}. */
public final class SimEvent
{
    /** What happens. */
    public enum Kind
    {
        DELIVER, CYCLE, FLUSH, REQUEST, REPLY, CLIENT, USER, USER_FAULT, OTHER_CLUSTER, FAULT, RESTART, RESUME,
        READER, READ, READ_REPLY, ACT
    }

    public long timeNs;
    public long order;
    public Kind kind;
    /** Member id of the node, or number of the client. */
    public int node;
    /** DELIVER: the sender. */
    public int from;
    public long a;
    public long b;
    public long c;
    /** DELIVER: some byte is not what was sent. */
    public boolean isDamaged;
    public int length;
    public UnsafeBuffer buffer;

    /** Takes a message's bytes. */
    public void message(
        final DirectBuffer header, final int headerOffset, final int headerLength,
        final DirectBuffer body, final int bodyOffset, final int bodyLength)
    {
        length = headerLength + bodyLength;
        if (null == buffer || buffer.capacity() < length)
        {
            buffer = new UnsafeBuffer(new byte[Math.max(256, 2 * length)]);
        }
        buffer.putBytes(0, header, headerOffset, headerLength);
        if (bodyLength > 0)
        {
            buffer.putBytes(headerLength, body, bodyOffset, bodyLength);
        }
    }

    boolean isBefore(final SimEvent other)
    {
        return timeNs < other.timeNs || (timeNs == other.timeNs && order < other.order);
    }
}
