package io.ukehi.internal.log;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.legacy.OlderSegmentScan;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.NativeSegmentScan;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.SegmentMarks;
import io.ukehi.internal.segment.SegmentScan;
import io.ukehi.log.RecoveryCase;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Finds the highest index that a damaged log may have acknowledged. The result is never too low, and usually exact.
 * <p>
 * It looks for intact frames after the damage, at every place where one may begin. Where no frame is intact, the
 * bytes may have been blocks of empty commands. It also uses durable marks and the headers of later segments. If a
 * segment holds zeros where a mark vouches for frames, or has lost its trailer, no bound is known. Nor is one
 * if the newest segment has the content of another file.
 * <p>
 * A reused segment ({@link SpareSegments}) may hold frames of its earlier use. Their indexes are below its first one,
 * so they do not count.
 */
final class DamageExtent
{
    private final Crc32c crc = new Crc32c();
    private final LogTail link = new LogTail();
    /** The entries at the present place begin after this one, or earlier. */
    private long highest;
    /** No entry before the present segment has a higher index. */
    private long bound;

    private DamageExtent(final long lastGoodIndex)
    {
        highest = lastGoodIndex;
        bound = lastGoodIndex;
    }

    /**
     * Finds that index.
     *
     * @param lastGood index of the last entry before the damage.
     * @param scans    the segments from the damaged one on.
     * @param files    to which the scans belong.
     */
    static long highestIndex(final long lastGood, final List<SegmentScan> scans, final FoundSegments files)
    {
        final DamageExtent extent = new DamageExtent(lastGood);
        for (final SegmentScan scan : scans)
        {
            if (scan instanceof final NativeSegmentScan segment &&
                (segment.marks().isTrailerLost() || scan == scans.getLast() && extent.isOtherFile(segment, lastGood)))
            {
                return DoubtFile.UNBOUNDED;
            }
            extent.addSegment(scan, lastGood);
            extent.bound = Math.max(extent.bound, extent.highest);
            scan.file().release();
        }
        final boolean isMarked = null != files.markFile();
        if (RecoveryCase.LOST_FRAMES == scans.getFirst().ending() && !(isMarked && files.mark().isClean()))
        {
            return DoubtFile.UNBOUNDED;
        }
        return isMarked ?
            Math.max(extent.bound, Math.max(files.mark().durableIndex(), files.mark().commitIndex())) :
            extent.bound;
    }

    /** Whether an intact header shows the content of another file, which says nothing about what was lost here. */
    private boolean isOtherFile(final NativeSegmentScan segment, final long lastGood)
    {
        final DirectBuffer head = segment.file().head();
        return segment.end() < SegmentHeader.LENGTH && head.capacity() >= SegmentHeader.LENGTH &&
            null == SegmentHeader.fault(crc, head) && segment.claimedFirstIndex() <= lastGood;
    }

    private void addSegment(final SegmentScan scan, final long lastGood)
    {
        final DirectBuffer buffer = scan.file().buffer();
        if (scan instanceof final OlderSegmentScan older)
        {
            highest = older.highestIndexAfter(highest);
        }
        else if (scan instanceof final NativeSegmentScan segment && buffer.capacity() > SegmentHeader.LENGTH)
        {
            final long firstIndex = null == SegmentHeader.fault(crc, buffer) ? SegmentHeader.firstIndex(buffer) : 0;
            // A valid header replaces the estimate for the segment before, which would hide the frames of this one.
            final boolean isExact = 0 != firstIndex && scan.end() <= SegmentHeader.LENGTH &&
                !isOtherFile(segment, lastGood);
            highest = isExact ? firstIndex - 1 : Math.max(highest, firstIndex - 1);
            addFrames(buffer, segment.marks(), Math.max(SegmentHeader.LENGTH, scan.end()), firstIndex);
        }
    }

    private void addFrames(final DirectBuffer buffer, final SegmentMarks marks, final int from, final long firstIndex)
    {
        int counted = from;
        int at = from;
        // Where frames of the file's earlier use begin, if they reach to its end; otherwise its length.
        int end = buffer.capacity();
        while (at <= buffer.capacity() - EntryFrame.HEADER_LENGTH)
        {
            if (isFrame(buffer, at, counted))
            {
                highest = EntryFrame.lastIndex(buffer, at);
                at += EntryFrame.alignedLength(buffer, at);
                counted = at;
                end = buffer.capacity();
            }
            else if (EntryFrame.index(buffer, at) < firstIndex &&
                EntryFrame.isIntact(crc, buffer, at, buffer.capacity() - at))
            {
                end = Math.min(end, at);
                at += EntryFrame.alignedLength(buffer, at);
            }
            else
            {
                end = 0 == buffer.getLong(at) || marks.isTrailerAt(at) ? end : buffer.capacity();
                at += EntryFrame.ALIGNMENT;
            }
        }
        end = marks.usedEnd(buffer, counted, end);
        // The last of these bytes may begin a block of empty commands, whose table has only zeros.
        highest += end == counted ? 0 : EntryFrame.maxCountIn(end - counted) + Block.MAX_COUNT;
    }

    /** A command may look like a frame. A real one has a possible index, and fits the frame before it or after it. */
    private boolean isFrame(final DirectBuffer buffer, final int at, final int counted)
    {
        final long index = EntryFrame.index(buffer, at);
        if (index <= highest || index > highest + 1 + EntryFrame.maxCountIn(at - counted) ||
            !EntryFrame.isIntact(crc, buffer, at, buffer.capacity() - at))
        {
            return false;
        }
        link.set(buffer, at);
        final int next = at + EntryFrame.alignedLength(buffer, at);
        return at == counted || EntryFrame.previousCrc(buffer, at) == EntryFrame.crc(buffer, counted) ||
            next <= buffer.capacity() - EntryFrame.HEADER_LENGTH && link.isFollowedBy(buffer, next);
    }
}
