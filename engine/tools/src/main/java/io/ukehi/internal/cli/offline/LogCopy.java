package io.ukehi.internal.cli.offline;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.legacy.OlderLogs;
import io.ukehi.internal.log.AddressFile;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.WalEntry;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageException;
import java.util.Optional;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Writes the copy for {@link WalCopy}. It knows no paths, so the simulator salvages with it too.
 * <p>
 * It writes term and vote, then the log, which it closes cleanly, then the snapshot, and the identity last. A node
 * refuses a directory with a log and no identity, so it never starts on an unfinished copy.
 * <p>
 * <b>Term and vote.</b> The copy keeps a valid record of the source, but its term is at least that of the last entry.
 * If the source has none, the member's votes are unknown. Then the copy begins in a term after those of the last
 * entry and the snapshot, and after {@code --term-seen}, in which the member cannot have voted.
 *
 * @param newOwner      has the copy's log id, and its member unless the source names one.
 * @param segmentLength 0 for that of the source.
 * @param snapshotCopy  copies the files of a snapshot, durably.
 */
public record LogCopy(
    Storage source, IdentityFile.Identity newOwner, long termSeen, int segmentLength,
    Consumer<SnapshotManifest> snapshotCopy)
{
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
    public record Result(
        WalReport source, long entries, long term, int votedFor, boolean isVoteLost, boolean isInDoubt)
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

    /**
     * Writes the copy into an empty storage.
     *
     * @param snapshot the newest intact one of the source; null if there is none.
     */
    public Result write(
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
        final long logId = newOwner.logId();
        final long entries = copyLog(reader, found, storage, logId);
        if (null != snapshot && (found.firstIndex() > 1 || found.hasHole() || snapshot.index() > found.lastIndex()))
        {
            snapshotCopy.accept(snapshot);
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
        else
        {
            IdentityFile.create(storage, newOwner.clusterId(), newOwner.groupId(), newOwner.memberId(), logId);
        }
        return new Result(found, entries, term, votedFor, isVoteLost, isInDoubt);
    }

    /** Keeps the directory in its cluster, also after a recovery of the quorum or a move to new addresses. */
    private void copyMember(final IdentityFile.Identity owner, final Storage storage, final long logId)
    {
        copyAddresses(source, storage);
        Optional.ofNullable(ParentFile.read(source)).ifPresent(parent -> ParentFile.write(storage, parent));
        try (ClusterFile cluster = ClusterFile.open(storage))
        {
            // Like every copy, this one may be older than what the other voters remember.
            cluster.isCopy(true);
        }
        IdentityFile.create(
            storage, new IdentityFile.Identity(owner.clusterId(), owner.groupId(), owner.memberId(), logId),
            IdentityFile.incarnation(source));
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
            while (reader.nextFrame())
            {
                append(log, reader.entry(), reader.block());
                entries += reader.block().count();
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

    private static void append(final SegmentedLog log, final WalEntry entry, final PayloadRun block)
    {
        final long lastIndex = entry.index() + block.count() - 1;
        long index;
        do
        {
            index = log.append(entry.type(), entry.term(), entry.token(), entry.clusterTimeNs(), block);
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
        Invariant.check(log.lastIndex() == lastIndex, "a frame at its indexes", log.lastIndex(), lastIndex);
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
