package io.ukehi.internal.offline;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.Invariant;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.EntryType;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.records.DoubtFile;
import io.ukehi.internal.records.HardStateFile;
import io.ukehi.internal.records.IdentityFile;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.SnapshotStart;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.BootId;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes one member the only voter of a new incarnation of the cluster, if the majority is lost for good. The lost
 * members do not belong to the new incarnation, and entries that only they had acknowledged are lost. Works on the data
 * directory of a stopped member.
 * <p>
 * The order of the steps allows a repetition after a crash, and never leaves a directory whose member the lost ones
 * would still accept: first the incarnation, then the doubt, then the next term with this member's vote, and last the
 * configuration, as an entry of that term.
 */
public final class QuorumRecovery
{
    private static final int SCAN_LENGTH = 1024 * 1024;

    private QuorumRecovery()
    {
    }

    /**
     * The result of a recovery.
     *
     * @param incarnation of the cluster.
     * @param before      the earlier members.
     * @param index       of the configuration that makes this member the only voter.
     * @param term        of that configuration.
     */
    public record Result(long incarnation, Configuration before, long index, long term)
    {
    }

    /**
     * Makes the member of a directory the only voter.
     *
     * @param directory data directory, which {@code storage} has opened.
     * @param storage   of the data.
     * @param owner     owner of the directory.
     * @throws StorageException if the directory does not name the members, or cannot be written.
     */
    public static Result recover(final Path directory, final FileStorage storage, final IdentityFile.Identity owner)
    {
        final SnapshotStore snapshots = snapshotsOf(directory, owner);
        final LogConfig config = new LogConfig().hasSnapshots(null != newestOf(snapshots))
            .durability(Durability.EVERY).hasPeers(true).bootId(BootId.read()).logId(owner.logId());
        try (HardStateFile hardState = HardStateFile.open(storage);
            SegmentedLog log = SegmentedLog.open(storage, config, SystemNanoClock.INSTANCE))
        {
            if (null == snapshots ? log.firstIndex() > 1 : SnapshotStart.hasGap(snapshots, log))
            {
                throw new StorageException("the log begins with entry " + log.firstIndex() + ", and no intact " +
                    "snapshot has all before it. Put the snapshot back, use another member, or restore a backup");
            }
            if (null != snapshots)
            {
                // Otherwise the next start would replace the log, and the new configuration with it.
                SnapshotStart.reconcile(snapshots, log);
            }
            final Configuration before = newest(newestOf(snapshots), owner, log);
            final long incarnation = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
            IdentityFile.incarnation(storage, incarnation);
            try (DoubtFile doubt = DoubtFile.open(storage))
            {
                doubt.clear();
            }
            final long term = Math.max(hardState.term(), log.lastTerm()) + 1;
            hardState.store(term, owner.memberId());
            return new Result(incarnation, before, append(log, term, alone(before, owner)), term);
        }
    }

    /** What an operator who compares the members' last entries must know, if a snapshot is ahead of the log. */
    public static Optional<String> snapshotAhead(final Path directory, final WalReport log)
    {
        return Optional.ofNullable(log.identity()).map(owner -> newestOf(snapshotsOf(directory, owner)))
            .filter(snapshot -> snapshot.index() > log.lastIndex() || snapshot.term() > log.lastTerm())
            .map(snapshot -> "A snapshot replaces this log. So this member's last entry is " + snapshot.index() +
                " of term " + snapshot.term() + ": compare that with the other members.");
    }

    private static Configuration alone(final Configuration before, final IdentityFile.Identity owner)
    {
        final int id = owner.memberId();
        return Configuration.NONE.plusVoter(id, before.endpoint(id)).withLogId(id, owner.logId())
            .withRulesVersion(before.rulesVersion());
    }

    /** The newest configuration of the log, or of the snapshot that it follows. */
    private static Configuration newest(
        final SnapshotManifest snapshot, final IdentityFile.Identity owner, final RaftLog log)
    {
        Configuration newest = membersOf(snapshot);
        final EntryCursor entries = log.newCursor();
        long index = log.firstIndex();
        while (index <= log.lastIndex())
        {
            if (log.read(index, log.lastIndex(), SCAN_LENGTH, entries) <= 0)
            {
                throw new StorageException("entry " + index + " of the log cannot be read");
            }
            index += entries.count();
            while (entries.next())
            {
                newest = EntryType.CONFIGURATION == entries.type() ? Configuration.decode(
                    entries.buffer(), entries.payloadOffset(), entries.payloadLength()) : newest;
            }
        }
        if (null == newest || !newest.isMember(owner.memberId()))
        {
            throw new StorageException("neither log nor snapshot has member " + owner.memberId() +
                " among the members: no leader has ever reached it");
        }
        return newest;
    }

    static SnapshotManifest newestOf(final SnapshotStore snapshots)
    {
        return null == snapshots ? null : snapshots.newest();
    }

    static Configuration membersOf(final SnapshotManifest snapshot)
    {
        final byte[] members = null == snapshot ? null : snapshot.members();
        return null == members ? null : Configuration.decode(new UnsafeBuffer(members), 0, members.length);
    }

    /** Only for its manifests, since its files are closed. Null if there is no directory of snapshots. */
    static SnapshotStore snapshotsOf(final Path directory, final IdentityFile.Identity owner)
    {
        final Path path = directory.resolve(MemberDirectory.SNAPSHOT_DIRECTORY);
        if (!Files.isDirectory(path))
        {
            return null;
        }
        try (FileStorage storage = FileStorage.open(path))
        {
            return SnapshotStore.open(storage, new SnapshotConfig(
                owner.clusterId(), owner.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT,
                SnapshotConfig.RETENTION_DEFAULT));
        }
    }

    private static long append(final SegmentedLog log, final long term, final Configuration configuration)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[configuration.encodedLength()]);
        configuration.encode(payload, 0);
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
        Invariant.check(log.durableIndex() == index, "what was forced is durable", index, log.durableIndex());
        return index;
    }
}
