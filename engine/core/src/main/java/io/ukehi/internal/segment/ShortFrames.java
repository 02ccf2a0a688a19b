package io.ukehi.internal.segment;

import static io.ukehi.internal.segment.EntryFrame.putWordAt;
import static io.ukehi.internal.segment.EntryFrame.wordAt;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.bounded.Memory;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Shortens consecutive frames for their way to a follower, and expands them there to the same bytes. In a run of
 * commands, the rest of the header and the session's three numbers follow from the frame before. So a command of 64
 * bytes travels in 72 bytes instead of 136.
 * <pre>
 *   0           3         4               8
 *  +-----------+---------+---------------+---------------------------------------------+
 *  | length u24| omitted | CRC32C    i32 | the frame from byte 8 + omitted on        ...
 *  +-----------+---------+---------------+---------------------------------------------+
 * </pre>
 * <b>omitted</b> is 40 if the frame's header {@linkplain FrameRuns continues} the frame before, 64 if its ids do too,
 * and otherwise 0. Each frame keeps its checksum, so the follower verifies the expanded frames like any others.
 * <p>
 * One thread. Allocates nothing after construction.
 */
public final class ShortFrames
{
    /** The most bytes of frames that are shortened at once. It is a limit of the peer protocol. */
    public static final int MAX_LENGTH = 256 * 1024;

    /** Instead of a length: the bytes are no whole frames, or too many. */
    public static final int MALFORMED = -1;

    /** So many counted frames are still in the CPU's first cache when they are copied. */
    private static final int MAX_COUNT = 64;
    private static final int OMITTED_SHIFT = 24;
    private static final long OMITTED_BITS = 0xFFL << OMITTED_SHIFT;

    private final byte[] bytes = new byte[MAX_LENGTH];
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);

    /** Holds the result of the last call from 0 on. */
    public DirectBuffer buffer()
    {
        return buffer;
    }

    /** Returns the length of the short form of some frames, or {@link #MALFORMED}. */
    public int shorten(final DirectBuffer frames, final int offset, final int length)
    {
        if (length > MAX_LENGTH || 0 != length % Long.BYTES)
        {
            return MALFORMED;
        }
        frames.boundsCheck(offset, length);
        final byte[] array = frames.byteArray();
        final long base = frames.addressOffset();
        final int end = offset + length;
        int restOffset = Long.BYTES;
        int to = 0;
        // The variable left counts the frames that have the present restOffset.
        for (int at = offset, left = 1, frameLength; at < end; at += frameLength)
        {
            final long first = wordAt(array, base + at);
            if ((int)first < EntryFrame.HEADER_LENGTH || (int)first > end - at)
            {
                return MALFORMED;
            }
            frameLength = BitUtil.align((int)first, EntryFrame.ALIGNMENT);
            Memory.putWord(bytes, to, first | (long)(restOffset - Long.BYTES) << OMITTED_SHIFT);
            Memory.read(frames, at + restOffset, bytes, to + Long.BYTES, frameLength - restOffset);
            to += Long.BYTES + frameLength - restOffset;
            if (0 == --left)
            {
                final int withIds = FrameRuns.count(frames, at, end, FrameRuns.Ids.NEXT, MAX_COUNT);
                left = withIds > 0 ? withIds : FrameRuns.count(frames, at, end, FrameRuns.Ids.OTHER, MAX_COUNT);
                restOffset = withIds > 0 ? FrameRuns.IDS_END : left > 0 ? EntryFrame.HEADER_LENGTH : Long.BYTES;
                left = Math.max(1, left);
            }
        }
        return to;
    }

    /** Returns the length of the frames that a short form stands for, or {@link #MALFORMED}. It takes any bytes. */
    public int expand(final DirectBuffer shortForm, final int offset, final int length)
    {
        if (0 != length % Long.BYTES)
        {
            return MALFORMED;
        }
        final byte[] frames = bytes;
        final long base = buffer.addressOffset();
        final int end = offset + length;
        int lastLength = 0;
        int to = 0;
        for (int at = offset; at < end; to += lastLength)
        {
            final long marked = shortForm.getLong(at, LITTLE_ENDIAN);
            final long first = marked & ~OMITTED_BITS;
            final int restOffset = Long.BYTES + ((int)marked >>> OMITTED_SHIFT);
            final int frameLength = BitUtil.align((int)first, EntryFrame.ALIGNMENT);
            final int restLength = frameLength - restOffset;
            at += Long.BYTES;
            if ((int)first < EntryFrame.HEADER_LENGTH || restLength < 0 || restLength > end - at ||
                frameLength > MAX_LENGTH - to || !canOmit(restOffset, lastLength))
            {
                return MALFORMED;
            }
            final long next = base + to;
            final long last = next - lastLength;
            if (restOffset >= EntryFrame.HEADER_LENGTH)
            {
                restore(frames, last, next, EntryFrame.TERM_OFFSET, 0);
                restore(frames, last, next, EntryFrame.INDEX_OFFSET, 1);
                restore(frames, last, next, EntryFrame.TOKEN_OFFSET, 1);
                restore(frames, last, next, EntryFrame.TIME_OFFSET, 0);
                putWordAt(frames, next + EntryFrame.TYPE_OFFSET,
                    FrameRuns.nextTypeWord(wordAt(frames, last), wordAt(frames, last + EntryFrame.TYPE_OFFSET)));
            }
            if (FrameRuns.IDS_END == restOffset)
            {
                restore(frames, last, next, FrameRuns.SESSION_OFFSET, 0);
                restore(frames, last, next, FrameRuns.SEQUENCE_OFFSET, 1);
                restore(frames, last, next, FrameRuns.FIRST_UNANSWERED_OFFSET, 0);
            }
            Memory.putWord(frames, to, first);
            Memory.read(shortForm, at, frames, to + restOffset, restLength);
            at += restLength;
            lastLength = frameLength;
        }
        return to;
    }

    /** Whether the frame before yields the omitted bytes. */
    private static boolean canOmit(final int restOffset, final int lastLength)
    {
        return Long.BYTES == restOffset ||
            restOffset <= lastLength && (FrameRuns.IDS_END == restOffset || EntryFrame.HEADER_LENGTH == restOffset);
    }

    private static void restore(
        final byte[] frames, final long last, final long next, final long fieldOffset, final long step)
    {
        putWordAt(frames, next + fieldOffset, wordAt(frames, last + fieldOffset) + step);
    }
}
