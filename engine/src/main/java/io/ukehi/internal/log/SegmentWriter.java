package io.ukehi.internal.log;

import io.ukehi.internal.CoverageMark;
import io.ukehi.internal.Invariant;
import io.ukehi.internal.LatencyHistogram;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.Durability;
import org.agrona.concurrent.NanoClock;

/**
 * Writes appended entries to the files and forces them, in the order of the log. A segment is durable to its end before
 * the first byte of the next one is written. So an error in any segment but the last is damage, never the result of a
 * crash. With {@link Durability#ASYNC} it forces nothing, and "durable" means passed to the operating system, which
 * keeps written bytes when the process dies.
 * <p>
 * Used by one thread at a time: the flusher ({@link Durability#BATCH}) or the duty cycle.
 */
final class SegmentWriter
{
    private final DurableMark mark;
    private final NanoClock clock;
    /** Time that the disk takes for a batch. */
    final LatencyHistogram forceTimes = new LatencyHistogram();
    private final long bootId;
    /** Flags of every mark: {@link DurableMark#UNFORCED} or 0. */
    private final int flags;
    private final boolean isForcing;
    private LogSegment segment;
    private int offset;
    private boolean isHeaderDue;
    private long durableIndex;
    /** While damage is being repaired, marks keep this durable position, which is after the damage. */
    private int vouchedPosition;
    private long vouchedIndex;
    /** Sequence of {@link #segment}, for other threads. All earlier segments are completely in their files. */
    volatile long sequence;

    SegmentWriter(final DurableMark mark, final LogConfig config, final NanoClock clock)
    {
        this.clock = clock;
        this.mark = mark;
        this.bootId = config.bootId;
        this.flags = config.markFlags();
        this.isForcing = Durability.ASYNC != config.durability;
    }

    /**
     * Continues in a segment.
     *
     * @param newSegment to write to.
     * @param newOffset  up to which it is durable.
     * @param index      up to which the log is durable.
     * @param isFresh    whether the segment's header must still be written.
     */
    void reset(final LogSegment newSegment, final int newOffset, final long index, final boolean isFresh)
    {
        segment = newSegment;
        sequence = newSegment.sequence;
        offset = newOffset;
        durableIndex = index;
        isHeaderDue = isFresh;
        vouchedPosition = 0;
        vouchedIndex = 0;
    }

    /**
     * Continues in a segment with damage after its end, and perhaps intact entries after the damage. Marks still say
     * that all of this was durable. Otherwise the next start would take it for a torn tail.
     */
    void resetBeforeDamage(final LogSegment newSegment, final int newOffset, final long index)
    {
        final DurableMark note = new DurableMark();
        reset(newSegment, newOffset, index, false);
        if (note.read(newSegment.buffer()))
        {
            vouchedPosition = note.durablePosition();
            vouchedIndex = note.durableIndex();
        }
    }

    /** Makes everything up to a position durable, the end of the entry with this index. */
    void writeTo(final long position, final long index, final long commitIndex)
    {
        LogSegment next = segment.next;
        while (null != next && position > next.basePosition)
        {
            CoverageMark.FLUSH_ACROSS_SEGMENTS.hit();
            finish(commitIndex);
            segment = next;
            sequence = next.sequence;
            offset = SegmentHeader.LENGTH;
            Invariant.check(0 == vouchedPosition, "nothing is left behind in a segment that is full", sequence);
            isHeaderDue = true;
            next = segment.next;
        }
        write((int)(position - segment.basePosition), index, commitIndex);
    }

    /**
     * Writes the zeros at the end of a segment once more. Usually they are on the disk already. But if an earlier
     * process wrote them in a cut and its force failed, they may be in the page cache alone. The old bytes on the disk
     * would then appear after the end one day, and count as damage.
     */
    private void finish(final long commitIndex)
    {
        final int end = segment.end;
        if (!isForcing)
        {
            write(end, segment.lastIndex, commitIndex);
            return;
        }
        final int rest = segment.length - end;
        if (rest > 0)
        {
            segment.buffer().setMemory(end, rest, (byte)0);
            segment.file().write(end, rest);
        }
        if (end > offset)
        {
            write(end, segment.lastIndex, commitIndex);
        }
        else if (rest > 0)
        {
            segment.file().force();
        }
    }

    private void write(final int end, final long index, final long commitIndex)
    {
        Invariant.check(end >= offset && end <= segment.length, "what is written lies in the segment", end, offset);
        if (end == offset)
        {
            return;
        }
        if (isForcing)
        {
            force(end, index, commitIndex);
        }
        else
        {
            pass(end, index, commitIndex);
        }
    }

    private void force(final int end, final long index, final long commitIndex)
    {
        putMark(0, commitIndex);
        final long beganNs = clock.nanoTime();
        segment.file().write(offset, end - offset);
        segment.file().force();
        forceTimes.record(clock.nanoTime() - beganNs, 1);
        offset = end;
        durableIndex = index;
    }

    /**
     * Writes a batch, and then a mark that covers it. Nothing is forced here, so the mark need not wait for the next
     * batch.
     */
    private void pass(final int end, final long index, final long commitIndex)
    {
        if (isHeaderDue)
        {
            segment.file().write(0, SegmentHeader.LENGTH);
            isHeaderDue = false;
        }
        segment.file().write(offset, end - offset);
        offset = end;
        durableIndex = index;
        segment.file().write(put(flags, commitIndex), StorageFile.SECTOR_LENGTH);
    }

    /**
     * The mark calls no entry committed that is not durable. The mark may survive although the batch does not, and
     * other entries may then take its place.
     */
    private void putMark(final int newFlags, final long commitIndex)
    {
        final int sector = put(flags | newFlags, Math.min(commitIndex, durableIndex));
        if (isHeaderDue)
        {
            segment.file().write(0, SegmentHeader.LENGTH);
            isHeaderDue = false;
        }
        else
        {
            segment.file().write(sector, StorageFile.SECTOR_LENGTH);
        }
    }

    private int put(final int newFlags, final long commitIndex)
    {
        return mark.put(segment.buffer(), newFlags, Math.max(durableIndex, vouchedIndex),
            Math.max(offset, vouchedPosition), commitIndex, bootId);
    }

    /** Writes and forces a mark, with {@link DurableMark#CLEAN} or 0. */
    void forceMark(final int newFlags, final long commitIndex)
    {
        putMark(newFlags, commitIndex);
        segment.file().force();
    }
}
