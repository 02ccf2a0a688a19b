package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableRingBuffer;

/**
 * The messages that the service has sent to itself and not yet got, oldest first. Each has a stamp, which is the
 * service's position when it sent the message. By the stamp a member finds its copy of a message that the leader
 * names, even if its service has sent other bytes or other messages.
 */
final class OwnMessages
{
    /** In the records of {@link #forEach}, the stamp comes before the message. */
    static final int STAMP_LENGTH = Long.BYTES;

    private static final int MAX_LENGTH = 256 * 1024 * 1024;

    /** The message that was added or taken last, after its stamp. */
    final ExpandableArrayBuffer last = new ExpandableArrayBuffer();
    int lastLength;
    private final ExpandableRingBuffer ring = new ExpandableRingBuffer(0, ExpandableRingBuffer.MAX_CAPACITY, false);
    private final ExpandableRingBuffer.MessageConsumer taker = this::take;
    private int count;
    private int totalLength;
    private long maxStamp;

    int count()
    {
        return count;
    }

    void add(final long stamp, final DirectBuffer buffer, final int offset, final int length)
    {
        Outgoing.checkLength(length);
        // The room in the ring depends on its history, so it differs between members.
        if (totalLength + 2L * Long.BYTES * count > MAX_LENGTH)
        {
            throw new ClusterException("the service has sent itself 256 MiB of messages that it has not handled yet");
        }
        last.putLong(0, stamp);
        last.putBytes(STAMP_LENGTH, buffer, offset, length);
        ring.append(last, 0, STAMP_LENGTH + length);
        count++;
        totalLength += length;
    }

    /** Takes the oldest message with a stamp, and drops older ones. Returns false if there is none. */
    boolean take(final long stamp)
    {
        maxStamp = stamp;
        for (int before = count; count > 0; before = count)
        {
            ring.consume(taker, 1);
            if (before == count || stamp == last.getLong(0))
            {
                return before != count;
            }
        }
        return false;
    }

    private boolean take(final DirectBuffer buffer, final int offset, final int length, final int next)
    {
        if (buffer.getLong(offset) > maxStamp)
        {
            return false;
        }
        last.putBytes(0, buffer, offset, length);
        lastLength = length - STAMP_LENGTH;
        count--;
        totalLength -= lastLength;
        return true;
    }

    /** Shows the messages until the consumer returns false. */
    void forEach(final ExpandableRingBuffer.MessageConsumer consumer)
    {
        ring.forEach(consumer, Integer.MAX_VALUE);
    }

    void clear()
    {
        ring.reset(0);
        count = 0;
        totalLength = 0;
    }
}
