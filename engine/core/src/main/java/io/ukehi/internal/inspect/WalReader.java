package io.ukehi.internal.inspect;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.legacy.OlderSegmentScan;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.FoundSegments;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.SegmentsFile;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.SegmentScan;
import io.ukehi.internal.segment.WalEntry;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.StorageException;
import io.ukehi.log.WalFault;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the log in a data directory, entry by entry, in native and older formats. It changes nothing and needs no lock.
 * It ends at the first damage, and {@link #report()} says where and why.
 * <p>
 * While a node runs on the directory, the reader sees what has been written so far, and an unfinished write may look
 * like a torn tail. If the node discards a segment that is being read, the reader throws a {@link StorageException}.
 * One thread; allocates.
 */
public final class WalReader implements AutoCloseable
{
    private final Storage storage;
    private final HardStateFile.HardState hardState;
    private final IdentityFile.Identity identity;
    private final DoubtFile.Doubt doubt;
    private final List<SegmentReport> reports = new ArrayList<>();
    private final List<SegmentReport> unused = new ArrayList<>();
    private final List<WalFault> faults = new ArrayList<>();
    private final LogTail tail = new LogTail();
    /** Sequence of the newest segment that should exist. */
    private final long newestExpected;
    private long brokenSequence = SegmentScan.NO_SEQUENCE;
    private final FoundSegments files;
    private final List<SegmentScan> scans;
    private SegmentScan scan;
    private final PayloadRun block = new PayloadRun(Block.MAX_COUNT);
    private WalEntry entry;
    private int position;
    private long firstIndex;
    private long segmentFirstIndex;
    private long segmentFirstTerm;
    private long count;
    private int largest;
    private boolean hasHole;
    private boolean isDone;

    private WalReader(final Storage storage)
    {
        this.storage = storage;
        this.hardState = HardStateFile.inspect(storage, faults);
        this.identity = IdentityFile.inspect(storage, faults);
        this.doubt = DoubtFile.inspect(storage, faults);
        // Read before the files are listed, because a running node creates the file before it updates this record.
        final long newest = SegmentsFile.inspect(storage, faults);
        this.newestExpected =
            SegmentScan.NO_SEQUENCE == newest && null != identity && hardState.term() > 0 ? 0 : newest;
        // The boot id is unknown here.
        this.files = FoundSegments.open(storage, null == identity ? 0 : identity.logId(), bootId -> false, false);
        this.scans = files.scans();
        for (final StorageFile file : files.unused())
        {
            unused.add(unusedReport(file));
        }
    }

    /** Opens a directory for reading; a node may use it. */
    public static WalReader open(final Path directory)
    {
        return new WalReader(new ReadOnlyStorage(directory));
    }

    /** Opens a storage for reading. The caller closes it. */
    public static WalReader open(final Storage storage)
    {
        return new WalReader(storage);
    }

    /** Reads a directory from beginning to end, and reports what it contains. */
    public static WalReport inspect(final Path directory)
    {
        return inspect(new ReadOnlyStorage(directory));
    }

    /** As {@link #inspect(Path)}, for a storage. */
    public static WalReport inspect(final Storage storage)
    {
        try (WalReader reader = open(storage))
        {
            return reader.report();
        }
    }

    private static SegmentReport unusedReport(final StorageFile file)
    {
        return new SegmentReport(file.name(), WalFormat.UNUSED, SegmentFiles.sequenceOf(file.name()), file.length(),
            0, 0, 0, 0, 0, 0, RecoveryCase.UNUSED_SEGMENT);
    }

    /** Moves to the next entry. Returns false after the last one, or if damage ends the log. */
    public boolean next()
    {
        if (0 != block.count() && block.next(1))
        {
            entry = alone(entry, 1);
            return true;
        }
        return nextFrame();
    }

    /** The first command of the {@link #block}, with the payload that it would have in a frame of its own. */
    private WalEntry alone(final WalEntry before, final int distance)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[block.payloadLength(1)]);
        block.limit(1);
        block.writeTo(payload, 0);
        block.next(0);
        return new WalEntry(before.index() + distance, before.term(), before.token() + distance,
            before.clusterTimeNs(), before.type(), payload);
    }

    /** As {@link #next}, but passes over the other entries of the present frame. */
    public boolean nextFrame()
    {
        block.clear();
        while (!isDone)
        {
            if (null == scan && !beginSegment())
            {
                break;
            }
            final int at = scan.end();
            if (null == scan.ending() && scan.next(tail))
            {
                entry = scan.entryAt(at);
                onFrame();
                return true;
            }
            endSegment();
        }
        return false;
    }

    private boolean beginSegment()
    {
        if (position == scans.size())
        {
            isDone = true;
            final WalFault missing = files.missing(newestExpected, tail.index());
            if (null != missing)
            {
                faults.add(missing);
                hasHole = true;
            }
            return false;
        }
        scan = scans.get(position);
        count = 0;
        scan.begin(tail, 0 == position ? SegmentScan.NO_SEQUENCE : scans.get(position - 1).sequence());
        checkUnusedBytes();
        segmentFirstIndex = tail.index() + 1;
        firstIndex = 0 == position ? segmentFirstIndex : firstIndex;
        return true;
    }

    /** Finds damage to unused bytes, which loses no entry. */
    private void checkUnusedBytes()
    {
        if (null != scan.ending() || scan.format().isOlder())
        {
            return;
        }
        final String name = scan.file().name();
        if (!files.mark().areValidOrUnwritten(scan.file().head()))
        {
            faults.add(new WalFault(RecoveryCase.BAD_MARK, name, StorageFile.SECTOR_LENGTH, 0, null, null,
                "damaged, or torn by a crash; the other copy counts"));
        }
        if (!SegmentHeader.isRestZero(scan.file().head()))
        {
            faults.add(new WalFault(RecoveryCase.BAD_PADDING, name, 3L * StorageFile.SECTOR_LENGTH, 0, null, null,
                "in the segment's header"));
        }
    }

    private void onFrame()
    {
        if (0 == count)
        {
            segmentFirstTerm = entry.term();
        }
        final int more = (int)(tail.index() - entry.index());
        count += 1 + more;
        largest = Math.max(largest, entry.payload().capacity());
        block.ofFrame(entry.type(), more, entry.payload(), 0, entry.payload().capacity());
        entry = 0 == more ? entry : alone(entry, 0);
    }

    private void endSegment()
    {
        if (null != scan.fault())
        {
            checkHeld();
        }
        final boolean isRead = count > 0 || null == scan.fault();
        final long first = isRead ? segmentFirstIndex : claimedFirstIndex(scan);
        reports.add(new SegmentReport(
            scan.file().name(), scan.format(), scan.sequence(), scan.file().length(), scan.end(), count,
            first, isRead ? tail.index() : first - 1,
            0 == count ? 0 : segmentFirstTerm, 0 == count ? 0 : tail.term(), scan.ending()));
        position++;
        scan.file().release();
        if (null != scan.fault())
        {
            faults.add(scan.fault());
            brokenSequence = scan.sequence();
            hasHole = true;
            isDone = true;
            while (position < scans.size())
            {
                reports.add(unreached(scans.get(position++)));
            }
        }
        scan = null;
    }

    /** A node discards the oldest segment first. While that one exists, all others are unchanged. */
    private void checkHeld()
    {
        final String oldest = scans.getFirst().file().name();
        if (!storage.exists(oldest))
        {
            throw new StorageException("the node discarded " + oldest + " while it was being read: try again");
        }
    }

    private static SegmentReport unreached(final SegmentScan scan)
    {
        final long first = claimedFirstIndex(scan);
        return new SegmentReport(scan.file().name(), scan.format(), scan.sequence(), scan.file().length(), 0, 0,
            first, first - 1, 0, 0, null);
    }

    /** First index in the header of a segment that does not continue the log; 0 if the header is not valid. */
    private static long claimedFirstIndex(final SegmentScan scan)
    {
        final StorageFile file = scan.file();
        if (scan instanceof final OlderSegmentScan older)
        {
            return older.claimedFirstIndex();
        }
        return file.length() >= SegmentHeader.LENGTH &&
            null == SegmentHeader.fault(new Crc32c(), file.head()) ?
            SegmentHeader.firstIndex(file.head()) : 0;
    }

    /** The current entry. Its payload is valid until the next one is read. */
    public WalEntry entry()
    {
        Invariant.check(null != scan && count > 0, "next() has moved to an entry");
        return entry;
    }

    /** The current entry, and those after it in its frame. A caller that changes it goes on with {@link #nextFrame}. */
    public PayloadRun block()
    {
        return block;
    }

    /** As {@link FoundSegments#before}. Reads the remaining entries first. */
    public List<String> segmentsBeforeLog(final long snapshotIndex)
    {
        return !report().hasHole() || SegmentScan.NO_SEQUENCE == brokenSequence ?
            List.of() : files.before(brokenSequence, tail.index(), newestExpected, () -> snapshotIndex);
    }

    /** The report on the whole log. Reads the remaining entries first. */
    public WalReport report()
    {
        while (nextFrame())
        {
            // Counted along the way.
        }
        final List<SegmentReport> all = new ArrayList<>(reports);
        all.addAll(unused);
        return new WalReport(
            List.copyOf(all),
            0 == firstIndex ? 1 : firstIndex,
            tail.index(),
            tail.term(),
            largest,
            List.copyOf(faults),
            hasHole,
            mark(),
            hardState,
            identity,
            doubt);
    }

    private WalReport.Mark mark()
    {
        final DurableMark mark = files.mark();
        return null == files.markFile() ? null : new WalReport.Mark(files.markFile(), mark.durableIndex(),
            mark.durablePosition(), mark.commitIndex(), mark.bootId(), mark.isClean(), mark.isUnsynced());
    }

    /** Length of the native segments, in bytes; 0 if there is none. */
    public int nativeSegmentLength()
    {
        for (final SegmentScan each : scans)
        {
            if (each.format().isNative() && BitUtil.isAligned(each.file().length(), SegmentHeader.LENGTH))
            {
                return each.file().length();
            }
        }
        return 0;
    }

    /** The last entry of the present frame, which the next one must follow. */
    public LogTail tail()
    {
        return tail;
    }

    /** Moves the reader before its first entry, so that {@link #tail()} is the entry before the log. */
    public void begin()
    {
        Invariant.check(0 == position && null == scan, "nothing was read yet");
        beginSegment();
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(files);
    }
}
