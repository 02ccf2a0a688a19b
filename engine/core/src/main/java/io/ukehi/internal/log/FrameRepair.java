package io.ukehi.internal.log;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Replaces damaged frames by those of another member, in place. Committed entries are the same bytes on every member.
 * The new frames must fit between their neighbours, in length and in the chain of checksums; otherwise nothing is
 * changed. Duty-cycle thread; waits for the disk, which is rare.
 */
final class FrameRepair
{
    private final SealedReader reader;
    private final Storage storage;
    private final long logId;
    private final Crc32c crc = new Crc32c();
    private final LogTail link = new LogTail();

    FrameRepair(final Storage storage, final SealedReader reader, final long logId)
    {
        this.logId = logId;
        this.storage = storage;
        this.reader = reader;
    }

    /**
     * Repairs a sealed segment with the part of the run that belongs to it.
     *
     * @param segment that contains the run's current entry.
     * @param next    the segment after it.
     * @param run     of verified frames, positioned at the first one to be stored.
     * @return whether the frames fitted; then they are durable.
     */
    boolean repair(final LogSegment segment, final LogSegment next, final LogCursor run)
    {
        Invariant.check(!segment.isWritable, "a sealed segment is repaired", segment.sequence);
        final long index = run.index();
        reader.open(segment);
        final int position = reader.locate(segment, index);
        if (position < 0 || !setLink(segment, index))
        {
            return false;
        }
        final int length = follow(segment, run);
        if (length <= 0 || position + length > segment.end || !fitsWhatFollows(segment, next, position + length))
        {
            return false;
        }
        store(segment, position, run.buffer(), run.frameOffset(), length);
        reader.open(segment);
        Invariant.check(reader.isEntry(segment, position, index), "what was stored can be read", index);
        return true;
    }

    /** After a repair of a segment: the next entry if it is damaged as well, otherwise 0. */
    long nextDamaged(final LogSegment segment)
    {
        final long index = link.index() + 1;
        return index > segment.lastIndex || reader.read(segment, index, link) ? 0 : index;
    }

    /** Reads the entry before; false if it is damaged as well. */
    private boolean setLink(final LogSegment segment, final long index)
    {
        if (index == segment.firstIndex)
        {
            link.set(segment.before);
            return true;
        }
        return reader.read(segment, index - 1, link);
    }

    /** Length of the frames that belong to the segment; 0 if they do not continue the chain. */
    private int follow(final LogSegment segment, final LogCursor run)
    {
        final DirectBuffer source = run.buffer();
        int at = run.frameOffset();
        while (at < run.limit() && link.index() < segment.lastIndex)
        {
            if (!link.isFollowedBy(source, at))
            {
                return 0;
            }
            link.set(source, at);
            at += EntryFrame.alignedLength(source, at);
        }
        return at - run.frameOffset();
    }

    private boolean fitsWhatFollows(final LogSegment segment, final LogSegment next, final int end)
    {
        if (link.index() == segment.lastIndex)
        {
            return end == segment.end && next.before.isSame(link);
        }
        return end < segment.end && (!reader.isEntry(segment, end, link.index() + 1) || reader.follows(link, end));
    }

    private void store(
        final LogSegment segment, final int position, final DirectBuffer source, final int offset, final int length)
    {
        try (StorageFile file = storage.open(segment.file().name(), Storage.Mapping.PRIVATE))
        {
            // Whole pages, because the kernel cannot change a part of one that it cannot read. The damage may continue
            // after the last frame, where a start expects zeros.
            final int end = position + length;
            final int from = position - position % StorageFile.PAGE_LENGTH;
            final int to = end == segment.end ? segment.length : BitUtil.align(end, StorageFile.PAGE_LENGTH);
            final byte[] pages = new byte[to - from];
            file.read(from, ByteBuffer.wrap(pages, 0, position - from));
            source.getBytes(offset, pages, position - from, length);
            file.read(end, ByteBuffer.wrap(pages, end - from, Math.min(to, segment.end) - end));
            file.write(from, pages, 0, pages.length);
            // The scrub reports a damaged header as damage of the first entry.
            if (null != SegmentHeader.fault(crc, file.head()))
            {
                SegmentHeader.rewrite(file, segment.sequence, logId, segment.before);
            }
            file.fsync();
        }
    }
}
