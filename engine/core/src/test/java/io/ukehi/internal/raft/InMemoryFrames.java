package io.ukehi.internal.raft;

import io.ukehi.internal.checksum.Crc32c;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * The frames of an {@link InMemoryLog}.
 * <p>
 * A frame, little of it and nothing of the production log's layout; padded with zeros to eight bytes:
 * <pre>
 *   0        4     8          12     16      24     32      40     48
 *  +--------+-----+----------+------+-------+------+-------+------+---------+
 *  | length | crc | crc of   | type | index | term | token | time | payload |
 *  |        |     | previous |      |       |      |       |      |         |
 *  +--------+-----+----------+------+-------+------+-------+------+---------+
 * </pre>
 * The length counts header and payload; the crc covers all that follows it. Since each frame holds the crc of the one
 * before, {@link InMemoryLog#digestAt} of an entry speaks for all entries before it as well.
 */
final class InMemoryFrames
{
    static final int HEADER_LENGTH = 48;
    static final int CRC_OFFSET = 4;
    static final int PREVIOUS_CRC_OFFSET = 8;
    static final int TYPE_OFFSET = 12;
    static final int INDEX_OFFSET = 16;
    static final int TERM_OFFSET = 24;
    static final int TOKEN_OFFSET = 32;
    static final int TIME_OFFSET = 40;
    static final int ALIGNMENT = 8;

    private final Crc32c crc32c = new Crc32c();

    int crc(final DirectBuffer bytes, final int frame, final int frameLength)
    {
        return crc32c.compute(bytes, frame + PREVIOUS_CRC_OFFSET, frameLength - PREVIOUS_CRC_OFFSET);
    }

    /** Number of the frames in a run of bytes; -1 if these are no frames that follow one another. */
    int count(final DirectBuffer bytes, final int offset, final int length)
    {
        int at = offset;
        int previous = -1;
        int count = 0;
        while (at < offset + length)
        {
            final int left = offset + length - at;
            final int frameLength = left < HEADER_LENGTH ? 0 : bytes.getInt(at);
            final int aligned = BitUtil.align(frameLength, ALIGNMENT);
            if (frameLength < HEADER_LENGTH || aligned > left ||
                crc(bytes, at, frameLength) != bytes.getInt(at + CRC_OFFSET) ||
                !isZero(bytes, at + frameLength, aligned - frameLength) ||
                (previous >= 0 && !follows(bytes, at, bytes, previous)))
            {
                return -1;
            }
            previous = at;
            at += aligned;
            count++;
        }
        return count;
    }

    private static boolean isZero(final DirectBuffer bytes, final int offset, final int length)
    {
        for (int i = 0; i < length; i++)
        {
            if (0 != bytes.getByte(offset + i))
            {
                return false;
            }
        }
        return true;
    }

    static boolean follows(
        final DirectBuffer bytes, final int frame, final DirectBuffer before, final int previous)
    {
        return bytes.getLong(frame + INDEX_OFFSET) == before.getLong(previous + INDEX_OFFSET) + 1 &&
            bytes.getInt(frame + PREVIOUS_CRC_OFFSET) == before.getInt(previous + CRC_OFFSET) &&
            bytes.getLong(frame + TERM_OFFSET) >= before.getLong(previous + TERM_OFFSET) &&
            Long.compareUnsigned(
                bytes.getLong(frame + TOKEN_OFFSET), before.getLong(previous + TOKEN_OFFSET)) >= 0 &&
            bytes.getLong(frame + TIME_OFFSET) >= before.getLong(previous + TIME_OFFSET);
    }
}
