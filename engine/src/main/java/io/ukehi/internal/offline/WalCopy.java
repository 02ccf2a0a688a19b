package io.ukehi.internal.offline;

import io.ukehi.internal.Invariant;
import io.ukehi.internal.LockedFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.records.HardStateFile;
import io.ukehi.internal.records.IdentityFile;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.OlderLogs;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.WalEntry;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.CloseHelper;

/**
 * Copies the entries of a {@link WalReader} to an empty directory, as a native log on which a node can start. {@code
 * ukehi wal convert} and {@code ukehi wal salvage} use it. Set the options, then call {@link #copy(Path, Path)}.
 * <p>
 * It writes term and vote, then the log, which it closes in order, and the identity last. A node refuses a directory
 * with a log and no identity, so it never starts on an unfinished copy.
 * <p>
 * <b>Term and vote.</b> The copy keeps a sound record of the source, but its term is at least that of the last entry.
 * If the source has none, the member's votes are unknown. Then the copy begins in a term after that of the last entry
 * and after {@link #termSeen(long)}, in which the member cannot have voted.
 */
public final class WalCopy
{
    private static final String WHERE_TO =
        "The copy goes into a directory that is empty, or does not exist yet";

    private int segmentLength;
    private long termSeen;
    private long newLogId;
    private IdentityFile.Identity identity;
    private boolean mayLeaveOut;

    /** Length of the copy's segments in bytes. 0, the default: that of the source, or else a node's default. */
    public WalCopy segmentLength(final int bytes)
    {
        segmentLength = bytes;
        return this;
    }

    /** Highest term that any member has seen, in case term and vote are lost; 0, the default, if unknown. */
    public WalCopy termSeen(final long term)
    {
        termSeen = term;
        return this;
    }

    /** Id of the new log: random, not 0. So the segments of the source cannot be mistaken for its own. */
    public WalCopy newLogId(final long id)
    {
        newLogId = id;
        return this;
    }

    /** Owner of the copy, if the source does not name one. By default it is the first member that starts on it. */
    public WalCopy owner(final long clusterId, final int groupId, final int memberId)
    {
        identity = new IdentityFile.Identity(clusterId, groupId, memberId, 0);
        return this;
    }

    /** Whether the copy may end at damage, as in a salvage. Default: no. */
    public WalCopy mayLeaveOut(final boolean value)
    {
        mayLeaveOut = value;
        return this;
    }

    /**
     * The result of a copy.
     *
     * @param source   report on the source.
     * @param entries    number of copied entries.
     * @param term       in which the copy begins.
     * @param votedFor   in that term, 0 for nobody.
     * @param isVoteLost whether the source had no sound record of term and vote.
     */
    public record Result(WalReport source, long entries, long term, int votedFor, boolean isVoteLost)
    {
        /** Whether the member may have acknowledged entries that the copy lacks. */
        public boolean isShort()
        {
            return source.hasHole();
        }
    }

    /**
     * Copies a log.
     *
     * @param source directory that no node uses.
     * @param target new or empty directory.
     * @throws StorageException if the source is in use or has damage that is not allowed, if the target is not empty,
     *                          or if writing fails. Then delete the target.
     */
    public Result copy(final Path source, final Path target)
    {
        Invariant.check(0 != newLogId, "a log has an id");
        final LockedFile lock = FileStorage.lockForReading(source);
        try
        {
            return copyLocked(source, target);
        }
        finally
        {
            CloseHelper.quietClose(lock);
        }
    }

    private Result copyLocked(final Path source, final Path target)
    {
        final WalReport found = WalReader.inspect(source);
        checkSource(source, target, found);
        try (FileStorage storage = FileStorage.open(target))
        {
            for (final String name : storage.list())
            {
                if (!FileStorage.LOCK_FILE.equals(name))
                {
                    throw new StorageException(target + " holds \"" + name + "\" already. " + WHERE_TO);
                }
            }
            try (WalReader reader = WalReader.open(source))
            {
                return copy(reader, found, storage);
            }
        }
    }

    private static boolean isSame(final Path source, final Path target)
    {
        try
        {
            return Files.exists(target) && Files.isSameFile(source, target);
        }
        catch (final IOException ex)
        {
            // The log reports the error when it opens the copy.
            return false;
        }
    }

    private void checkSource(final Path source, final Path target, final WalReport found)
    {
        if (isSame(source, target))
        {
            throw new StorageException(target + " holds the log that is to be copied. " + WHERE_TO);
        }
        if (found.segments().isEmpty())
        {
            throw new StorageException(source + " holds no log");
        }
        if (found.hasHole() && !mayLeaveOut)
        {
            throw new StorageException(found.faults().getLast() + ". What is intact before it can be had by " +
                "`ukehi wal salvage DIR TARGET`");
        }
        // A directory of the earlier implementation has only the log.
        final boolean hadVote = found.hardState().exists() || null != found.identity() ||
            found.segments().stream().anyMatch(segment -> WalFormat.NATIVE == segment.format());
        if (hadVote && 0 == found.hardState().soundCopies() && 0 == termSeen)
        {
            throw new StorageException("term and vote of " + source + " are lost, so that the member might vote " +
                "twice. Name the highest term that any member has seen, as `ukehi status` prints it: --term-seen TERM");
        }
    }

    private Result copy(final WalReader reader, final WalReport found, final Storage target)
    {
        final boolean isVoteLost = 0 == found.hardState().soundCopies();
        final boolean keepsVote = !isVoteLost && found.hardState().term() >= found.lastTerm();
        final long term = isVoteLost ? firstTerm(found) : Math.max(found.hardState().term(), found.lastTerm());
        final int votedFor = keepsVote ? found.hardState().votedFor() : 0;
        final HardStateFile hardState = HardStateFile.open(target);
        try
        {
            hardState.store(term, votedFor);
        }
        finally
        {
            hardState.close();
        }
        final long entries = copyLog(reader, found, target);
        final IdentityFile.Identity known = null != found.identity() ? found.identity() : identity;
        IdentityFile.create(target, null == known ? 0 : known.clusterId(), null == known ? 0 : known.groupId(),
            null == known ? IdentityFile.UNCLAIMED : known.memberId(), newLogId);
        return new Result(found, entries, term, votedFor, isVoteLost);
    }

    /** If other members' terms are unknown, the distance is that of a node which starts on such a directory. */
    private long firstTerm(final WalReport found)
    {
        return 0 == termSeen ? OlderLogs.firstTerm(found.lastTerm()) : Math.max(found.lastTerm(), termSeen) + 1;
    }

    private long copyLog(final WalReader reader, final WalReport found, final Storage target)
    {
        final int minimum = SegmentHeader.LENGTH * 2 + EntryFrame.alignedLength(found.largest());
        final int wanted = 0 != segmentLength ? segmentLength :
            0 != reader.nativeSegmentLength() ? reader.nativeSegmentLength() : LogConfig.SEGMENT_LENGTH_DEFAULT;
        final LogConfig config = new LogConfig()
            .segmentLength(Math.max(wanted, minimum / SegmentHeader.LENGTH * SegmentHeader.LENGTH))
            .maxPayloadLength(found.largest())
            .allocationSliceLength(Integer.MAX_VALUE)
            .logId(newLogId);
        final SegmentedLog log = SegmentedLog.open(target, config, () -> 0);
        long entries = 0;
        try
        {
            reader.begin();
            final LogTail before = reader.tail();
            if (before.index() > 0)
            {
                // A snapshot has replaced the beginning of the log.
                log.resetTo(before.index(), before.term(), before.token(), before.clusterTimeNs(), before.crc());
            }
            while (reader.next())
            {
                append(log, reader.entry());
                entries++;
            }
            finish(log, found);
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(log::abandon);
            throw thrown;
        }
        return entries;
    }

    private static void append(final SegmentedLog log, final WalEntry entry)
    {
        long index;
        do
        {
            index = log.append(entry.type(), entry.term(), entry.token(), entry.clusterTimeNs(),
                entry.payload(), 0, entry.payload().capacity());
            if (Refusal.BACK_PRESSURED.is(index))
            {
                pump(log);
            }
        }
        while (Refusal.BACK_PRESSURED.is(index));
        if (Refusal.STORAGE_FULL.is(index))
        {
            throw new StorageException("no room for the copy");
        }
        Invariant.check(entry.index() == index, "an entry at its index", index, entry.index());
    }

    private static void finish(final SegmentedLog log, final WalReport found)
    {
        pump(log);
        // As at a start, after damage it is unknown how much of the log is committed.
        log.onCommit(null == found.mark() || !found.isSound() ? 0 :
            Math.min(found.mark().commitIndex(), log.lastIndex()));
        log.close();
    }

    private static void pump(final SegmentedLog log)
    {
        log.flush();
        while (log.flusher().doWork() > 0)
        {
            log.flush();
        }
    }
}
