package io.ukehi.internal.log;

import io.ukehi.internal.legacy.OlderLogs;
import io.ukehi.internal.legacy.OlderSegmentScan;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.NativeSegmentScan;
import io.ukehi.internal.segment.RecoveryTable;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.SegmentMarks;
import io.ukehi.internal.segment.SegmentScan;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.WalFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * The segment files of a directory, the oldest first, opened for reading, with a scan for each. Nothing is changed. One
 * thread; allocates.
 */
public final class FoundSegments implements AutoCloseable
{
    private final List<StorageFile> files = new ArrayList<>();
    private final List<WalFormat> formats = new ArrayList<>();
    private final List<SegmentScan> scans = new ArrayList<>();
    /** Of the used files; null for an older format. */
    private final List<SegmentMarks> marks = new ArrayList<>();
    private final List<Long> sequences = new ArrayList<>();
    private final DurableMark mark = new DurableMark();
    private int used;
    private String markFile;
    private boolean isSynced = true;

    private FoundSegments()
    {
    }

    /**
     * Opens the segments of a directory.
     *
     * @param logId  of the log to which they should belong; 0 for that of the first native segment.
     * @param isSameCache whether the page cache has lived on since a mark's boot id. If it has not, and the log was
     *               not closed cleanly, unsynced entries are lost.
     * @param isMarkExpected whether a log without any mark has lost unsynced entries, too.
     */
    public static FoundSegments open(
        final Storage storage, final long logId, final LongPredicate isSameCache, final boolean isMarkExpected)
    {
        final FoundSegments found = new FoundSegments();
        try
        {
            found.openFiles(storage);
            found.readMarks(isSameCache, isMarkExpected);
            found.addScans(logId);
        }
        catch (final Throwable thrown)
        {
            found.close();
            throw thrown;
        }
        return found;
    }

    private void openFiles(final Storage storage)
    {
        for (final String name : storage.list())
        {
            if (SegmentFiles.sequenceOf(name) >= 0)
            {
                sequences.add(SegmentFiles.sequenceOf(name));
            }
        }
        sequences.sort(null);
        for (final long sequence : sequences)
        {
            final StorageFile file = storage.open(SegmentFiles.fileName(sequence), Storage.Mapping.READ_ONLY);
            files.add(file);
            SegmentHeader.refuseIfLater(file.head(), file.name());
            formats.add(OlderLogs.formatOf(file, sequence));
            // Together they may be larger than the memory, so each is read when it is needed.
            file.release();
        }
        used = files.size();
        while (used > 0 && !formats.get(used - 1).isOlder() && SegmentFiles.isUnused(files.get(used - 1)))
        {
            used--;
        }
    }

    private void readMarks(final LongPredicate isSameCache, final boolean isMarkExpected)
    {
        for (int i = 0; i < used; i++)
        {
            final SegmentMarks found = formats.get(i).isOlder() ? null : SegmentMarks.of(files.get(i));
            marks.add(found);
            if (null != found && found.isMarked())
            {
                mark.set(found.newest());
                markFile = files.get(i).name();
            }
        }
        // The first native segment is fsynced before a term is stored. So without native segments no native entry was
        // lost.
        isSynced = null == markFile ? !isMarkExpected || isAllOlder() :
            !mark.isUnsynced() || mark.isClean() || isSameCache.test(mark.bootId());
    }

    private boolean isAllOlder()
    {
        return used > 0 && formats.subList(0, used).stream().allMatch(WalFormat::isOlder);
    }

    private void addScans(final long knownLogId)
    {
        long logId = knownLogId;
        for (int i = 0; i < used; i++)
        {
            final StorageFile file = files.get(i);
            final WalFormat format = formats.get(i);
            if (WalFormat.NATIVE == format && 0 == logId && file.length() >= SegmentHeader.LENGTH)
            {
                logId = SegmentHeader.logId(file.head());
            }
            scans.add(format.isOlder() ? new OlderSegmentScan(sequences.get(i), file, format) :
                new NativeSegmentScan(sequences.get(i), file, marks.get(i), logId, i == used - 1, isSynced));
        }
    }

    /** The term of a directory's last entry before any damage. */
    static long lastTerm(final Storage storage)
    {
        final LogTail tail = new LogTail();
        try (FoundSegments files = open(storage, 0, bootId -> false, false))
        {
            long sequenceBefore = SegmentScan.NO_SEQUENCE;
            for (final SegmentScan scan : files.scans())
            {
                boolean isEntry = scan.begin(tail, sequenceBefore);
                while (isEntry)
                {
                    isEntry = scan.next(tail);
                }
                scan.file().release();
                if (null != scan.fault())
                {
                    break;
                }
                sequenceBefore = scan.sequence();
            }
        }
        return tail.term();
    }

    /** The scans of all used segments. */
    public List<SegmentScan> scans()
    {
        return scans;
    }

    /** The newest files, if they were prepared and never used. */
    public List<StorageFile> unused()
    {
        return files.subList(used, files.size());
    }

    /**
     * The segments that lie before the log, if damage has ended the entries among them. A second copy into a directory
     * leaves such segments, which the member has removed meanwhile. The log begins with the last segment that a
     * snapshot reaches, so nothing is lost without them.
     *
     * @param broken        sequence of the segment in which the damage is.
     * @param lastIndex     of the entries before the damage.
     * @param newest        sequence of the newest segment that the member has made; later files are not the log's.
     * @param snapshotIndex of the newest intact snapshot. It is not asked for a log of one segment.
     * @return their names, the oldest first; empty if the damage is in the log itself.
     */
    public List<String> before(
        final long broken, final long lastIndex, final long newest, final LongSupplier snapshotIndex)
    {
        final long reached = used > 1 ? snapshotIndex.getAsLong() + 1 : 0;
        for (int i = used - 1; reached > 1 && i > 0 && sequences.get(i) >= broken; i--)
        {
            final long first = scans.get(i) instanceof final NativeSegmentScan scan ? scan.claimedFirstIndex() : 0;
            if (first > 1 && first <= reached && sequences.get(i) <= newest)
            {
                // Damage in this very segment counts only if it is that the segment does not continue the one before.
                final boolean isBefore =
                    sequences.get(i) > broken || RecoveryCase.BROKEN_SEQUENCE == scans.get(i).ending();
                return isBefore && lastIndex < reached &&
                    IntStream.range(0, i).allMatch(at -> endsBefore(at, reached)) ?
                    files.subList(0, i).stream().map(StorageFile::name).toList() : List.of();
            }
        }
        return List.of();
    }

    /** Whether neither the header nor a mark of a segment shows an entry from an index on. */
    private boolean endsBefore(final int segment, final long index)
    {
        final SegmentMarks found = marks.get(segment);
        return (!(scans.get(segment) instanceof final NativeSegmentScan scan) || scan.claimedFirstIndex() <= index) &&
            (null == found || !found.isMarked() || found.newest().durableIndex() < index);
    }

    /** Describes a result of {@link #before} for people. */
    public static String describeLeftOver(final List<String> names)
    {
        return "The segments up to " + names.getLast() + " are damaged, or left over from an earlier copy into this " +
            "directory. A snapshot has their commands";
    }

    /** Sequence for a new segment. */
    public long nextSequence()
    {
        return 0 == used ? 0 : sequences.get(used - 1) + 1;
    }

    /**
     * Sequence of the newest segment, used or prepared, before which none is missing. A file that is too short does not
     * count: its preparation was not finished, or it is damaged.
     *
     * @return {@link SegmentScan#NO_SEQUENCE} if there is none.
     */
    private long lastSequence()
    {
        if (0 == used)
        {
            return SegmentScan.NO_SEQUENCE;
        }
        int end = files.size();
        while (end > used && files.get(end - 1).length() < SegmentHeader.LENGTH)
        {
            end--;
        }
        int last = used;
        while (last < end && sequences.get(last) == sequences.get(last - 1) + 1)
        {
            last++;
        }
        return sequences.get(last - 1);
    }

    /**
     * Finds out whether the newest segments are missing, or all of them. Missing files leave no other trace.
     *
     * @param newest    sequence of the newest segment that may have been used; {@link SegmentScan#NO_SEQUENCE} if none
     *                  must exist.
     * @param lastIndex of the entries that were read.
     * @return null if nothing is missing.
     */
    public WalFault missing(final long newest, final long lastIndex)
    {
        final long last = lastSequence();
        if (last >= newest)
        {
            return null;
        }
        return new WalFault(
            isSynced ? RecoveryCase.MISSING_SEGMENT : RecoveryCase.UNFORCED_TAIL,
            SegmentFiles.fileName(last + 1), 0, lastIndex + 1, null, null,
            SegmentScan.NO_SEQUENCE == last ? "the directory had a log, but all its segments are missing" :
                "the log went on up to " + SegmentFiles.fileName(newest) + ", but the last remaining segment is " +
                    SegmentFiles.fileName(last));
    }

    /** The newest mark; undefined if {@link #markFile()} is null. */
    public DurableMark mark()
    {
        return mark;
    }

    /** Name of the file with the newest mark; null if there is none. */
    public String markFile()
    {
        return markFile;
    }

    /** Whether the marks can be trusted; see {@link RecoveryTable}. */
    public boolean isSynced()
    {
        return isSynced;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(files);
    }
}
