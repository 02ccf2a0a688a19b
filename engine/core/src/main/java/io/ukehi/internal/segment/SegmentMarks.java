package io.ukehi.internal.segment;

import static io.ukehi.internal.storage.StorageFile.SECTOR_LENGTH;

import io.ukehi.internal.storage.StorageFile;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What the {@link DurableMark}s of one native segment say: the two in its header, and the trailers after its frames.
 * <p>
 * Only the newest segment of a log that was not closed has trailers. They are read here, before the frames, so a node
 * that is running meanwhile has written all frames that they vouch for. One thread; allocates.
 */
public final class SegmentMarks
{
    private static final int WINDOW_LENGTH = 64 * 1024;

    private final DurableMark newest = new DurableMark();
    private final DurableMark tagged = new DurableMark();
    /** By the number of the sector. */
    private final BitSet trailers = new BitSet();
    private final boolean isMarked;
    private final boolean isDamaged;
    private final boolean isTrailerLost;

    private SegmentMarks(final StorageFile file, final DirectBuffer head)
    {
        final boolean hasHeader = file.length() >= SegmentHeader.LENGTH;
        isMarked = hasHeader && newest.read(head);
        isDamaged = hasHeader && !newest.areValidOrUnwritten(head);
        // If a mark is damaged, it may be the one that recorded that no trailer is required any more.
        final long neededNumber = newest.isTrailerNeeded() && !isDamaged ? newest.number() - 1 : 0;
        isTrailerLost = isMarked && tagged.read(head, DurableMark.TAGGED) && readTrailers(file) < neededNumber;
    }

    public static SegmentMarks of(final StorageFile file)
    {
        SegmentMarks marks = new SegmentMarks(file, file.head());
        while (marks.isTrailerLost)
        {
            // A running node may have changed the header and removed its trailers since the header was read.
            final UnsafeBuffer head = new UnsafeBuffer(new byte[SegmentHeader.LENGTH]);
            file.read(0, ByteBuffer.wrap(head.byteArray()));
            final SegmentMarks again = new SegmentMarks(file, head);
            if (again.isTrailerLost && again.newest.number() == marks.newest.number())
            {
                break;
            }
            marks = again;
        }
        return marks;
    }

    /** Returns the highest number of a trailer; 0 if there is none. */
    private long readTrailers(final StorageFile file)
    {
        final UnsafeBuffer window = new UnsafeBuffer(new byte[Math.min(WINDOW_LENGTH, file.length())]);
        long highest = 0;
        for (long from = SegmentHeader.LENGTH; from < file.length(); from += window.capacity())
        {
            final int length = (int)Math.min(window.capacity(), file.length() - from);
            file.read((int)from, ByteBuffer.wrap(window.byteArray(), 0, length));
            for (int offset = 0; offset + SECTOR_LENGTH <= length; offset += SECTOR_LENGTH)
            {
                final int position = (int)from + offset;
                final long number = tagged.trailerAt(window, offset, position);
                trailers.set(position / SECTOR_LENGTH, 0 != number);
                highest = Math.max(highest, number);
                if (number > newest.number())
                {
                    newest.decode(window, offset);
                }
            }
        }
        return highest;
    }

    /** Whether the segment has any valid mark. */
    public boolean isMarked()
    {
        return isMarked;
    }

    /** Undefined unless {@link #isMarked()}. */
    public DurableMark newest()
    {
        return newest;
    }

    /** Up to where the newest mark vouches for frames. */
    public int durablePosition()
    {
        return isMarked ? newest.durablePosition() : SegmentHeader.LENGTH;
    }

    /** Whether a mark in the header is neither valid nor unwritten. Its sector is never torn, so that is damage. */
    public boolean isDamaged()
    {
        return isDamaged;
    }

    /**
     * Whether the header needs a trailer that is not there. No crash causes that, so damage has destroyed the end of
     * the log, and nobody knows how many frames went with the trailer.
     */
    public boolean isTrailerLost()
    {
        return isTrailerLost;
    }

    public boolean hasTrailers()
    {
        return !trailers.isEmpty();
    }

    /** Lets a new mark name the trailers while they stay, so that a start never takes them for remains of frames. */
    public void passTagTo(final DurableMark next)
    {
        if (hasTrailers())
        {
            next.tag(tagged.tag(), false);
        }
    }

    /** Whether a byte belongs to a valid sector of a trailer. */
    public boolean isTrailerAt(final int position)
    {
        return trailers.get(position / SECTOR_LENGTH);
    }

    /** Whether a segment has nothing but zeros and trailers from a position on. */
    boolean isEmptyFrom(final DirectBuffer segment, final int from)
    {
        int at = from;
        for (int sector = trailers.nextSetBit(from / SECTOR_LENGTH); sector >= 0;
            sector = trailers.nextSetBit(sector + 1))
        {
            if (!EntryFrame.isZero(segment, at, Math.max(0, sector * SECTOR_LENGTH - at)))
            {
                return false;
            }
            at = (sector + 1) * SECTOR_LENGTH;
        }
        return EntryFrame.isZero(segment, at, segment.capacity() - at);
    }

    /** End of the last byte in a range of the segment that is neither zero nor part of a trailer. */
    public int usedEnd(final DirectBuffer segment, final int from, final int to)
    {
        int end = to;
        while (end > from && (0 == segment.getByte(end - 1) || isTrailerAt(end - 1)))
        {
            end--;
        }
        return end;
    }
}
