package io.ukehi.internal.cli.offline;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.AddressFile;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.LockedFile;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.OlderLogs;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.WalEntry;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.CloseHelper;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Copies the entries of a {@link WalReader} to an empty directory, as a native log on which a node can start. {@code
 * ukehi wal convert} and {@code ukehi wal salvage} use it, with its options.
 * <p>
 * It writes term and vote, then the log, which it closes cleanly, then the snapshot, and the identity last. A node
 * refuses a directory with a log and no identity, so it never starts on an unfinished copy.
 * <p>
 * <b>Term and vote.</b> The copy keeps a valid record of the source, but its term is at least that of the last entry.
 * If the source has none, the member's votes are unknown. Then the copy begins in a term after those of the last
 * entry and the snapshot, and after {@code --term-seen}, in which the member cannot have voted.
 */
final class WalCopy
{
    private static final String WHERE_TO =
        "The copy goes into a directory that is empty, or does not exist yet";

    @Parameters(index = "0", paramLabel = "DIR", description = "Data directory; the command does not change it.")
    Path source;

    @Parameters(index = "1", paramLabel = "TARGET", description = "Directory for the copy: new, or empty.")
    Path target;

    @Option(names = "--member", paramLabel = "ID",
        description = "Member that owns the copy, if DIR does not say. Default: the first one that starts on it.")
    private int memberId;

    @Option(names = "--group", paramLabel = "ID", description = "Raft group of that member; default ${DEFAULT-VALUE}.")
    private int groupId = 0;

    @Option(names = "--cluster", paramLabel = "ID", description = "Cluster of that member; default ${DEFAULT-VALUE}.")
    private long clusterId = 1;

    @Option(names = "--term-seen", paramLabel = "TERM",
        description = "Highest term that any member has seen; needed if term and vote of DIR are lost.")
    private long termSeen;

    @Option(names = "--segment-length", paramLabel = "BYTES",
        description = "Length of the copy's segments; default: as in DIR, or 64 MiB.")
    private int segmentLength;

    @Mixin
    private WalPolicy policy;

    /**
     * The result of a copy.
     *
     * @param source     report on the source.
     * @param entries    number of copied entries.
     * @param term       in which the copy begins.
     * @param votedFor   in that term, 0 for nobody.
     * @param isVoteLost whether the source had no valid record of term and vote.
     * @param isInDoubt  whether the member does not vote on the copy until it has caught up.
     */
    record Result(WalReport source, long entries, long term, int votedFor, boolean isVoteLost, boolean isInDoubt)
    {
        /** Names and values for {@link Output}. */
        Object[] values()
        {
            return new Object[]{
                "entries", entries, "isShort", source.hasHole(), "term", term,
                "votedFor", votedFor, "source", Output.object(WalText.values(source))};
        }

        String vote()
        {
            return "term " + term + ", vote for " + (0 == votedFor ? "nobody" : votedFor) +
                (isVoteLost ? ": the source has no intact record of them, so the copy begins in a later term " +
                "than all known ones" : "") +
                (isInDoubt ? "\nThe member starts in doubt. If it is the only voter, first run " +
                "`ukehi recover-quorum TARGET`" : "") +
                (null == source.identity() ? "" : "\nThe copy is a new log. If the cluster has other members, this " +
                "one votes only after you remove it and add it again with `ukehi members`. So copy one member at a " +
                "time. If no leader remains, see \"Salvage\" in the manual");
        }
    }

    /**
     * Copies the log of a directory that no node uses.
     *
     * @param isSalvage whether the copy may end at damage. The policy, if the user names one, decides instead.
     * @throws StorageException if the source is in use or has damage that is not allowed, if the target is not empty,
     *                          or if writing fails. Then delete the target.
     */
    Result copy(final boolean isSalvage)
    {
        if (segmentLength < 0 || 0 != segmentLength % 4096)
        {
            throw new IllegalStateException("--segment-length must be a multiple of 4096: " + segmentLength);
        }
        final LockedFile lock = FileStorage.lockForReading(source);
        try
        {
            return copyLocked(policy.mayLeaveOut(isSalvage));
        }
        finally
        {
            CloseHelper.quietClose(lock);
        }
    }

    private Result copyLocked(final boolean mayLeaveOut)
    {
        final WalReport found = WalReader.inspect(source);
        final SnapshotManifest snapshot = StartRehearsal.snapshotOf(source, found.identity());
        refuseSegmentsBeforeLog(found, snapshot);
        refuseMixedTimes(found, snapshot);
        checkSource(found, mayLeaveOut);
        try (FileStorage storage = FileStorage.openHidden(target))
        {
            for (final String name : storage.list())
            {
                // The top directory of a new disk is not quite empty.
                if (!FileStorage.LOCK_FILE.equals(name) && !"lost+found".equals(name))
                {
                    throw new StorageException(target + " holds \"" + name + "\" already. " + WHERE_TO);
                }
            }
            try (WalReader reader = WalReader.open(source))
            {
                return copy(reader, found, snapshot, storage);
            }
        }
    }

    private boolean isOntoItself()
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

    private void checkSource(final WalReport found, final boolean mayLeaveOut)
    {
        if (isOntoItself())
        {
            throw new StorageException(target + " holds the log that is to be copied. " + WHERE_TO);
        }
        if (found.segments().isEmpty())
        {
            throw new StorageException(source + " holds no log");
        }
        if (found.hasHole() && !mayLeaveOut)
        {
            throw new StorageException(found.faults().getLast() + ". To copy the intact entries before it, run " +
                "`ukehi wal salvage DIR TARGET`");
        }
        // A directory of the earlier implementation has only the log.
        final boolean hadVote = found.hardState().exists() || null != found.identity() ||
            found.segments().stream().anyMatch(segment -> WalFormat.NATIVE == segment.format());
        if (hadVote && 0 == found.hardState().validCopies() && 0 == termSeen)
        {
            throw new StorageException("term and vote of " + source + " are lost, so that the member might vote " +
                "twice. Name the highest term that any member has seen, as `ukehi status` prints it: --term-seen TERM");
        }
    }

    /** A member stores each term before it has an entry of that term, so such a copy would not start. */
    private void refuseMixedTimes(final WalReport found, final SnapshotManifest snapshot)
    {
        if (null != snapshot && found.hardState().validCopies() > 0 &&
            snapshot.term() > Math.max(found.hardState().term(), found.lastTerm()))
        {
            throw new StorageException(source + " has files from different times: its snapshot is of term " +
                snapshot.term() + ", and its vote of term " + found.hardState().term() + ". Copy the directory " +
                "again into an empty one, or start the member with an empty directory if the other members have a " +
                "leader");
        }
    }

    /** The copy would have only the stale entries, and none of the log. */
    private void refuseSegmentsBeforeLog(final WalReport found, final SnapshotManifest snapshot)
    {
        if (null == snapshot || !found.hasHole())
        {
            return;
        }
        try (WalReader reader = WalReader.open(source))
        {
            final List<String> names = reader.segmentsBeforeLog(snapshot.index());
            if (!names.isEmpty())
            {
                throw new StorageException(SegmentFiles.describeLeftOver(names) +
                    ", and this command would drop the later ones. Move those segments away, and start the member");
            }
        }
    }

    /**
     * A member that may have lost entries must not vote until it has them again. A shortened log cannot show that its
     * member is alone, so only the operator can end the doubt of such a member.
     */
    private static boolean isDoubtful(final WalReport found)
    {
        // Only an unsynced log can lose all its marks, and the older formats have none.
        final boolean mayBeUnsynced = null == found.mark() ? !found.hasOlder() && found.hardState().term() > 0 :
            found.mark().isUnsynced() && !found.mark().isClean();
        return found.hasHole() || 0 != found.doubt().doubtfulTo() || mayBeUnsynced;
    }

    /** The snapshot has the entries before the log's beginning, and may have some of those after its damage. */
    private void copySnapshot(final SnapshotManifest snapshot)
    {
        final Path from = source.resolve(MemberDirectory.SNAPSHOT_DIRECTORY);
        final Path to = target.resolve(MemberDirectory.SNAPSHOT_DIRECTORY);
        try (FileStorage copy = FileStorage.open(to))
        {
            for (final String name : SnapshotStore.filesOf(new ReadOnlyStorage(from), snapshot))
            {
                try (FileChannel written = FileChannel.open(Files.copy(from.resolve(name), to.resolve(name))))
                {
                    written.force(true);
                }
            }
            copy.fsyncDirectory();
        }
        catch (final IOException ex)
        {
            throw new StorageException("cannot copy the snapshot: " + FileErrors.explain(ex), ex);
        }
    }

    private Result copy(
        final WalReader reader, final WalReport found, final SnapshotManifest snapshot, final Storage storage)
    {
        final boolean isVoteLost = 0 == found.hardState().validCopies();
        final boolean keepsVote = !isVoteLost && found.hardState().term() >= found.lastTerm();
        final long term = isVoteLost ? firstTerm(Math.max(found.lastTerm(), null == snapshot ? 0 : snapshot.term())) :
            Math.max(found.hardState().term(), found.lastTerm());
        final int votedFor = keepsVote ? found.hardState().votedFor() : 0;
        try (HardStateFile hardState = HardStateFile.open(storage))
        {
            hardState.store(term, votedFor);
        }
        // With a new id, the segments of the source cannot be mistaken for those of the copy.
        final long logId = ThreadLocalRandom.current().nextLong() | 1;
        final long entries = copyLog(reader, found, storage, logId);
        if (null != snapshot && (found.firstIndex() > 1 || found.hasHole() || snapshot.index() > found.lastIndex()))
        {
            copySnapshot(snapshot);
        }
        final boolean isInDoubt = isDoubtful(found);
        if (isInDoubt)
        {
            try (DoubtFile doubt = DoubtFile.open(storage))
            {
                doubt.raise(DoubtFile.UNBOUNDED, term, DoubtFile.Reason.DAMAGE);
            }
        }
        if (null != found.identity())
        {
            copyMember(found.identity(), storage, logId);
        }
        else if (memberId > 0)
        {
            IdentityFile.create(storage, clusterId, groupId, memberId, logId);
        }
        else
        {
            IdentityFile.create(storage, 0, 0, IdentityFile.UNCLAIMED, logId);
        }
        return new Result(found, entries, term, votedFor, isVoteLost, isInDoubt);
    }

    /** Keeps the directory in its cluster, also after a recovery of the quorum or a move to new addresses. */
    private void copyMember(final IdentityFile.Identity owner, final Storage storage, final long logId)
    {
        final Storage from = new ReadOnlyStorage(source);
        copyAddresses(from, storage);
        try (ClusterFile cluster = ClusterFile.open(storage))
        {
            // Like every copy, this one may be older than what the other voters remember.
            cluster.isCopy(true);
        }
        IdentityFile.create(
            storage, new IdentityFile.Identity(owner.clusterId(), owner.groupId(), owner.memberId(), logId),
            IdentityFile.incarnation(from));
    }

    private static void copyAddresses(final Storage from, final Storage storage)
    {
        final AddressFile.Content addresses;
        try
        {
            addresses = AddressFile.inspect(from);
        }
        catch (final StorageException ex)
        {
            System.err.println("ukehi: the copy lacks the members' new addresses, because their file is damaged. Run " +
                "`ukehi members readdress` on the copy");
            return;
        }
        if (null != addresses)
        {
            AddressFile.write(storage, addresses);
        }
    }

    /** If the other members' terms are unknown, this skips as many terms as a node that starts on such a directory. */
    private long firstTerm(final long lastTerm)
    {
        return 0 == termSeen ? OlderLogs.firstTerm(lastTerm) : Math.max(lastTerm, termSeen) + 1;
    }

    private long copyLog(final WalReader reader, final WalReport found, final Storage storage, final long logId)
    {
        final int minimum = SegmentHeader.LENGTH * 2 + EntryFrame.alignedLength(found.largest());
        final int wanted = 0 != segmentLength ? segmentLength :
            0 != reader.nativeSegmentLength() ? reader.nativeSegmentLength() : LogConfig.SEGMENT_LENGTH_DEFAULT;
        final LogConfig config = new LogConfig()
            .segmentLength(Math.max(wanted, minimum / SegmentHeader.LENGTH * SegmentHeader.LENGTH))
            .maxPayloadLength(found.largest())
            .allocationSliceLength(Integer.MAX_VALUE)
            .logId(logId);
        final SegmentedLog log = SegmentedLog.open(storage, config, () -> 0);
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
        log.onCommit(null == found.mark() || !found.isValid() ? 0 :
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
