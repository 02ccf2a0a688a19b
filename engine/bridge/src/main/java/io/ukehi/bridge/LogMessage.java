package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.Configuration;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.ukehi.internal.bounded.Memory;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A message as a service finds it in Aeron's log. Services cast the buffer, write into it, or ask for its memory. So it
 * is a copy in an {@code UnsafeBuffer}: around a direct {@code ByteBuffer} if the message fits into one frame, and
 * around an array if Aeron would have assembled it from several.
 */
final class LogMessage
{
    private static final int PAYLOAD_OFFSET = DataHeaderFlyweight.HEADER_LENGTH + AeronCluster.SESSION_HEADER_LENGTH;
    private static final int POSITION_BITS = 30;

    final Header header = new Header(0, POSITION_BITS);
    private final UnsafeBuffer single =
        new UnsafeBuffer(ByteBuffer.allocateDirect(Configuration.mtuLength()).order(LITTLE_ENDIAN));
    private final UnsafeBuffer assembled = new UnsafeBuffer(new byte[0]);

    /** Returns the frame, which lacks only the session's header. */
    UnsafeBuffer put(final DirectBuffer buffer, final int offset, final int length, final long position)
    {
        final UnsafeBuffer frame = PAYLOAD_OFFSET + length <= single.capacity() ? single : assembled;
        if (PAYLOAD_OFFSET + length > frame.capacity())
        {
            frame.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(PAYLOAD_OFFSET + length)]);
        }
        Memory.copy(buffer, offset, frame, PAYLOAD_OFFSET, length);
        frame.putInt(DataHeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET, PAYLOAD_OFFSET + length, LITTLE_ENDIAN);
        frame.putByte(DataHeaderFlyweight.FLAGS_FIELD_OFFSET, FrameDescriptor.UNFRAGMENTED);
        frame.putShort(DataHeaderFlyweight.TYPE_FIELD_OFFSET, (short)HeaderFlyweight.HDR_TYPE_DATA, LITTLE_ENDIAN);
        frame.putInt(DataHeaderFlyweight.TERM_ID_FIELD_OFFSET, (int)(position >>> POSITION_BITS), LITTLE_ENDIAN);
        frame.putInt(
            DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET, (int)position & (1 << POSITION_BITS) - 1, LITTLE_ENDIAN);
        if (frame != header.buffer())
        {
            // The garbage collector makes the store cost more than the comparison.
            header.buffer(frame);
        }
        return frame;
    }
}
