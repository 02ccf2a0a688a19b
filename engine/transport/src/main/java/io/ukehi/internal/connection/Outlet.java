package io.ukehi.internal.connection;

import io.ukehi.codecs.client.KeepAliveDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/**
 * One direction of a connection between a client and a member. It delivers fragments in order, and has a bounded
 * buffer. It is opened without waiting, and it is never opened again once it is lost. {@code AsyncPublication}
 * implements it with Aeron, and the simulator without. No method blocks. One thread uses it.
 */
public interface Outlet extends AutoCloseable
{
    /** The message is in the buffer. */
    int SENT = 1;

    /** The message cannot be sent now: the buffer is full, or nobody is connected yet. */
    int LATER = 0;

    /** The message can never be sent: the outlet was refused, or it has ended. */
    int LOST = -1;

    /** Whether a message between a client and a member only shows that its sender is alive. */
    static boolean isKeepAlive(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= MessageHeaderDecoder.ENCODED_LENGTH && KeepAliveDecoder.TEMPLATE_ID == buffer.getShort(
            offset + MessageHeaderDecoder.templateIdEncodingOffset(), MessageHeaderDecoder.BYTE_ORDER);
    }

    boolean isTo(String channel, int streamId);

    /** Whether it has been opened and is not lost. */
    boolean isReady();

    boolean isLost();

    /** Why it was not opened; null if it was, or still may be. */
    RuntimeException refusal();

    /** Whether somebody has lately been listening at the other end. */
    boolean isConnected();

    /** Longest message in bytes that fits in one datagram; 0 while that is unknown. */
    int maxPayloadLength();

    /** Longest message in bytes that {@link #offer} takes; 0 while that is unknown. */
    int maxMessageLength();

    /** Length of each of its three term buffers in bytes, once it is ready. */
    int termLength();

    /** The number by which the receiver knows it, once it is ready. */
    int image();

    /** Whether it holds nothing that {@link #close()} would have to keep until the receiver reads. */
    boolean isDrained();

    /** Sends a message that is not too long. Returns {@link #SENT}, {@link #LATER} or {@link #LOST}. */
    default int offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(buffer, offset, length, buffer, offset, 0);
    }

    /** As above, for a message in two parts. */
    int offer(
        DirectBuffer first, int firstOffset, int firstLength, DirectBuffer second, int secondOffset, int secondLength);

    /**
     * Sends one fragment of a message of any length. Returns {@link #SENT}, {@link #LATER} or {@link #LOST}.
     *
     * @param length of the fragment, at most {@link #maxPayloadLength()}.
     * @param from   where the fragment begins in its message.
     */
    int offerPart(DirectBuffer buffer, int offset, int length, int from, int messageLength);

    /** Closes the outlet at once. Messages that have not arrived may be lost. */
    void abandon();

    /** Closes the outlet, which still delivers what was sent. */
    @Override
    void close();
}
