package io.ukehi.internal.node.resources;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.AddressFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.RecoveryReport;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.SideTask;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.AddressOverrides;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.SessionGate;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import io.ukehi.internal.storage.Seal;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.WriteMode;
import io.ukehi.node.NodeContext;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;

/** What a member stores: term and vote, the log, and snapshots. */
public final class NodeStorage
{
    private static final long SEAL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final NodeContext context;
    private final PartSettings parts;
    private final NanoClock clock;
    private final ErrorLog errors;
    private final Seal seal;
    private long sealedIndex;
    private long sealedNs;
    private Storage storage;
    private Storage snapshotStorage;
    /** Null until the directory is open. */
    public MemberStart start;
    /** Volatile, for threads of the HTTP endpoint, which answer before the log is open. */
    public volatile SegmentedLog log;

    public NodeStorage(final NodeContext context, final NanoClock clock, final ErrorLog errors)
    {
        this.context = context;
        this.parts = PartSettings.of(context);
        this.clock = clock;
        this.errors = errors;
        this.seal = new Seal(Path.of(context.dataDirectoryName()));
    }

    /** Takes the data directory for this process. */
    public void lock(final NodeEvents events)
    {
        final Path path = Path.of(context.dataDirectoryName());
        NestedDirectory.check(path, context.groupId(), context, events);
        if (seal.isLockEmpty())
        {
            // This creates the lock's file, and throws if a node uses the directory.
            FileStorage.open(path).close();
            seal.markLock();
        }
        storage = parts.storageWrapper.apply(FileStorage.open(path));
        snapshotStorage =
            parts.storageWrapper.apply(FileStorage.open(path.resolve(MemberDirectory.SNAPSHOT_DIRECTORY)));
    }

    /** Opens log and snapshots. A long log takes minutes, so another thread verifies the snapshot meanwhile. */
    public void open()
    {
        final AtomicBoolean isRefused = new AtomicBoolean();
        final CompletableFuture<Optional<SnapshotManifest>> intact = SnapshotStore.isIn(snapshotStorage) ?
            SideTask.supply(parts.threadName() + "-snapshots", errors,
                () -> SnapshotStore.newestIntact(snapshotStorage, snapshotConfig(), isRefused::get)) :
            CompletableFuture.completedFuture(Optional.empty());
        try
        {
            start = new MemberStart(storage, snapshotStorage, context.memberId(), logConfig(), snapshotConfig())
                .verifier(() -> join(intact))
                .origin(Origin.of(Path.of(context.dataDirectoryName())))
                .putBack(seal.isBroken())
                .incarnation(context.clusterIncarnation())
                .open(ThreadLocalRandom.current().nextLong() | 1, clock);
        }
        catch (final Throwable thrown)
        {
            // The caller closes the storage that the other thread reads.
            isRefused.set(true);
            intact.exceptionally(ignore -> Optional.empty()).join();
            throw thrown;
        }
        log = start.log();
        seal.renew();
        final RecoveryReport found = start.recovery();
        if (0 != found.doubtfulTo() && DoubtFile.Reason.NEW_DIRECTORY != found.doubtReason())
        {
            errors.onError(NodeAccess.get().doubtException(context.memberId(), found));
        }
    }

    /** Renews the seal while the log grows, so that it also shows a copy from this run. The snapshots' thread. */
    public void keepSealed(final long commitIndex)
    {
        if (commitIndex != sealedIndex && Math.abs(clock.nanoTime() - sealedNs) >= SEAL_INTERVAL_NS)
        {
            sealedIndex = commitIndex;
            sealedNs = clock.nanoTime();
            seal.renew();
        }
    }

    /** Waits for a part of the start, and throws what that has thrown. */
    public static <T> T join(final CompletableFuture<T> part)
    {
        try
        {
            return part.join();
        }
        catch (final CompletionException ex)
        {
            LangUtil.rethrowUnchecked(ex.getCause());
            throw ex;
        }
    }

    private LogConfig logConfig()
    {
        return new LogConfig()
            .segmentLength(context.segmentLength())
            .maxPayloadLength(Math.max(Block.MAX_LENGTH, SessionGate.payloadLength(context.maxCommandLength())))
            .furtherSpareLength(parts.furtherSpareLength())
            .durability(context.durability())
            .isMapped(WriteMode.MAPPED == context.writeMode())
            .corruptionPolicy(context.corruptionPolicy())
            .hasPeers(context.joining() || parts.addresses.size() > 1)
            .errorHandler(errors)
            .fsyncPauseNs(context.forcePauseNs())
            .secret(new SecureRandom().nextLong())
            .bootId(Platform.bootId())
            .mountId(Platform.mountId(Path.of(context.dataDirectoryName())));
    }

    /** Whether the open directory has neither an entry nor a snapshot. Call it before the duty cycle starts. */
    public boolean isEmpty()
    {
        return 0 == log.lastIndex();
    }

    private SnapshotConfig snapshotConfig()
    {
        final boolean isSet = NodeContext.UNSET != context.snapshotRetention();
        return new SnapshotConfig(context.clusterId(), context.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT,
            isSet ? context.snapshotRetention() : SnapshotConfig.RETENTION_DEFAULT, isSet);
    }

    /** Addresses of members that replace those in the log: from an operator or from the settings. */
    public AddressOverrides overrides(final Raft raft)
    {
        final AddressOverrides stored = AddressOverrides.load(storage);
        return stored.isEmpty() ? MemberLinks.overrides(
            raft.configuration(), log.lastIndex(), parts.own(), parts.addresses) : stored;
    }

    /**
     * The cluster id in messages between members. It includes the incarnation, so messages of members of an earlier one
     * are dropped.
     */
    public long peerClusterId()
    {
        return context.clusterId() ^ start.incarnation();
    }

    /** The members until the log or a snapshot has a configuration. */
    private Configuration baseConfiguration()
    {
        if (context.joining())
        {
            return Configuration.NONE;
        }
        final List<NodeAddress> members = parts.addresses;
        return Configuration.of(
            members.stream().mapToInt(NodeAddress::id).toArray(), new int[0],
            members.stream().collect(Collectors.toMap(NodeAddress::id, NodeAddress::endpoint)));
    }

    /** The settings of Raft, with the values that this start has found on disk or chosen at random. */
    public RaftConfig raftConfig()
    {
        final RaftConfig config = parts.raftConfig();
        config.configuration = baseConfiguration();
        config.newIdentity = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        config.randomSeed = ThreadLocalRandom.current().nextLong();
        config.runId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        return start.recover(config);
    }

    /** The log has an entry with the addresses that an operator has set. */
    public void forgetAddresses()
    {
        AddressFile.delete(storage);
    }

    /** @param isHealthy whether the node has not failed, so that the log may be written to once more. */
    public void close(final boolean isHealthy)
    {
        CloseHelper.closeAll(errors, isHealthy ? log : null, start, null == log ? null : seal::renew,
            snapshotStorage, storage);
    }

    public static BackupSource.Files snapshotFiles(final NodeContext context)
    {
        final Path directory = Path.of(context.dataDirectoryName(), MemberDirectory.SNAPSHOT_DIRECTORY);

        return name -> Files.notExists(directory.resolve(name)) ?
            InputStream.nullInputStream() : Files.newInputStream(directory.resolve(name));
    }
}
