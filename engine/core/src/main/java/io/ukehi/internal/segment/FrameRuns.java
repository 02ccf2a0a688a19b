package io.ukehi.internal.segment;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

import static io.ukehi.internal.segment.EntryFrame.HEADER_LENGTH;
import static io.ukehi.internal.segment.EntryFrame.INDEX_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TERM_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TIME_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TOKEN_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.TYPE_OFFSET;
import static io.ukehi.internal.segment.EntryFrame.putWordAt;
import static io.ukehi.internal.segment.EntryFrame.wordAt;

/**
 * Knows what a frame in a run of commands shares with the frame before. Its <b>header</b> continues that frame if it
 * has the same term, time and type, the next index and token, and that frame's checksum as the previous one. Its
 * <b>ids</b>, the first three words of its payload, continue it if they name the same session, the next sequence and
 * the same first unanswered sequence.
 * <p>
 * The methods with addresses check no bounds: their callers have checked both frames.
 */
public final class FrameRuns
{
    /** The length of the header and the ids. */
    static final int IDS_END = HEADER_LENGTH + 3 * Long.BYTES;

    private static final int SESSION_OFFSET = HEADER_LENGTH;
    private static final int SEQUENCE_OFFSET = SESSION_OFFSET + Long.BYTES;
    private static final int FIRST_UNANSWERED_OFFSET = SEQUENCE_OFFSET + Long.BYTES;
    private static final long LOW_HALF = 0xFFFF_FFFFL;

    private FrameRuns()
    {
    }

    /** Counts up to so many whole frames after the one at an offset, each of which continues the one before. */
    public static int count(
        final DirectBuffer buffer, final int offset, final int limit, final boolean isWithIds, final int maxCount)
    {
        buffer.boundsCheck(offset, limit - offset);
        final byte[] array = buffer.byteArray();
        final long end = buffer.addressOffset() + limit;
        final int minLength = isWithIds ? IDS_END : HEADER_LENGTH;
        long last = buffer.addressOffset() + offset;
        final int firstLength = EntryFrame.length(buffer, offset);
        long next = firstLength < minLength ? end : last + BitUtil.align((long)firstLength, EntryFrame.ALIGNMENT);
        int count = 0;
        while (end - next >= minLength && count != maxCount)
        {
            final long length = (int)wordAt(array, next);
            if (length < minLength || length > end - next || !hasNextHeader(array, last, next) ||
                isWithIds && !hasNextIds(array, last, next))
            {
                break;
            }
            last = next;
            next += BitUtil.align(length, EntryFrame.ALIGNMENT);
            count++;
        }
        return count;
    }

    static boolean hasNextHeader(final byte[] array, final long last, final long next)
    {
        return wordAt(array, next + TIME_OFFSET) == wordAt(array, last + TIME_OFFSET) &&
            wordAt(array, next + TERM_OFFSET) == wordAt(array, last + TERM_OFFSET) &&
            wordAt(array, next + INDEX_OFFSET) == wordAt(array, last + INDEX_OFFSET) + 1 &&
            wordAt(array, next + TOKEN_OFFSET) == wordAt(array, last + TOKEN_OFFSET) + 1 &&
            wordAt(array, next + TYPE_OFFSET) == typeAndChecksum(array, last);
    }

    /** Writes all of a header but its length and checksum. */
    static void putNextHeader(final byte[] array, final long last, final long next)
    {
        putWordAt(array, next + TERM_OFFSET, wordAt(array, last + TERM_OFFSET));
        putWordAt(array, next + INDEX_OFFSET, wordAt(array, last + INDEX_OFFSET) + 1);
        putWordAt(array, next + TOKEN_OFFSET, wordAt(array, last + TOKEN_OFFSET) + 1);
        putWordAt(array, next + TIME_OFFSET, wordAt(array, last + TIME_OFFSET));
        putWordAt(array, next + TYPE_OFFSET, typeAndChecksum(array, last));
    }

    private static long typeAndChecksum(final byte[] array, final long frame)
    {
        return wordAt(array, frame) & ~LOW_HALF | wordAt(array, frame + TYPE_OFFSET) & LOW_HALF;
    }

    static boolean hasNextIds(final byte[] array, final long last, final long next)
    {
        return wordAt(array, next + SESSION_OFFSET) == wordAt(array, last + SESSION_OFFSET) &&
            wordAt(array, next + SEQUENCE_OFFSET) == wordAt(array, last + SEQUENCE_OFFSET) + 1 &&
            wordAt(array, next + FIRST_UNANSWERED_OFFSET) == wordAt(array, last + FIRST_UNANSWERED_OFFSET);
    }

    static void putNextIds(final byte[] array, final long last, final long next)
    {
        putWordAt(array, next + SESSION_OFFSET, wordAt(array, last + SESSION_OFFSET));
        putWordAt(array, next + SEQUENCE_OFFSET, wordAt(array, last + SEQUENCE_OFFSET) + 1);
        putWordAt(array, next + FIRST_UNANSWERED_OFFSET, wordAt(array, last + FIRST_UNANSWERED_OFFSET));
    }
}
