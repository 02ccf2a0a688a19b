package io.ukehi.node;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.AddressFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.AddressOverrides;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.SessionGate;
import io.ukehi.internal.replica.SnapshotStart;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.thread.NodeThread;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.WriteMode;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;

/** What a member stores: term and vote, the log, and snapshots. */
final class NodeStorage
{
    private final NodeContext context;
    private final NanoClock clock;
    private final ErrorLog errors;
    private Storage storage;
    private Storage snapshotStorage;
    MemberDirectory directory;
    private LogConfig logConfig;
    /** Volatile, for threads of the HTTP endpoint, which answer before the log is open. */
    volatile SegmentedLog log;
    private long incarnation;
    SnapshotStore snapshots;
    private long snapshotIndex;
    private long recoveredCommitIndex;

    NodeStorage(final NodeContext context, final NanoClock clock, final ErrorLog errors)
    {
        this.context = context;
        this.clock = clock;
        this.errors = errors;
    }

    /** Takes the data directory for this process. */
    void lock(final NodeEvents events)
    {
        final Path path = Path.of(context.dataDirectoryName());
        NestedDirectory.check(path, context.groupId(), context, events);
        storage = context.storageWrapper.apply(FileStorage.open(path));
        snapshotStorage =
            context.storageWrapper.apply(FileStorage.open(path.resolve(MemberDirectory.SNAPSHOT_DIRECTORY)));
    }

    /** Opens log and snapshots. A long log takes minutes, so another thread verifies the snapshot meanwhile. */
    void open()
    {
        final boolean hasSnapshots = SnapshotStore.isIn(snapshotStorage);
        final AtomicBoolean isRefused = new AtomicBoolean();
        final CompletableFuture<Optional<SnapshotManifest>> intact = hasSnapshots ?
            CompletableFuture.supplyAsync(
                () -> SnapshotStore.newestIntact(snapshotStorage, snapshotConfig(), isRefused::get),
                runnable -> new NodeThread(runnable, context.threadName() + "-snapshots").start()) :
            CompletableFuture.completedFuture(Optional.empty());
        try
        {
            openLog(hasSnapshots, () -> join(intact).map(SnapshotManifest::index).orElse(0L));
        }
        catch (final Throwable thrown)
        {
            // The caller closes the storage that the other thread reads.
            isRefused.set(true);
            intact.exceptionally(ignore -> Optional.empty()).join();
            throw thrown;
        }
        openSnapshots(join(intact).orElse(null));
    }

    /** Waits for a part of the start, and throws what that has thrown. */
    static <T> T join(final CompletableFuture<T> part)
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

    private void openLog(final boolean hasSnapshots, final LongSupplier intactIndex)
    {
        logConfig = new LogConfig()
            .segmentLength(context.segmentLength())
            .maxPayloadLength(Math.max(
                SessionGate.MAX_PAYLOAD_LENGTH, SessionGate.payloadLength(context.maxCommandLength())))
            .durability(context.durability())
            .isMapped(WriteMode.MAPPED == context.writeMode())
            .corruptionPolicy(context.corruptionPolicy())
            .hasPeers(hasPeers())
            .errorHandler(errors)
            .hasSnapshots(hasSnapshots)
            .snapshotIndex(intactIndex)
            .fsyncPauseNs(context.forcePauseNs())
            .secret(new SecureRandom().nextLong())
            .bootId(Platform.bootId());
        directory = MemberDirectory.open(
            storage, context.clusterId(), context.groupId(), context.memberId(),
            ThreadLocalRandom.current().nextLong() | 1, logConfig, clock);
        log = directory.log();
        directory.cluster().onOrigin(Origin.of(Path.of(context.dataDirectoryName())));
        incarnation = IdentityFile.incarnation(storage);
        if (0 != context.clusterIncarnation() && 0 == log.lastIndex() && incarnation != context.clusterIncarnation())
        {
            incarnation = context.clusterIncarnation();
            IdentityFile.incarnation(storage, incarnation);
        }
        final DoubtFile doubt = directory.doubt();
        if (0 != doubt.doubtfulTo() && DoubtFile.Reason.NEW_DIRECTORY != doubt.reason())
        {
            errors.onError(new DoubtException(context.memberId(), log.recovery()));
        }
    }

    /** Whether the open directory has neither an entry nor a snapshot. Call it before the duty cycle starts. */
    boolean isEmpty()
    {
        return 0 == log.lastIndex() && 0 == snapshotIndex;
    }

    private boolean hasPeers()
    {
        return context.joining() || context.addresses.size() > 1;
    }

    private SnapshotConfig snapshotConfig()
    {
        return new SnapshotConfig(
            context.clusterId(), context.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT, context.snapshotRetention(),
            context.settings.isSet(NodeContext.SNAPSHOT_RETENTION));
    }

    /** Opens the snapshots after the log, and makes the log continue the newest one. */
    private void openSnapshots(final SnapshotManifest intact)
    {
        snapshots = SnapshotStore.open(snapshotStorage, snapshotConfig(), intact);
        snapshots.errorHandler(errors);
        snapshots.damaged().forEach(name -> errors.onError(
            new SnapshotException("the snapshot " + name + " was damaged, and set aside")));
        if (SnapshotStart.hasGap(snapshots, log) && hasPeers() &&
            CorruptionPolicy.REFUSE_START != context.corruptionPolicy())
        {
            giveUpLog();
        }
        recoveredCommitIndex = log.recovery().commitIndex();
        snapshotIndex = SnapshotStart.reconcile(snapshots, log);
    }

    /**
     * Gives up a log that does not continue the snapshot. Its entries may have been acknowledged, so the doubt is
     * recorded first. The other members have them.
     */
    private void giveUpLog()
    {
        errors.onError(new SnapshotException(SnapshotStart.gapOf(snapshots, log) +
            ". Member " + context.memberId() + " sets the rest of its log aside, which ends with entry " +
            log.lastIndex() + ", and does not vote until a leader has sent these entries"));
        directory.doubt().raise(
            Math.max(1, log.lastIndex()), directory.hardState().term(), DoubtFile.Reason.DAMAGE);
        log.abandon();
        SegmentedLog.setAside(storage);
        log = SegmentedLog.open(storage, logConfig, clock);
    }

    /** Addresses of members that replace those in the log: from an operator or from the settings. */
    AddressOverrides overrides(final Raft raft)
    {
        final AddressOverrides stored = AddressOverrides.load(storage);
        return stored.isEmpty() ? MemberLinks.overrides(
            raft.configuration(), log.lastIndex(), context.own(), context.addresses) : stored;
    }

    /**
     * The cluster id in messages between members. It includes the incarnation, so messages of members of an earlier one
     * are dropped.
     */
    long peerClusterId()
    {
        return context.clusterId() ^ incarnation;
    }

    /** The members until the log has a configuration. */
    private Configuration baseConfiguration()
    {
        if (snapshotIndex > 0)
        {
            return Configuration.decode(snapshots.newest().members());
        }
        if (context.joining())
        {
            return Configuration.NONE;
        }
        final List<NodeAddress> members = context.addresses;
        return Configuration.of(
            members.stream().mapToInt(NodeAddress::id).toArray(), new int[0],
            members.stream().collect(Collectors.toMap(NodeAddress::id, NodeAddress::endpoint)));
    }

    /** The settings of Raft, with the values that this start has found on disk or chosen at random. */
    RaftConfig raftConfig()
    {
        final RaftConfig config = context.parts.raftConfig();
        config.configuration = baseConfiguration();
        config.configurationIndex = snapshotIndex;
        config.logId = directory.logId();
        config.newIdentity = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        config.isRecovered = 0 != incarnation;
        config.randomSeed = ThreadLocalRandom.current().nextLong();
        config.runId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        config.initialCommitIndex = Math.max(snapshotIndex, recoveredCommitIndex);
        return config;
    }

    /** The log has an entry with the addresses that an operator has set. */
    void forgetAddresses()
    {
        AddressFile.delete(storage);
    }

    /** @param isHealthy whether the node has not failed, so that the log may be written to once more. */
    void close(final boolean isHealthy)
    {
        CloseHelper.closeAll(errors, () -> closeLog(isHealthy), directory, snapshotStorage, storage);
    }

    private void closeLog(final boolean isHealthy)
    {
        if (null != log)
        {
            if (isHealthy)
            {
                log.close();
            }
            else
            {
                log.abandon();
            }
        }
    }
}
