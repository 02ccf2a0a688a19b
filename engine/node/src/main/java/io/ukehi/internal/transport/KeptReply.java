package io.ukehi.internal.transport;

import org.agrona.DirectBuffer;

/** The reply to a committed command, where its session keeps it. Reused, and valid until the next entry is applied. */
public final class KeptReply
{
    public long index;
    public long token;
    public DirectBuffer buffer;
    public int offset;
    public int length;
}
