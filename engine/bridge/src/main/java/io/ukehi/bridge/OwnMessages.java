package io.ukehi.bridge;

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
    private static final int ANY_LENGTH = -1;

    /** The message that was added or taken last, after its stamp. */
    final ExpandableArrayBuffer last = new ExpandableArrayBuffer();
    int lastLength;
    private final ExpandableRingBuffer ring = new ExpandableRingBuffer(0, ExpandableRingBuffer.MAX_CAPACITY, false);
    private final ExpandableRingBuffer.MessageConsumer taker = this::take;
    private int count;
    private int totalLength;
    private long maxStamp;
    private int wantedLength;

    int count()
    {
        return count;
    }

    /** Whether the messages exceed what a service may have pending. It is the same on members with the same ones. */
    boolean isFull()
    {
        return totalLength + 2L * Long.BYTES * count > MAX_LENGTH;
    }

    void add(final long stamp, final DirectBuffer buffer, final int offset, final int length)
    {
        Outgoing.checkLength(length);
        last.putLong(0, stamp);
        last.putBytes(STAMP_LENGTH, buffer, offset, length);
        if (!ring.append(last, 0, STAMP_LENGTH + length))
        {
            throw new OutOfMemoryError("the service has sent itself 1 GiB of messages that it has not handled yet: " +
                "limit how many it has pending");
        }
        count++;
        totalLength += length;
    }

    /** Moves the oldest message to {@link #last}. */
    void takeOldest()
    {
        take(Long.MAX_VALUE, ANY_LENGTH, 1);
    }

    /**
     * Forgets this member's copies of a message that the leader has delivered, and of those before it.
     *
     * @param isLast whether the leader has no further message with this stamp. Until then a message of the same length
     *               counts as the copy, because its bytes may have a local time.
     */
    void onDelivered(final long stamp, final boolean isLast, final int length)
    {
        take(isLast ? stamp : stamp - 1, ANY_LENGTH, Integer.MAX_VALUE);
        if (!isLast)
        {
            take(stamp, length, 1);
        }
    }

    private void take(final long toStamp, final int length, final int limit)
    {
        maxStamp = toStamp;
        wantedLength = length;
        ring.consume(taker, limit);
    }

    private boolean take(final DirectBuffer buffer, final int offset, final int length, final int next)
    {
        if (buffer.getLong(offset) > maxStamp || ANY_LENGTH != wantedLength && length - STAMP_LENGTH != wantedLength)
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
