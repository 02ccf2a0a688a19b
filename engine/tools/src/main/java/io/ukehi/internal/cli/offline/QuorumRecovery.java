package io.ukehi.internal.cli.offline;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.MissingEntriesException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes some members the only voters of a new incarnation of the cluster, if the majority is lost for good. The other
 * members do not belong to the new incarnation, and entries that only they had are lost. Works on the data directory of
 * one stopped member, and is repeated on each of the new voters.
 * <p>
 * <b>The members need not agree beforehand.</b> Each appends a configuration of the new voters to its own log, with the
 * term of its last entry plus {@link Terms#skipAfter a fixed skip}. The entry depends on nothing but the log and the
 * voters. So two such entries with the same index and term are the same, after the same entries (Log Matching), and
 * the logs keep their order of being up to date. Each member then waits for all the other voters, so the
 * most complete log wins the election. Its leader replaces the other entries, and chooses a new identity at random.
 * <p>
 * <b>The incarnation</b> of several voters follows from the voters, the old identity, and the operator's name for this
 * recovery. So a member does not hear those that were given other voters, or that come from an earlier recovery.
 * <p>
 * <b>After the loss of a new voter</b> the command is repeated without it, under the same name. The lost one may have
 * led, and have sent the new identity to some voters only. So a repetition takes the old identity's part of the
 * incarnation from the directory, not from the log. Those voters keep their logs, and one of them is elected. Another
 * voter's new entry may then have the index and term of the leader's earlier one: as a follower it gives its own up.
 * <p>
 * <b>After a crash</b> the command can be repeated. The first step moves the directory to its own incarnation, in
 * which neither the old members nor the new ones hear it, and the last step to that of the new voters. A repetition
 * replaces its own entry, because a second one would make this log win against more complete ones.
 * <p>
 * <b>The operator's name</b> is needed because nothing else tells a member that has followed the lost voter as leader
 * from a member that is left over from a drill.
 */
public final class QuorumRecovery
{
    private static final int SCAN_LENGTH = 1024 * 1024;

    private final Storage storage;
    private final long origin;
    private final TermClock clock;

    /**
     * Prepares the recovery of one directory. It needs no paths, so the simulator recovers with it too.
     *
     * @param origin of the directory's files.
     */
    public QuorumRecovery(final Storage storage, final long origin, final TermClock clock)
    {
        this.storage = storage;
        this.origin = origin;
        this.clock = clock;
    }

    /**
     * The result of a recovery.
     *
     * @param incarnation of the cluster.
     * @param before      the earlier members.
     * @param index       of the configuration with the new voters.
     * @param term        of that configuration.
     */
    public record Result(long incarnation, Configuration before, long index, long term)
    {
    }

    /** Makes the member of a directory the only voter, of a random incarnation. */
    public static Result recover(final Path directory, final FileStorage storage, final IdentityFile.Identity owner)
    {
        return recover(directory, storage, owner, randomIncarnation(), owner.memberId());
    }

    /**
     * Makes the member of a directory one of the new voters.
     *
     * @param directory data directory, which {@code storage} has opened.
     * @param owner     owner of the directory.
     * @param voters    ids of the new voters, rising.
     * @throws StorageException if the directory does not name these members, or cannot be written.
     */
    static Result recover(
        final Path directory,
        final FileStorage storage,
        final IdentityFile.Identity owner,
        final long incarnation,
        final int... voters)
    {
        final Path path = directory.resolve(MemberDirectory.SNAPSHOT_DIRECTORY);
        try (Storage snapshots = ReadOnlyStorage.isPresent(path) ? FileStorage.open(path) : new ScratchStorage())
        {
            return new QuorumRecovery(storage, Origin.of(directory), TermClock.SYSTEM).takeOver(snapshots, owner,
                new LogConfig().bootId(Platform.bootId()).mountId(Platform.mountId(directory)), incarnation, voters);
        }
    }

    /**
     * Lets the member vote again with the entries that it has. The voters and the identity stay. A leader that needs
     * this member's vote also gets its new term.
     *
     * @param members the newest that the directory names; null if it names none.
     */
    public void acceptLoss(final Configuration members, final long lastTerm)
    {
        try (HardStateFile hardState = HardStateFile.open(storage); DoubtFile doubt = DoubtFile.open(storage);
            ClusterFile cluster = ClusterFile.open(storage))
        {
            final long olderTerm = null == members || members.logRules().hasTimedTerms() ? 0 : lastTerm;
            hardState.store(clock.termAfter(hardState.term(), olderTerm), 0);
            cluster.onOrigin(origin);
            cluster.isCopy(false);
            doubt.clear();
        }
    }

    /** Makes the member one of the new voters, whose ids rise. */
    public Result takeOver(
        final Storage snapshots,
        final IdentityFile.Identity owner,
        final LogConfig config,
        final long incarnation,
        final int... voters)
    {
        // This policy never gives up a log, which may be the last one of the cluster.
        config.corruptionPolicy(CorruptionPolicy.REFUSE_START).durability(Durability.EVERY);
        try (MemberStart start = new MemberStart(storage, snapshots, owner.memberId(), config,
            StartRehearsal.configOf(owner)).open(owner.logId(), SystemNanoClock.INSTANCE);
            SegmentedLog log = start.log())
        {
            final SnapshotManifest snapshot = start.snapshots().newest();
            final long last = log.lastIndex();
            final boolean isRepeated = last >= log.firstIndex() && endsWithOwnEntry(log) &&
                last > Math.max(log.recovery().commitIndex(), null == snapshot ? 0 : snapshot.index());
            final Configuration before = newest(snapshot, log, isRepeated ? last - 1 : last);
            final Configuration after = next(before, owner.memberId(), voters);
            final HardStateFile hardState = start.directory().hardState();
            final long lastTerm = log.termAt(isRepeated ? last - 1 : last);
            // The lost members may have led in the stored term without an entry reaching this log.
            final long nextTerm = Math.max(hardState.term(), clock.termAfter(
                isRepeated ? lastTerm : Math.max(hardState.term(), lastTerm),
                before.logRules().hasTimedTerms() ? 0 : lastTerm));
            IdentityFile.incarnation(storage, interimOf(incarnation, owner.memberId()));
            ParentFile.write(storage, parentOf(before.identity(), snapshot, log, nextTerm));
            final ClusterFile cluster = start.directory().cluster();
            cluster.identity(0);
            cluster.onOrigin(origin);
            // A copy waits for all other voters.
            cluster.isCopy(voters.length > 1);
            start.directory().doubt().clear();
            if (isRepeated)
            {
                log.truncateFrom(last);
            }
            if (nextTerm > hardState.term())
            {
                hardState.store(nextTerm, owner.memberId());
            }
            final long term = lastTerm + Terms.skipAfter(lastTerm);
            final long index = append(log, term, after);
            IdentityFile.incarnation(storage, incarnation);
            return new Result(incarnation, before, index, term);
        }
        catch (final MissingEntriesException ex)
        {
            throw new StorageException(
                ex.gap() + ". Put the snapshot back, use another member, or restore a backup", ex);
        }
    }

    /** Whichever voter wins, its log has the entries that this member knows to be committed. */
    private static ParentFile.Parent parentOf(
        final long identity, final SnapshotManifest snapshot, final SegmentedLog log, final long term)
    {
        final long index = Math.min(log.recovery().commitIndex(), log.lastIndex());
        final EntryCursor entry = log.newCursor();
        if (index >= log.firstIndex() && (null == snapshot || index > snapshot.index()) &&
            log.read(index, index, SCAN_LENGTH, entry) > 0 && entry.next())
        {
            return new ParentFile.Parent(identity, index, entry.clusterTimeNs(), 0, term);
        }
        return null == snapshot ? new ParentFile.Parent(identity, 0, 0, 0, term) :
            new ParentFile.Parent(identity, snapshot.index(), snapshot.clusterTimeNs(), 0, term);
    }

    private static boolean endsWithOwnEntry(final SegmentedLog log)
    {
        final long last = log.lastIndex();
        final EntryCursor entry = log.newCursor();
        return log.read(last, last, SCAN_LENGTH, entry) > 0 && entry.next() &&
            Terms.isOfRecovery(log.termAt(last - 1), entry.term(), EntryType.CONFIGURATION == entry.type());
    }

    static long randomIncarnation()
    {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    /** The upper half does not depend on the identity, so that {@link #isOf} still knows it when that has changed. */
    static long incarnationOf(final String name, final int[] voters, final long identity)
    {
        return (hash(name + Arrays.toString(voters)) << Integer.SIZE | hash(name + "/" + identity) | 1) &
            Long.MAX_VALUE;
    }

    /** The incarnation of a repetition with other voters: it keeps the half that follows from the old identity. */
    static long incarnationAfter(final long earlier, final String name, final int[] voters)
    {
        return incarnationOf(name, voters, 0) & -1L << Integer.SIZE | earlier & -1L >>> Integer.SIZE;
    }

    /** The incarnation that a member has while the command changes its directory, and the reverse. */
    static long interimOf(final long incarnation, final int memberId)
    {
        return incarnation ^ (long)memberId << Integer.SIZE;
    }

    /** Whether an incarnation comes from the recovery with this name and these voters. */
    static boolean isOf(final long incarnation, final String name, final int[] voters)
    {
        return incarnation >>> Integer.SIZE == incarnationOf(name, voters, 0) >>> Integer.SIZE;
    }

    private static long hash(final String text)
    {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits() >>> Integer.SIZE;
    }

    /** What an operator who compares the members' last entries must know, if a snapshot is ahead of the log. */
    public static Optional<String> snapshotAhead(final Path directory, final WalReport log)
    {
        return Optional.ofNullable(StartRehearsal.snapshotOf(directory, log.identity()))
            .filter(snapshot -> snapshot.index() > log.lastIndex() || snapshot.term() > log.lastTerm())
            .map(snapshot -> "A snapshot replaces this log. So this member's last entry is " + snapshot.index() +
                " of term " + snapshot.term() + ": compare that with the other members.");
    }

    /**
     * The configuration of the new voters, without an identity.
     *
     * @param before null if the directory does not name the members.
     * @throws StorageException if these members cannot go on with this one.
     */
    static Configuration next(final Configuration before, final int memberId, final int... voters)
    {
        if (null == before || !before.isMember(memberId))
        {
            throw new StorageException("neither log nor snapshot has member " + memberId +
                " among the members: no leader has ever reached it");
        }
        Configuration next = Configuration.NONE;
        for (final int id : voters)
        {
            if (!before.isMember(id))
            {
                throw new StorageException("member " + memberId + " knows no member " + id + ". The members are " +
                    Arrays.toString(before.members()));
            }
            next = next.plusVoter(id, before.endpoint(id));
        }
        if (!next.isVoter(memberId))
        {
            throw new StorageException("this is the directory of member " + memberId + ", which is not among the " +
                "new voters. Add it later, with an empty directory");
        }
        return next.succeeding(before);
    }

    /** The newest configuration of the log up to an index, or of the snapshot that it follows; null if none. */
    private static Configuration newest(final SnapshotManifest snapshot, final RaftLog log, final long lastIndex)
    {
        Configuration newest = null == snapshot ? null : Configuration.decode(snapshot.members());
        final EntryCursor entries = log.newCursor();
        long index = log.firstIndex();
        while (index <= lastIndex)
        {
            if (log.read(index, lastIndex, SCAN_LENGTH, entries) <= 0)
            {
                throw new StorageException("entry " + index + " of the log cannot be read");
            }
            index += entries.count();
            while (entries.next())
            {
                newest = EntryType.CONFIGURATION == entries.type() ? Configuration.decode(
                    entries.buffer(), entries.bodyOffset(), entries.bodyLength()) : newest;
            }
        }
        return newest;
    }

    private static long append(final SegmentedLog log, final long term, final Configuration configuration)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(configuration.toBytes());
        long index;
        do
        {
            index = log.append(EntryType.CONFIGURATION, term, FencingToken.of(term, 1), log.lastClusterTimeNs(),
                payload, 0, payload.capacity());
        }
        while (Refusal.BACK_PRESSURED.is(index) && log.flusher().doWork() > 0);
        if (index < 0)
        {
            throw new StorageException("there is no room for an entry in the log: " + index);
        }
        do
        {
            log.flush();
        }
        while (log.flusher().doWork() > 0);
        Invariant.check(log.durableIndex() == index, "what was synced is durable", index, log.durableIndex());
        return index;
    }
}
