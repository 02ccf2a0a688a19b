package io.ukehi.internal.log;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.RecoveryTable;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.SegmentMarks;
import io.ukehi.internal.segment.SegmentScan;
import io.ukehi.internal.storage.DamagedFiles;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.StorageException;
import io.ukehi.log.WalFault;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Reads a log at a start, after a clean close or a crash, and prepares it for further entries.
 * <p>
 * It follows the entries from the first segment to the last: each must be intact and continue the one before. {@link
 * RecoveryTable} classifies the place where they end, and the kind of the result says what happens:
 * <ul>
 *   <li><b>clean</b>: nothing to do;</li>
 *   <li><b>torn</b>: bytes of a batch that was never reported durable. They are overwritten with zeros, and these are
 *   fsynced before anything is appended. Otherwise a later start could take a surviving frame for a valid one;</li>
 *   <li><b>unforced</b>: an {@code ASYNC} log lost entries because the machine stopped. The rest is set aside, and the
 *   node is in doubt;</li>
 *   <li><b>damaged</b>: by {@link CorruptionPolicy} the start is refused with nothing changed, or the rest is set aside
 *   as well.</li>
 * </ul>
 * Recovery first reads everything, then writes the {@link DoubtFile}, then sets files aside, then truncates the log.
 * After an interruption the next start finds the same damage, or a log that is truncated already, and the doubt.
 * <p>
 * After {@code LOST_FRAMES}, {@code MISSING_SEGMENT} or a destroyed trailer, the member cannot tell how many entries it
 * has lost, so its doubt has no highest index. If the file {@code segments} has no valid copy, recovery assumes that a
 * directory with a stored term or with snapshots has had a log.
 */
final class LogRecovery
{
    final List<LogSegment> segments;
    final TermIndex terms;
    final DurableMark mark;
    final LogTail tail;
    SegmentSupply supply;
    RecoveryReport report;
    /** Intact entries after the damage that stay in place; null if there are none. */
    DetachedTail detached;
    private final Storage storage;
    private final LogConfig config;
    private final SegmentsFile segmentsFile;
    private final FoundLog found;
    private final FoundSegments files;
    private final SegmentScan broken;
    /** The node was in doubt when its last run ended, perhaps in the middle of a repair. */
    private boolean isRepairUnsure;
    /** The marks of the newest segment as it was found; null if recovery has created that segment. */
    private SegmentMarks marks;
    private int tornBytes;
    private List<String> setAside = List.of();

    private LogRecovery(final Storage storage, final LogConfig config, final SegmentsFile segmentsFile)
    {
        this.storage = storage;
        this.config = config;
        this.segmentsFile = segmentsFile;
        this.found = FoundLog.read(storage, config, segmentsFile);
        this.files = found.files;
        this.segments = found.segments;
        this.terms = found.terms;
        this.mark = files.mark();
        this.tail = found.tail;
        this.broken = found.broken;
    }

    static LogRecovery recover(final Storage storage, final LogConfig config, final NanoClock clock)
    {
        DoubtFile.refuseIfLater(storage);
        NativeReplacement.removeUnfinished(storage);
        final SegmentsFile segmentsFile = SegmentsFile.open(storage);
        LogRecovery recovery = null;
        try
        {
            recovery = new LogRecovery(storage, config, segmentsFile);
            if (recovery.dropSegmentsBeforeLog())
            {
                recovery.found.close();
                recovery = new LogRecovery(storage, config, segmentsFile);
            }
            final WalFault fault = recovery.checkFault();
            while (recovery.repairHeader())
            {
                recovery.found.close();
                recovery = new LogRecovery(storage, config, segmentsFile);
            }
            recovery.run(clock, fault);
            recovery.found.closeUnneeded();
            return recovery;
        }
        catch (final Throwable thrown)
        {
            if (null != recovery)
            {
                CloseHelper.quietCloseAll(recovery.found, recovery.supply);
            }
            CloseHelper.quietClose(segmentsFile);
            throw thrown;
        }
    }

    /** Throws if the policy refuses what was found. Returns the fault, null if there is none. */
    private WalFault checkFault()
    {
        final WalFault fault = null == broken ? found.missing : broken.fault();
        if (null != fault && RecoveryCase.Kind.DAMAGED == fault.row().kind() &&
            (CorruptionPolicy.REFUSE_START == config.corruptionPolicy || !config.hasPeers))
        {
            throw new CorruptionException(fault, config.hasPeers);
        }
        return fault;
    }

    /**
     * Sets aside the segments before the log, if the damage is among them. Otherwise they would be kept, and the log
     * after them would be dropped.
     *
     * @return whether it did. Then the log must be read once more.
     */
    private boolean dropSegmentsBeforeLog()
    {
        final List<String> names = null == broken || !segmentsFile.isKnown() || !files.isSynced() ?
            List.of() : files.before(broken.sequence(), tail.index(), segmentsFile.newest(), config.snapshotIndex);
        if (names.isEmpty())
        {
            return false;
        }
        final String what = FoundSegments.describeLeftOver(names);
        if (CorruptionPolicy.REFUSE_START == config.corruptionPolicy)
        {
            final WalFault fault = broken.fault();
            throw new CorruptionException(new WalFault(fault.row(), fault.file(), fault.offset(), fault.index(),
                fault.expectedCrc(), fault.foundCrc(), fault.what() + ". " + what + ", so you may move them away"),
                config.hasPeers);
        }
        // A longer name needs room, and the disk may be full.
        SpareSegments.removeAll(storage);
        // The oldest first, as a snapshot removes them.
        final DamagedFiles aside = new DamagedFiles(storage);
        names.forEach(aside::rename);
        config.errorHandler.onError(new StorageException(what + ", so nothing is lost. They are set aside as " +
            aside.names().getFirst() + " and so on, which you may delete"));
        return true;
    }

    /**
     * Rebuilds a damaged header, durably. If the segment's first frame is intact and continues the log, then the frame,
     * the file and its name determine every field of the header.
     *
     * @return whether it did. Then the log must be read once more.
     */
    private boolean repairHeader()
    {
        if (CorruptionPolicy.ALERT_AND_CONTINUE != config.corruptionPolicy || null == broken || found.isHeld() ||
            !isOnlyHeaderDamaged(broken))
        {
            return false;
        }
        CoverageMark.HEADER_REPAIRED.hit();
        try (DoubtFile doubt = DoubtFile.open(storage))
        {
            raise(doubt);
        }
        try (StorageFile file = storage.open(broken.file().name(), Storage.Mapping.PRIVATE))
        {
            SegmentHeader.rewrite(file, broken.sequence(), config.logId, tail);
            file.fsync();
        }
        return true;
    }

    /** Whether a scan has ended at a damaged header, and the segment's first frame is the next entry. */
    private boolean isOnlyHeaderDamaged(final SegmentScan scan)
    {
        final StorageFile file = scan.file();
        final int available = file.length() - SegmentHeader.LENGTH;
        return RecoveryCase.BAD_HEADER == scan.ending() && 0 == scan.end() && !scan.format().isOlder() &&
            available > EntryFrame.HEADER_LENGTH &&
            EntryFrame.isIntact(new Crc32c(), file.buffer(), SegmentHeader.LENGTH, available) &&
            tail.isFollowedBy(file.buffer(), SegmentHeader.LENGTH);
    }

    private void run(final NanoClock clock, final WalFault fault)
    {
        final boolean isMarked = null != files.markFile();
        final boolean isClosedClean = isMarked && mark.isClean();
        final boolean isSameBoot = isMarked && config.isSameCache(mark.bootId());
        final long commitIndex = knownCommitIndex();
        removeUnused();
        try (DoubtFile doubt = DoubtFile.open(storage))
        {
            isRepairUnsure = 0 != doubt.doubtfulTo();
            raise(doubt);
            doubt.upgrade();
            segmentsFile.lower(segments.isEmpty() ? SegmentScan.NO_SEQUENCE : segments.getLast().sequence);
            final long nextSequence = removeWhatFollows();
            supply = new SegmentSupply(storage, config, clock, nextSequence);
            rewriteSealed();
            openNewest();
            makeDurable();
            clearRest();
            report = new RecoveryReport(segments.getFirst().firstIndex, tail.index(), commitIndex, segments.size(),
                tornBytes, isClosedClean, isSameBoot, doubt.doubtfulTo(), doubt.term(), doubt.reason(),
                fault, setAside);
        }
        segmentsFile.store(
            null == detached ? segments.getLast().sequence : files.nextSequence() - 1, config.cacheId(),
            Durability.ASYNC == config.durability);
        supply.segmentsFile = segmentsFile;
    }

    /** Records durably which acknowledged entries may be lost, before anything is changed. */
    private void raise(final DoubtFile doubt)
    {
        final long term = Math.max(HardStateFile.termIn(storage), tail.term());
        if (!files.isSynced())
        {
            CoverageMark.UNSYNCED_TAIL_DOUBTED.hit();
            doubt.raise(DoubtFile.UNBOUNDED, term, DoubtFile.Reason.UNFORCED_TAIL);
        }
        else if (null != found.missing)
        {
            doubt.raise(DoubtFile.UNBOUNDED, term, DoubtFile.Reason.DAMAGE);
        }
        else if (null != broken)
        {
            CoverageMark.DAMAGE_DOUBTED.hit();
            doubt.raise(Math.max(1, DamageExtent.highestIndex(tail.index(), found.fromBroken(), files)), term,
                DoubtFile.Reason.DAMAGE);
        }
    }

    /** Removes unused segments before anything else is written, because the disk may be full. */
    private void removeUnused()
    {
        if (null == found.missing)
        {
            segmentsFile.lower(files.nextSequence() - 1);
        }
        for (final StorageFile file : files.unused())
        {
            CoverageMark.UNUSED_SEGMENT.hit();
            storage.delete(file.name());
        }
        SpareSegments.removeAll(storage);
    }

    /**
     * Removes or sets aside the segments that do not continue the log.
     *
     * @return sequence of the next segment.
     */
    private long removeWhatFollows()
    {
        if (null == broken)
        {
            return files.nextSequence();
        }
        if (CorruptionPolicy.ALERT_AND_CONTINUE == config.corruptionPolicy &&
            RecoveryCase.Kind.DAMAGED == broken.ending().kind() && found.isHeld() && !segments.getLast().isOlder())
        {
            final List<String> following = found.fromBroken().stream().skip(1).map(scan -> scan.file().name()).toList();
            final DetachedTail rest = new DetachedTail(storage, config, following);
            if (rest.findGapEnd(segments.getLast(), tail))
            {
                detached = rest;
                return files.nextSequence();
            }
        }
        final DamagedFiles aside = new DamagedFiles(storage);
        if (found.isHeld())
        {
            aside.copy(broken.file());
        }
        // The newest first. So after an interruption the remaining segments still begin like the log.
        for (final SegmentScan scan : found.fromBroken().reversed())
        {
            if (scan != broken || !found.isHeld())
            {
                aside.rename(scan.file().name());
            }
        }
        setAside = aside.names();
        return segments.isEmpty() ? files.nextSequence() : segments.getLast().sequence + 1;
    }

    /** Makes the last segment the active one. */
    private void openNewest()
    {
        if (segments.isEmpty())
        {
            createFirst();
            return;
        }
        final LogSegment newest = segments.getLast();
        newest.next = null;
        if (newest.isOlder())
        {
            continueAfterOlder(newest);
            return;
        }
        newest.reopen(storage, config.writableMapping());
        marks = SegmentMarks.of(newest.file());
        rewrite(newest);
    }

    /**
     * Removes what follows the last frame: damage, a torn tail, and trailers. The new mark must be durable first.
     * Otherwise the next start would report the removed frames or trailers as lost.
     */
    private void clearRest()
    {
        final LogSegment newest = segments.getLast();
        if (null == marks || null != detached)
        {
            return;
        }
        if (found.isTorn)
        {
            CoverageMark.TORN_END.hit();
            tornBytes = marks.usedEnd(newest.buffer(), newest.end, newest.length) - newest.end;
        }
        if ((found.isHeld() || found.isTorn || marks.hasTrailers()) && newest.clearRest() > 0)
        {
            newest.file().fsync();
        }
    }

    /**
     * A file of the earlier implementation is never written to. A torn tail stays, because each start reads it in the
     * same way. If other bytes must be removed, a native segment replaces the whole file.
     */
    private void continueAfterOlder(final LogSegment newest)
    {
        if (found.isHeld())
        {
            segments.set(segments.size() - 1,
                new NativeReplacement(storage, config, newest, tail.index()).replace(mark, 0));
        }
        else
        {
            final LogSegment next = addFresh(newest.basePosition + newest.length);
            newest.next = next;
        }
    }

    private LogSegment addFresh(final long basePosition)
    {
        final LogSegment segment = supply.prepareNow();
        segments.add(segment);
        segment.begin(tail, basePosition);
        SegmentHeader.put(new Crc32c(), segment.buffer(), segment.sequence, config.logId, tail);
        segment.file().write(0, SegmentHeader.LENGTH);
        return segment;
    }

    /**
     * Writes again what the newest mark does not cover. An earlier fsync may have failed on these pages. The operating
     * system then treats them as clean, and a later fsync alone would not write them.
     */
    private void rewrite(final LogSegment newest)
    {
        final int durableTo = files.isSynced() && !isRepairUnsure ? marks.durablePosition() : 0;
        final int from = Math.min(newest.end, Math.max(durableTo, SegmentHeader.LENGTH));
        newest.file().write(0, SegmentHeader.LENGTH);
        newest.file().bypassMappingOnce();
        newest.file().write(from, newest.end - from);
    }

    /**
     * The last run may have ended because a write or an fsync of a repair failed. Then the page cache may have valid
     * entries while the disk still has the damage, although older marks cover it. Until the doubt has ended, every
     * start writes all entries again.
     */
    private void rewriteSealed()
    {
        for (int i = 0; isRepairUnsure && i < segments.size() - 1; i++)
        {
            final LogSegment segment = segments.get(i);
            if (!segment.isOlder())
            {
                try (StorageFile file = storage.open(segment.file().name(), Storage.Mapping.PRIVATE))
                {
                    file.write(0, segment.end);
                }
            }
        }
    }

    private void createFirst()
    {
        tail.set(0, 0, 0, 0, 0);
        addFresh(0);
    }

    /**
     * Fsyncs everything that was read. It may come from the page cache of a process that died before its fsync, and
     * from now on it counts as durable. Then writes a new mark, which must not cover anything that is not fsynced. The
     * new mark no longer says that the log was closed cleanly.
     */
    private void makeDurable()
    {
        final LogSegment newest = segments.getLast();
        for (final LogSegment segment : segments)
        {
            segment.file().fsync();
        }
        storage.fsyncDirectory();
        newest.file().write(putMark(newest), StorageFile.SECTOR_LENGTH);
        newest.file().fsync();
    }

    /**
     * Puts a mark for all entries that were found, and returns its position. It also covers intact entries that stay
     * after the damage. Otherwise the next start would take them for a torn tail.
     */
    private int putMark(final LogSegment newest)
    {
        final boolean isKept = null != detached && marks.isMarked();
        mark.next(config.markFlags(),
            isKept ? Math.max(tail.index(), marks.newest().durableIndex()) : tail.index(),
            isKept ? Math.max(newest.end, marks.durablePosition()) : newest.end,
            knownCommitIndex(), config.cacheId());
        if (null != marks)
        {
            marks.passTagTo(mark);
        }
        return mark.putInHeader(newest.buffer());
    }

    /**
     * If damage ends the log, the last sector before it may be an old one whose newer write was lost. Its entries are
     * intact, but may have been replaced by others since. The file cannot show this, so only a leader can tell how much
     * of such a log is committed.
     */
    private long knownCommitIndex()
    {
        return null == files.markFile() || null != broken ? 0 : Math.min(mark.commitIndex(), tail.index());
    }
}
