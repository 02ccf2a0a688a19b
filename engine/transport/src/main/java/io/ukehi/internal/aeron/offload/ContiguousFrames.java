package io.ukehi.internal.aeron.offload;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Finds what Aeron's driver can take at once when the {@link UdpOffload kernel} has joined several datagrams: frames of
 * one stream without a gap.
 */
public final class ContiguousFrames
{
    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int ALIGNMENT = 32;

    private ContiguousFrames()
    {
    }

    /**
     * Returns the length of the first run. A frame that is not data is alone in its run. Bytes that are not a frame of
     * Aeron are one run up to the limit.
     */
    public static int length(final DirectBuffer buffer, final int begin, final int limit)
    {
        int end = begin;
        int last;
        int length;
        do
        {
            final int left = limit - end;
            length = left < HeaderFlyweight.MIN_HEADER_LENGTH ? left : lengthInDatagram(buffer, end);
            if (length <= 0 || length > left)
            {
                return limit - begin;
            }
            last = end;
            end += length;
        }
        while (limit - end >= HEADER_LENGTH && isFollowedBy(buffer, last, length, end));
        return end - begin;
    }

    /** Of padding and heartbeats the driver sends only the header. */
    private static int lengthInDatagram(final DirectBuffer buffer, final int frame)
    {
        final int length = intAt(buffer, frame + HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET);
        return switch (typeAt(buffer, frame))
        {
            case HeaderFlyweight.HDR_TYPE_PAD -> HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_DATA -> 0 == length ? HEADER_LENGTH : BitUtil.align(length, ALIGNMENT);
            default -> length;
        };
    }

    private static boolean isFollowedBy(final DirectBuffer buffer, final int frame, final int length, final int next)
    {
        return isMessage(buffer, frame) &&
            (isMessage(buffer, next) || HeaderFlyweight.HDR_TYPE_PAD == typeAt(buffer, next)) &&
            isSame(buffer, frame, next, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET) &&
            isSame(buffer, frame, next, DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET) &&
            isSame(buffer, frame, next, DataHeaderFlyweight.TERM_ID_FIELD_OFFSET) &&
            intAt(buffer, frame + DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET) + length ==
            intAt(buffer, next + DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET);
    }

    private static boolean isMessage(final DirectBuffer buffer, final int frame)
    {
        return HeaderFlyweight.HDR_TYPE_DATA == typeAt(buffer, frame) &&
            0 != intAt(buffer, frame + HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET);
    }

    private static boolean isSame(final DirectBuffer buffer, final int one, final int other, final int field)
    {
        return buffer.getInt(one + field) == buffer.getInt(other + field);
    }

    private static int typeAt(final DirectBuffer buffer, final int frame)
    {
        return buffer.getShort(frame + HeaderFlyweight.TYPE_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
    }

    private static int intAt(final DirectBuffer buffer, final int index)
    {
        return buffer.getInt(index, ByteOrder.LITTLE_ENDIAN);
    }
}
