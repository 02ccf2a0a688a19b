package io.ukehi.internal.segment;

import static io.ukehi.internal.segment.EntryFrame.HEADER_LENGTH;
import static io.ukehi.internal.segment.EntryFrame.INDEX_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TERM_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TIME_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TOKEN_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TYPE_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.wordAt;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Knows what a frame in a run of commands shares with the frame before. Its <b>header</b> continues that frame if it
 * has the same term, time and type, the next index and token, and that frame's checksum as the previous one. Its
 * <b>ids</b>, the first three words of its payload, continue it if they name the same session, the next sequence and
 * the same first unanswered sequence.
 * <p>
 * The loops here and in {@link ShortFrames} name each field themselves. While a node warms up under load, the JIT may
 * take the calls in a helper for rare ones and never inline them, which cost a tenth of the throughput.
 */
public final class FrameRuns
{
    /** The length of the header and the ids. */
    static final int IDS_END = HEADER_LENGTH + 3 * Long.BYTES;

    static final int SESSION_OFFSET = HEADER_LENGTH;
    static final int SEQUENCE_OFFSET = SESSION_OFFSET + Long.BYTES;
    static final int FIRST_UNANSWERED_OFFSET = SEQUENCE_OFFSET + Long.BYTES;
    private static final long LOW_HALF = 0xFFFF_FFFFL;

    /** What the ids of a counted frame must be: those that continue the frame before, other ones, or either. */
    enum Ids
    {
        NEXT, OTHER, ANY
    }

    private FrameRuns()
    {
    }

    /** Counts up to so many whole frames after the one at an offset, each of which continues the one before. */
    public static int count(
        final DirectBuffer buffer, final int offset, final int limit, final boolean isWithIds, final int maxCount)
    {
        return count(buffer, offset, limit, isWithIds ? Ids.NEXT : Ids.ANY, maxCount);
    }

    static int count(final DirectBuffer buffer, final int offset, final int limit, final Ids ids, final int maxCount)
    {
        buffer.boundsCheck(offset, limit - offset);
        final byte[] array = buffer.byteArray();
        final long end = buffer.addressOffset() + limit;
        long last = EntryFrame.addressOf(buffer, offset);
        long lastWord = wordAt(array, last);
        int count = 0;
        for (; count != maxCount && (int)lastWord >= HEADER_LENGTH; count++)
        {
            final long next = last + BitUtil.align(lastWord & LOW_HALF, EntryFrame.ALIGNMENT);
            final long word = end - next < HEADER_LENGTH ? 0 : wordAt(array, next);
            if ((int)word < HEADER_LENGTH || (int)word > end - next || 0 != (
                step(array, last, next, TERM_OFFSET) | step(array, last, next, TIME_OFFSET) |
                step(array, last, next, INDEX_OFFSET) - 1 | step(array, last, next, TOKEN_OFFSET) - 1 |
                wordAt(array, next + TYPE_OFFSET) - nextTypeWord(lastWord, wordAt(array, last + TYPE_OFFSET))))
            {
                break;
            }
            if (Ids.ANY != ids && (Ids.NEXT == ids) != (Math.min((int)lastWord, (int)word) >= IDS_END && 0 == (
                step(array, last, next, SESSION_OFFSET) | step(array, last, next, SEQUENCE_OFFSET) - 1 |
                step(array, last, next, FIRST_UNANSWERED_OFFSET))))
            {
                break;
            }
            last = next;
            lastWord = word;
        }
        return count;
    }

    /** By how much a field has grown from one frame to the next. */
    private static long step(final byte[] array, final long last, final long next, final long fieldOffset)
    {
        return wordAt(array, next + fieldOffset) - wordAt(array, last + fieldOffset);
    }

    /** The word with the type and the previous checksum, from that word and the first one of the frame before. */
    static long nextTypeWord(final long firstWord, final long typeWord)
    {
        return firstWord & ~LOW_HALF | typeWord & LOW_HALF;
    }
}
