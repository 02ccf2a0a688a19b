package io.ukehi.internal.aeron.socket;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.ukehi.internal.aeron.offload.GatheringSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Collects the short datagrams that the streams of one socket send in one cycle of the driver, so that they travel as
 * one. The kernel's work for a datagram hardly depends on its length, and is most of what a short command costs.
 * <p>
 * Aeron's own receiver would write all frames of a datagram into the stream of the first. So this class packs only for
 * a receiver whose status messages have the {@link #TAG}. Owned by the driver's thread.
 */
final class PackedDatagram
{
    /** The group tag of a driver whose {@link ReceiveEndpoint} takes the streams of a datagram apart. */
    static final long TAG = 0x756B_6568_6970_616BL;

    private final int maxLength;
    /** Null until a receiver has shown the tag. */
    private ByteBuffer frames;
    private boolean isUnderstood;
    private int length;
    private long reader;

    /** @param maxLength of a datagram. */
    PackedDatagram(final int maxLength)
    {
        this.maxLength = maxLength;
    }

    /** The latest message counts, because another program may have taken the receiver's port. */
    void onStatusMessage(final StatusMessageFlyweight message)
    {
        isUnderstood = Long.BYTES == message.asfLength() && TAG == message.groupTag();
        frames = null == frames && isUnderstood ?
            ByteBuffer.allocateDirect(maxLength).order(ByteOrder.LITTLE_ENDIAN) : frames;
        // What waits counts as lost, and the receiver asks for it again.
        length = isUnderstood ? length : 0;
    }

    /** Whether a datagram may be packed. Long ones are better off in the {@link GatheringSocket}. */
    boolean isFor(final ByteBuffer datagram)
    {
        return isUnderstood && datagram.remaining() < Math.min(maxLength, GatheringSocket.MIN_LENGTH) &&
            HeaderFlyweight.HDR_TYPE_DATA == datagram.get(datagram.position() + HeaderFlyweight.TYPE_FIELD_OFFSET);
    }

    /** @param ofDatagram its reader. With security, two processes may name one address for their replies. */
    boolean hasRoomFor(final ByteBuffer datagram, final long ofDatagram)
    {
        return length + datagram.remaining() <= maxLength && reader == ofDatagram;
    }

    /** Returns the datagram's length. */
    int add(final ByteBuffer datagram, final long ofDatagram)
    {
        reader = ofDatagram;
        final int added = datagram.remaining();
        frames.clear().put(length, datagram, datagram.position(), added);
        length += added;
        return added;
    }

    boolean isEmpty()
    {
        return 0 == length;
    }

    /** All frames that wait. They stay as they are until the next {@link #add}. */
    ByteBuffer frames()
    {
        return frames.limit(length).position(0);
    }

    void clear()
    {
        length = 0;
    }
}
