package io.ukehi.internal.segment;

import io.ukehi.internal.bounded.Memory;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Shortens consecutive frames for their way to a follower, and expands them there to the same bytes. In a run of
 * commands, the rest of the header and the session's three numbers follow from the frame before. So a command of 64
 * bytes travels in 72 bytes instead of 136.
 * <pre>
 *   0           3         4               8
 *  +-----------+---------+---------------+---------------------------------------------+
 *  | length u24| omitted | CRC32C    i32 | the frame from byte 8 + 8 * omitted on    ...
 *  +-----------+---------+---------------+---------------------------------------------+
 * </pre>
 * <b>omitted</b> counts the words of eight bytes after the first that are left out, 0 to 8. Each is the same word of
 * the frame before, or 0 if that was too short for it. But index, token and sequence have risen by one, and the
 * previous checksum is that frame's own. The first frame omits only words that are 0. Each frame keeps its checksum, so
 * the follower verifies the expanded frames like any others.
 * <p>
 * One thread. Allocates nothing after construction.
 */
public final class ShortFrames
{
    /** The most bytes of frames that are shortened at once. It is a limit of the peer protocol. */
    public static final int MAX_LENGTH = 256 * 1024;

    /** Instead of a length: the bytes are no whole frames, or too many. */
    public static final int MALFORMED = -1;

    private static final int OMITTED_SHIFT = 24;
    private static final long OMITTED_BITS = 0xFFL << OMITTED_SHIFT;
    private static final long LOW_HALF = 0xFFFF_FFFFL;

    /** Term, index, token, time, type with previous checksum, session, sequence, and first unanswered sequence. */
    private static final int WORDS = 8;
    /** A bit for each of these words that rises by one. */
    private static final int RISING_WORDS = 1 << 1 | 1 << 2 | 1 << 6;
    private static final int TYPE_WORD = EntryFrame.TYPE_OFFSET / Long.BYTES - 1;

    private final byte[] bytes = new byte[MAX_LENGTH];
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final long[] expected = new long[WORDS];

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
        Arrays.fill(expected, 0);
        final int end = offset + length;
        int to = 0;
        for (int at = offset; at < end;)
        {
            final long first = frames.getLong(at, LITTLE_ENDIAN);
            if ((int)first < EntryFrame.HEADER_LENGTH || (int)first > end - at)
            {
                return MALFORMED;
            }
            final int frameLength = BitUtil.align((int)first, EntryFrame.ALIGNMENT);
            final int omitted = follow(frames, at, frameLength, first);
            final int headLength = Long.BYTES * (1 + omitted);
            Memory.putWord(bytes, to, first | (long)omitted << OMITTED_SHIFT);
            Memory.read(frames, at + headLength, bytes, to + Long.BYTES, frameLength - headLength);
            to += Long.BYTES + frameLength - headLength;
            at += frameLength;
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
        Arrays.fill(expected, 0);
        final int end = offset + length;
        int to = 0;
        for (int at = offset; at < end;)
        {
            final long marked = shortForm.getLong(at, LITTLE_ENDIAN);
            final long first = marked & ~OMITTED_BITS;
            final int omitted = (int)marked >>> OMITTED_SHIFT;
            final int frameLength = BitUtil.align((int)first, EntryFrame.ALIGNMENT);
            final int restLength = frameLength - Long.BYTES * (1 + omitted);
            at += Long.BYTES;
            if (omitted > WORDS || (int)first < EntryFrame.HEADER_LENGTH || restLength < 0 || restLength > end - at ||
                frameLength > MAX_LENGTH - to)
            {
                return MALFORMED;
            }
            Memory.putWord(bytes, to, first);
            Memory.read(shortForm, at, bytes, to + frameLength - restLength, restLength);
            restore(to, frameLength, omitted, first);
            at += restLength;
            to += frameLength;
        }
        return to;
    }

    /** Expects the frame after this one. Returns how many words of this one were as expected. */
    private int follow(final DirectBuffer frames, final int at, final int frameLength, final long first)
    {
        frames.boundsCheck(at, frameLength);
        final byte[] array = frames.byteArray();
        final long address = frames.addressOffset() + at;
        final long[] words = expected;
        int omitted = WORDS;
        // The JIT unrolls a loop with constant bounds.
        for (int i = WORDS - 1; i >= 0; i--)
        {
            final int place = Long.BYTES * (i + 1);
            final long word = place < frameLength ? EntryFrame.wordAt(array, address + place) : 0;
            omitted = place < frameLength && word == words[i] ? omitted : i;
            words[i] = after(word, i, first);
        }
        return omitted;
    }

    /** Writes the omitted words of a frame, and expects the frame after it. */
    private void restore(final int at, final int frameLength, final int omitted, final long first)
    {
        final byte[] frames = bytes;
        final long[] words = expected;
        for (int i = 0; i < WORDS; i++)
        {
            final int place = Long.BYTES * (i + 1);
            long word = words[i];
            if (i < omitted)
            {
                Memory.putWord(frames, at + place, word);
            }
            else
            {
                word = place < frameLength ? Memory.getWord(frames, at + place) : 0;
            }
            words[i] = after(word, i, first);
        }
    }

    /** What the next frame of a run has in place of a word. The first word of this frame has its checksum. */
    private static long after(final long word, final int number, final long first)
    {
        return TYPE_WORD == number ? first & ~LOW_HALF | word & LOW_HALF : word + (RISING_WORDS >> number & 1);
    }
}
