package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotHold;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies a member's committed entries, and now and then a snapshot, into an archive. Like the archiver of PostgreSQL it
 * reads the member's files on a thread of its own, so the archive cannot delay the duty cycle.
 * <ol>
 *   <li>Each file of entries continues the {@link ArchiveLink#end} by index and checksum. If the member no longer has
 *   the next entry, it gives the other members time, and then reports a gap and goes on with a snapshot.</li>
 *   <li>After any failure it drops its drafts, and begins again from what the directory has.</li>
 *   <li>Members that share a directory need no lock. One that finds another ahead of it <b>stands by</b>, until the
 *   archive falls behind. If two write at once, their files overlap, and have the same entries there.</li>
 *   <li>A copy of a member writes nothing ({@link Admission}).</li>
 * </ol>
 * It has no thread; a separate thread or the simulator calls {@link #doWork}.
 * <p>
 * If the log no longer begins with entry 1, the archive begins with the member's newest snapshot ({@link Beginning}).
 * It also gets a snapshot after a start of the member that writes it, and after an accepted difference, because the new
 * build may be unable to apply earlier entries. It gets none while the members are known to have different states.
 * <p>
 * If the whole cluster loses committed entries, its log no longer continues the archive. That happens when all members
 * go back to older copies of their data, and can happen with {@code ukehi recover-quorum}, or at a power cut with
 * {@code ASYNC}. The members then stop archiving, and say which directory to empty. If nobody does, they later go on
 * after a gap.
 * <p>
 * A member creates the archive's directory at its start, and treats a directory that vanishes later as absent.
 */
public final class Archiver implements AutoCloseable
{
    private static final long LOOK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long PUBLISH_LAG_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long TAKE_OVER_LAG_NS = TimeUnit.SECONDS.toNanos(7);
    /** Members act at different times, so that one of them sees the other's file. */
    private static final long STAGGER_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int STAGGER_STEPS = 5;
    /** By then the last of the other members has taken over, and this one has seen its file. */
    private static final long REFUSAL_LAG_NS = TAKE_OVER_LAG_NS + STAGGER_STEPS * STAGGER_NS + 2 * LOOK_INTERVAL_NS;
    /** Long enough for another member to take over. */
    private static final long GAP_WAIT_NS = TimeUnit.SECONDS.toNanos(15);

    private final ArchiveLink.Member member;
    private final ArchiveDirectory directory;
    private final ArchivePolicy policy;
    private final ArchiveLink link;
    private final ErrorHandler errors;
    private final LogFiles log;
    private final Pruning pruning;
    private final LogCursor run = new LogCursor();
    /** A snapshot that does not fit would otherwise fill the archive again each second. */
    private final Pause snapshotPause = new Pause();
    private final long staggerNs;
    private final LogTail before = new LogTail();

    private long identity;
    private History history;
    private NoteKeeper notes;
    private Beginning beginning;
    /** Null before the first look at the history. */
    private ArchiveFile end;
    private ArchiveFile newestSnapshot;
    /** Bytes of entries that this member has published since that snapshot. */
    private long logLength;
    private ArchiveDirectory.Draft draft;
    private int draftLength;
    /** Has the records of the clocks that are in the draft. */
    private ClockFinder clocks;
    private SnapshotCopy copy;
    private long lookedNs;
    /** When the end last moved, the archive last failed, or the member found itself cut off. */
    private long changedNs;
    private long standingBySinceNs;
    private boolean isStandingBy;
    private boolean isResting;
    /** Whether the member lacks the entry after the end. */
    private boolean isCutOff;
    private boolean isEnding;
    public Archiver(
        final ArchiveLink.Member member,
        final ArchiveDirectory directory,
        final ArchivePolicy policy,
        final ArchiveLink link,
        final ErrorHandler errors)
    {
        this.member = member;
        this.directory = directory;
        this.policy = policy;
        this.link = link;
        this.errors = errors;
        log = new LogFiles(member.log());
        pruning = new Pruning(policy);
        staggerNs = member.id() % STAGGER_STEPS * STAGGER_NS;
    }

    /** The member stops, so the next calls of {@link #doWork} publish the remaining entries at once. */
    public void end()
    {
        isEnding = true;
        isResting = false;
        lookedNs -= LOOK_INTERVAL_NS;
    }

    /** Does a short step, and returns work done. Reports a failure once, and tries again each second. */
    public int doWork(final long nowNs)
    {
        final long toIndex = link.committedIndex;
        if (0 == link.identity || isResting && nowNs - changedNs < LOOK_INTERVAL_NS)
        {
            return 0;
        }

        try
        {
            return step(toIndex, nowNs);
        }
        catch (final IOException | RuntimeException ex)
        {
            if (null != copy)
            {
                snapshotPause.onFailure(nowNs);
            }
            close();
            isResting = true;
            changedNs = nowNs;
            final boolean isNew = null == link.problem;
            link.problem = ex instanceof final IOException ofFile ? FileErrors.explain(ofFile) :
                ex instanceof StorageException ? ex.getMessage() : ex.toString();
            if (isNew)
            {
                errors.onError(new ArchiveException("member " + member.id() + " cannot archive to " +
                    directory.pathOf("") + ": " + link.problem + ". It tries again each second, and keeps the " +
                    "entries up to ukehi.archive.backlog", ex));
            }

            return 0;
        }
    }

    private int step(final long toIndex, final long nowNs) throws IOException
    {
        if (identity != link.identity)
        {
            open(link.identity);
        }
        beginning.onWork(isCutOff);
        final boolean isLate = isAwaited() || link.lagNs >= PUBLISH_LAG_NS + staggerNs;
        if (null == end || isResting || nowNs - lookedNs >= LOOK_INTERVAL_NS || isLate && null != draft && !isCutOff &&
            log.tail.index() >= toIndex)
        {
            look(nowNs);
        }
        if (notes.isRefused())
        {
            // A member that has moved says nothing while the others archive, because their next file admits it.
            if (end.equals(link.contradicted) || link.lagNs >= REFUSAL_LAG_NS || isEnding && end.last() < toIndex)
            {
                throw notes.refusal();
            }
            return 0;
        }
        if (end.equals(link.contradicted))
        {
            throw otherLog();
        }
        if (end.last() >= toIndex && null == link.hold)
        {
            link.problem = null;
        }

        final long waitNs = TAKE_OVER_LAG_NS + staggerNs;
        isStandingBy &= !isAwaited() && (link.lagNs < waitNs || nowNs - standingBySinceNs < waitNs);
        final boolean isFilling = end.last() < beginning.fillToIndex();
        final int workCount = isStandingBy ? 0 : (isEnding ? 0 : pruning.doWork(history, end, nowNs)) +
            copyEntries(isFilling ? beginning.fillToIndex() : toIndex, isLate || isFilling, nowNs);

        return workCount + copySnapshot(nowNs);
    }

    /** Whether the member waits for the archive, because it stops or needs the room. */
    private boolean isAwaited()
    {
        return isEnding || null != end && link.awaitedIndex > end.last();
    }

    private void open(final long newIdentity) throws IOException
    {
        close();
        history = History.of(directory, Archive.parentOf(member.groupId(), member.groupCount()), newIdentity);
        notes = new NoteKeeper(member, history, newIdentity, link);
        beginning = new Beginning(member, link);
        end = null;
        directory.create(history.name());
        pruning.planAgain();
        identity = newIdentity;
    }

    /** Follows the files of other members. It passes no hole that this member can fill. */
    private void look(final long nowNs) throws IOException
    {
        lookedNs = nowNs;
        final List<String> names = history.list();
        final List<ArchiveFile> snapshots = History.snapshotsIn(names);
        onSnapshot(snapshots.isEmpty() ? ArchiveFile.ORIGIN : snapshots.getLast());

        final List<ArchiveFile> files = new ArrayList<>(snapshots);
        if (null != end)
        {
            files.addAll(history.logsOf(History.hoursIn(names, end.hour())));
        }
        if (null == end || !ArchiveFile.ORIGIN.equals(end) && !files.contains(end))
        {
            pruning.planAgain();
            final ArchiveFile found = history.endFor(names, link.firstIndex);
            if (null != end && found.last() < end.last() && !notes.isRefused())
            {
                errors.onError(new ArchiveException(history.pathOf(end) + " has vanished, so member " + member.id() +
                    " archives the entries after " + found.last() + " again, as far as it has them. A job that " +
                    "moves files away must leave the newest snapshot, all files after it, and the empty files", null));
            }
            moveTo(found, nowNs);
        }
        else
        {
            files.sort(ArchiveFile.BY_FIRST);
            files.forEach(file -> follow(file, nowNs));
        }
        notes.enter(new Notes(names), end, this::hasEndAsNewEntry, isEnding, nowNs);
        if (!beginning.isSettled() && !ArchiveFile.ORIGIN.equals(end))
        {
            onFirstFiles(notes.isRefused() ? ArchiveFile.ORIGIN : history.snapshotWithoutEarlierEntries(names), nowNs);
        }
        isResting = false;
    }

    /** The member has found files that it has not written. It goes back to entry 1 if they lack what it has. */
    private void onFirstFiles(final ArchiveFile snapshot, final long nowNs)
    {
        if (beginning.beginsToFill(snapshot, log))
        {
            moveTo(ArchiveFile.ORIGIN, nowNs);
            isStandingBy = false;
        }
        else
        {
            settleBeginning(snapshot.last());
            link.end = end;
        }
    }

    private void settleBeginning(final long beginIndex)
    {
        if (beginning.settle(beginIndex))
        {
            reportGap(beginning.expectedAfter() + 1, beginIndex, "because it failed before it had a file, and now " +
                "begins with a snapshot. No restore can reach them, unless another member adds them. Keep a new " +
                "archive within reach from the first start");
        }
    }

    private boolean hasEndAsNewEntry()
    {
        // The search moves the reader of the log, from which a draft would go on.
        CloseHelper.close(draft);
        draft = null;
        return end.last() > member.startIndex() && end.last() <= link.committedIndex && log.seek(end.last()) &&
            log.tail.crc() == end.crc();
    }

    private void onSnapshot(final ArchiveFile newest)
    {
        if (!newest.equals(newestSnapshot))
        {
            newestSnapshot = newest;
            logLength = 0;
            pruning.planAgain();
        }
    }

    private void follow(final ArchiveFile file, final long nowNs)
    {
        if (file.last() > end.last() && (file.first() <= end.last() + 1 || isCutOff))
        {
            reportGapBefore(file);
            moveTo(file, nowNs);
            standingBySinceNs = isStandingBy ? standingBySinceNs : nowNs;
            isStandingBy = true;
            link.problem = notes.isRefused() ? link.problem : null;
        }
    }

    private void moveTo(final ArchiveFile file, final long nowNs)
    {
        CloseHelper.close(draft);
        draft = null;
        end = file;
        // The member purges the entries up to link.end, but the beginning of the history may still need them.
        link.end = beginning.isSettled() || link.firstIndex > 1 ? file : ArchiveFile.ORIGIN;
        changedNs = nowNs;
        isCutOff = false;
    }

    private void reportGapBefore(final ArchiveFile file)
    {
        if (file.first() > end.last() + 1 && !ArchiveFile.ORIGIN.equals(end))
        {
            reportGap(end.last() + 1, file.first() - 1, "and member " + member.id() + " no longer has them. It goes " +
                "on after them, but no restore can reach them. Keep the archive within reach, let all members share " +
                "it, or raise ukehi.archive.backlog");
        }
    }

    private void reportGap(final long firstIndex, final long lastIndex, final String explanation)
    {
        link.gapCount++;
        errors.onError(new ArchiveException("the archive " + history.path() + " lacks entries " + firstIndex + " to " +
            lastIndex + ", " + explanation, null));
    }

    private IOException otherLog()
    {
        return new IOException("the member's log does not lead to " + history.pathOf(end) + ". Either a copy of " +
            "this cluster writes to the same archive: stop the copy, and move the files that it has written away. Or " +
            "the cluster has lost committed entries, for example by going back to older copies of its data: move " +
            "all files out of " + history.path() + " to begin anew, and keep them");
    }

    private int copyEntries(final long toIndex, final boolean isLate, final long nowNs) throws IOException
    {
        if (null == draft && (end.last() >= toIndex || !beginDraft(nowNs)))
        {
            return 0;
        }

        final boolean hasMore = log.tail.index() < toIndex;
        final boolean isPurged = hasMore && !addToDraft(toIndex);
        if (isPurged && log.tail.index() == before.index())
        {
            moveTo(end, nowNs);
            isCutOff = true;
            return 0;
        }
        if (draftLength < policy.fileLength() && !isPurged && !(isLate && log.tail.index() >= toIndex))
        {
            return hasMore ? 1 : 0;
        }

        final UnsafeBuffer header = new UnsafeBuffer(ByteBuffer.allocate(SegmentHeader.LENGTH));
        // The file has no sequence and no log id. A restore without a snapshot needs the group and the cluster id.
        SegmentHeader.put(new Crc32c(), header, member.groupId(), member.clusterId(), before, draftLength);
        draft.write(0, header.byteBuffer().clear());
        final ArchiveFile file = ArchiveFile.of(before.index() + 1, log.tail);
        notes.beforeEntries(end, file.last(), clocks.found);
        draft.publish(history.nameOf(file));
        logLength += draftLength;
        settleBeginning(0);
        moveTo(file, nowNs);
        link.problem = null;
        if (file.last() == beginning.fillToIndex())
        {
            // The member must find the files after the first snapshot before it writes any later entry.
            lookedNs -= LOOK_INTERVAL_NS;

            return 1;
        }

        // The lag is still that from before this file, so another step now would publish a tiny one.
        return log.tail.index() < toIndex ? 1 : 0;
    }

    /** Returns false if the member has purged the next entry. */
    private boolean addToDraft(final long toIndex) throws IOException
    {
        final long lastIndex = log.tail.index();
        final int length = log.readUnlessPurged(toIndex);
        run.wrap(log.window, 0, length, (int)(log.tail.index() - lastIndex));
        clocks.search(run);
        draft.write(draftLength, log.window.byteBuffer().slice(0, length));
        draftLength += length;
        return length > 0;
    }

    private boolean beginDraft(final long nowNs) throws IOException
    {
        final boolean isThere = log.tail.index() == end.last() && log.tail.index() > 0;
        if (!isCutOff && (end.last() + 1 < link.firstIndex || !isThere && !log.seek(end.last())))
        {
            isCutOff = true;
            changedNs = nowNs;
        }
        if (isCutOff)
        {
            return false;
        }
        if (log.tail.crc() != end.crc())
        {
            throw otherLog();
        }
        before.set(log.tail);
        clocks = new ClockFinder(before.clusterTimeNs());
        draft = directory.draft(notes.draftName("entries"));
        draftLength = SegmentHeader.LENGTH;

        return true;
    }

    private int copySnapshot(final long nowNs) throws IOException
    {
        final boolean isNew = ArchiveFile.ORIGIN.equals(end) && !beginning.isExpectedAtEntryOne();
        final boolean isBaseDue = isCutOff && (isNew || nowNs - changedNs >= GAP_WAIT_NS);
        final SnapshotHold hold = link.hold;
        if (null == hold)
        {
            link.wantedAfter = isBaseDue ? end.last() :
                snapshotPause.isOver(nowNs) && isSnapshotDue() ? newestSnapshot.last() : -1;

            return 0;
        }
        if (hold.manifest().index() <= newestSnapshot.last())
        {
            // Another member was quicker, and may have removed the entries after this snapshot.
            dropSnapshot();

            return 0;
        }
        link.wantedAfter = -1;
        if (!isCopied(hold))
        {
            return isEnding || null == copy ? 0 : 1;
        }

        // A snapshot after the end would make a gap.
        final ArchiveFile file = copy.file;
        if (file.last() > end.last() && !isBaseDue)
        {
            if (file.last() + 1 < link.firstIndex)
            {
                // The member has purged the entries after this snapshot, so a second gap would follow it.
                dropSnapshot();
            }
            return 0;
        }
        if (file.last() <= end.last() && file.timeNs() > end.timeNs())
        {
            // Cluster time never falls along a log. The duty cycle notices this only after its replay.
            throw otherLog();
        }
        if (file.last() > end.last())
        {
            notes.beforeGap(end, file);
        }
        copy.publish(history);
        snapshotPause.onSuccess();
        dropSnapshot();
        onSnapshot(file);
        if (file.last() > end.last())
        {
            settleBeginning(file.last());
            reportGapBefore(file);
            moveTo(file, nowNs);
        }

        return 1;
    }

    /** Copies a part of a snapshot. Drops one that the member has taken back because it needs the room. */
    private boolean isCopied(final SnapshotHold hold) throws IOException
    {
        try
        {
            if (null == copy)
            {
                copy = new SnapshotCopy(
                    new BackupSource(member.snapshots(), hold), directory, notes.draftName("snapshot"));
            }
            return !isEnding && 0 == copy.doWork();
        }
        catch (final IOException | SnapshotException ex)
        {
            if (!hold.isClosed())
            {
                throw ex;
            }
            dropSnapshot();
            return false;
        }
    }

    private boolean isSnapshotDue()
    {
        final SnapshotManifest own = link.snapshot;
        if (isStandingBy || isCutOff || null == own || own.index() <= newestSnapshot.last())
        {
            return false;
        }
        final long provenFromIndex = link.provenFromIndex;
        final boolean isNeededByBuild = newestSnapshot.last() < provenFromIndex && provenFromIndex <= own.index();
        return isNeededByBuild ||
            policy.isSnapshotDue(own.clusterTimeNs() - newestSnapshot.timeNs(), logLength, own.contentLength());
    }

    private void dropSnapshot()
    {
        link.wantedAfter = -1;
        final SnapshotHold hold = link.hold;
        if (null != hold)
        {
            hold.close();
            link.hold = null;
        }
        CloseHelper.close(copy);
        copy = null;
    }

    /** Drops what is not published. */
    @Override
    public void close()
    {
        dropSnapshot();
        CloseHelper.close(draft);
        draft = null;
        // The next draft must find its place in the log again.
        log.tail.set(0, 0, 0, 0, 0);
    }
}
