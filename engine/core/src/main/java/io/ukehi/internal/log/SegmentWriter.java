package io.ukehi.internal.log;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.SegmentMarks;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.internal.timing.LatencyHistogram;
import io.ukehi.log.Durability;
import org.agrona.concurrent.NanoClock;

/**
 * Writes appended entries to the files and fsyncs them, in the order of the log. A segment is durable to its end before
 * the first byte of the next one is written. So an error in any segment but the last is damage, never the result of a
 * crash. With {@link Durability#ASYNC} it fsyncs nothing, and "durable" means passed to the operating system, which
 * keeps written bytes when the process dies.
 * <p>
 * An fsynced batch comes with a mark that vouches for the batches before it. The mark goes into the header, or becomes
 * one of the {@link Trailers}. The first two trailers go into the header, too: the first tells recovery their tag, and
 * the second that a trailer is durable and must be found. Before the trailers are removed, an fsynced mark in the
 * header records that no trailer is required any more. So the disk has the newest mark or the one before at every
 * moment, as it has without trailers.
 * <p>
 * Used by one thread at a time: the flusher ({@link Durability#BATCH}) or the duty cycle.
 */
final class SegmentWriter
{
    /** The longest time for which a mapped log without fsyncs may not notice that its file system has stopped. */
    static final long SYSTEM_CALL_INTERVAL_NS = 10_000_000L;

    private final DurableMark mark;
    private final Trailers trailers;
    private final NanoClock clock;
    /** Time that the disk takes for a batch. */
    final LatencyHistogram fsyncTimes = new LatencyHistogram();
    final FsyncPace pace;
    private final long bootId;
    /** Flags of every mark: {@link DurableMark#UNSYNCED} or 0. */
    private final int flags;
    private final boolean isSyncing;
    private final boolean isMapped;
    private long systemCallNs;
    private LogSegment segment;
    private int offset;
    private boolean isHeaderDue;
    private long durableIndex;
    /**
     * While damage is being repaired: the marks that were found, whose durable position is after the damage. No trailer
     * is written then, because it would overwrite intact entries. Otherwise null.
     */
    private SegmentMarks beforeRepair;
    /** Sequence of {@link #segment}, for other threads. All earlier segments are completely in their files. */
    volatile long sequence;

    SegmentWriter(final DurableMark mark, final LogConfig config, final NanoClock clock)
    {
        this.clock = clock;
        this.mark = mark;
        this.trailers = new Trailers(config);
        this.pace = new FsyncPace(config.fsyncPauseNs);
        this.bootId = config.cacheId();
        this.flags = config.markFlags();
        this.isSyncing = Durability.ASYNC != config.durability;
        this.isMapped = config.isMapped;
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
        Invariant.check(!trailers.isInUse(), "written data changes only without trailers", sequence);
        segment = newSegment;
        sequence = newSegment.sequence;
        offset = newOffset;
        durableIndex = index;
        isHeaderDue = isFresh;
        beforeRepair = null;
    }

    /**
     * Continues in a segment with damage after its end, and perhaps intact entries after the damage. Marks still say
     * that all of this was durable. Otherwise the next start would take it for a torn tail.
     */
    void resetBeforeDamage(final LogSegment newSegment, final int newOffset, final long index)
    {
        reset(newSegment, newOffset, index, false);
        beforeRepair = SegmentMarks.of(newSegment.file());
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
            Invariant.check(null == beforeRepair, "nothing is left behind in a segment that is full", sequence);
            isHeaderDue = true;
            next = segment.next;
        }
        write((int)(position - segment.basePosition), index, commitIndex, null == beforeRepair);
    }

    /**
     * Writes the zeros at the end of a segment once more. Usually they are on the disk already. But if an earlier
     * process wrote them in a truncation and its fsync failed, they may be in the page cache alone. The old bytes on
     * the disk would then appear after the end one day, and count as damage.
     */
    private void finish(final long commitIndex)
    {
        final int end = segment.end;
        if (!isSyncing)
        {
            write(end, segment.lastIndex, commitIndex, false);
            return;
        }
        final int rest = segment.length - end;
        endTrailers(commitIndex);
        if (rest > 0)
        {
            segment.buffer().setMemory(end, rest, (byte)0);
            segment.file().bypassMappingOnce();
            segment.file().write(end, rest);
        }
        if (end > offset)
        {
            write(end, segment.lastIndex, commitIndex, false);
        }
        else if (rest > 0)
        {
            // With one more mark, neither of the two in the header needs a trailer.
            fsyncMark(0, commitIndex);
        }
    }

    private void write(final int end, final long index, final long commitIndex, final boolean mayTrail)
    {
        Invariant.check(end >= offset && end <= segment.length, "what is written lies in the segment", end, offset);
        if (end == offset)
        {
            return;
        }
        if (isSyncing)
        {
            fsync(end, index, commitIndex, mayTrail);
        }
        else
        {
            pass(end, index, commitIndex);
        }
    }

    private void fsync(final int end, final long index, final long commitIndex, final boolean mayTrail)
    {
        final long beganNs = clock.nanoTime();
        if (trailers.isReachedBy(end))
        {
            CoverageMark.TRAILER_REACHED.hit();
            endTrailers(commitIndex);
        }
        final int trailer = mayTrail ? trailers.place(offset, end, segment.length) : Trailers.NONE;
        if (Trailers.NONE == trailer)
        {
            endTrailers(commitIndex);
        }
        nextSynced(0, commitIndex);
        if (Trailers.NONE != trailer)
        {
            trailers.tag(mark);
        }
        if (!trailers.isNeeded())
        {
            writeToHeader();
        }
        segment.file().write(offset, end - offset);
        if (Trailers.NONE != trailer)
        {
            trailers.write(segment.file(), end, trailer, mark);
        }
        segment.file().fsync();
        final long nowNs = clock.nanoTime();
        fsyncTimes.record(nowNs - beganNs, 1);
        pace.onFsync(end - offset, beganNs, nowNs);
        offset = end;
        durableIndex = index;
    }

    /** Moves the mark back into the header, and removes the trailers. The next fsync makes the removal durable. */
    void endTrailers(final long commitIndex)
    {
        if (trailers.isNeeded())
        {
            fsyncMark(0, commitIndex);
        }
        if (trailers.isInUse())
        {
            trailers.erase(segment.file(), offset);
        }
    }

    /**
     * Writes a batch, and then a mark that covers it. Nothing is fsynced here, so the mark need not wait for the next
     * batch.
     */
    private void pass(final int end, final long index, final long commitIndex)
    {
        if (isHeaderDue)
        {
            segment.file().write(0, SegmentHeader.LENGTH);
            isHeaderDue = false;
        }
        if (isMapped)
        {
            bypassMappingIfDue(clock.nanoTime());
        }
        segment.file().write(offset, end - offset);
        offset = end;
        durableIndex = index;
        next(0, commitIndex);
        segment.file().write(mark.putInHeader(segment.buffer()), StorageFile.SECTOR_LENGTH);
    }

    private void bypassMappingIfDue(final long nowNs)
    {
        // The clock may begin at a negative value.
        if (Math.abs(nowNs - systemCallNs) >= SYSTEM_CALL_INTERVAL_NS)
        {
            systemCallNs = nowNs;
            segment.file().bypassMappingOnce();
        }
    }

    /**
     * The mark calls no entry committed that is not durable. The mark may survive although the batch does not, and
     * other entries may then take its place.
     */
    private void nextSynced(final int newFlags, final long commitIndex)
    {
        next(newFlags, Math.min(commitIndex, durableIndex));
    }

    private void writeToHeader()
    {
        final int sector = mark.putInHeader(segment.buffer());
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

    private void next(final int newFlags, final long commitIndex)
    {
        if (null == beforeRepair || !beforeRepair.isMarked())
        {
            mark.next(flags | newFlags, durableIndex, offset, commitIndex, bootId);
            return;
        }
        mark.next(flags | newFlags, Math.max(durableIndex, beforeRepair.newest().durableIndex()),
            Math.max(offset, beforeRepair.durablePosition()), commitIndex, bootId);
        beforeRepair.passTagTo(mark);
    }

    /** Writes and fsyncs a mark in the header, with {@link DurableMark#CLEAN} or 0. */
    void fsyncMark(final int newFlags, final long commitIndex)
    {
        nextSynced(newFlags, commitIndex);
        writeToHeader();
        segment.file().fsync();
    }
}
