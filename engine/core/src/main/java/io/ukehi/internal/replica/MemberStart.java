package io.ukehi.internal.replica;

import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.log.RecoveryReport;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Rehearsal;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageException;
import java.util.Optional;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Makes all decisions of a member's start: whose directory this is, whether the member may have lost entries, which
 * snapshot it begins with, and whether its log continues that snapshot. A node, the simulator and the offline commands
 * all start a member through this class. Threads, paths and randomness stay with the caller.
 */
public final class MemberStart implements AutoCloseable
{
    private final Storage storage;
    private final Storage snapshotStorage;
    private final int memberId;
    private final LogConfig logConfig;
    private final SnapshotConfig snapshotConfig;
    private Supplier<Optional<SnapshotManifest>> verifier;
    /** Null until the start has asked the {@link #verifier}. */
    private Optional<SnapshotManifest> intact;
    private long origin;
    private long formerOrigin;
    private boolean isPutBack;
    private long incarnation;
    private MemberDirectory directory;
    private SnapshotStore snapshots;
    private RecoveryReport recovery;
    private long snapshotIndex;
    private boolean isLogGivenUp;

    /**
     * The caller closes both storages, after this start.
     *
     * @param logConfig      without the log's id, and without what it says about snapshots.
     * @param snapshotConfig names the cluster and the group to which the directory must belong.
     */
    public MemberStart(
        final Storage storage,
        final Storage snapshotStorage,
        final int memberId,
        final LogConfig logConfig,
        final SnapshotConfig snapshotConfig)
    {
        this.storage = storage;
        this.snapshotStorage = snapshotStorage;
        this.memberId = memberId;
        this.logConfig = logConfig;
        this.snapshotConfig = snapshotConfig;
        verifier = () -> SnapshotStore.newestIntact(snapshotStorage, snapshotConfig, () -> false);
    }

    /** Takes the result of {@link SnapshotStore#newestIntact} from a caller that computes it on another thread. */
    public MemberStart verifier(final Supplier<Optional<SnapshotManifest>> newestIntact)
    {
        verifier = newestIntact;
        return this;
    }

    /** Sets the number that tells the directory's files from a copy of them: see {@link ClusterFile#onOrigin}. */
    public MemberStart origin(final long ofFiles)
    {
        origin = ofFiles;
        return this;
    }

    /** Sets whether a copy has replaced some of the directory's files, although their origin is the same. */
    public MemberStart putBack(final boolean isSo)
    {
        isPutBack = isSo;
        return this;
    }

    /** Sets the incarnation of the cluster that a member with an empty log joins; 0 keeps that of the directory. */
    public MemberStart incarnation(final long ofSettings)
    {
        incarnation = ofSettings;
        return this;
    }

    /**
     * Opens the directory, recovers the log, and makes it continue the newest intact snapshot. After an exception
     * nothing is left open.
     *
     * @param newLogId random id for the log of a new directory.
     * @throws MissingEntriesException if entries are missing before the log, and the member may not ask peers for them.
     * @throws StorageException        if the directory belongs to another member, or cannot be used.
     */
    public MemberStart open(final long newLogId, final NanoClock clock)
    {
        logConfig.hasSnapshots(SnapshotStore.isIn(snapshotStorage))
            .snapshotIndex(() -> intact().map(SnapshotManifest::index).orElse(0L));
        directory = MemberDirectory.open(
            storage, snapshotConfig.clusterId(), snapshotConfig.groupId(), memberId, newLogId, logConfig, clock);
        try
        {
            recovery = log().recovery();
            formerOrigin = directory.cluster().origin();
            directory.cluster().onOrigin(origin);
            directory.cluster().isCopy(isPutBack || directory.cluster().isCopy());
            takeIncarnation();
            openSnapshots();
            if (SnapshotStart.hasGap(snapshots, log()) && logConfig.mayAskPeers())
            {
                giveUpLog(clock);
            }
            snapshotIndex = SnapshotStart.reconcile(snapshots, log());
            return this;
        }
        catch (final MissingEntriesException | SnapshotException refusal)
        {
            // The log is healthy. Without a clean end, a later start would be in doubt about an ASYNC one.
            CloseHelper.quietCloseAll(log(), this);
            throw refusal;
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(this);
            throw thrown;
        }
    }

    private Optional<SnapshotManifest> intact()
    {
        intact = null == intact ? verifier.get() : intact;
        return intact;
    }

    private void takeIncarnation()
    {
        final long stored = IdentityFile.incarnation(storage);
        if (0 == incarnation || log().lastIndex() > 0)
        {
            incarnation = stored;
        }
        else if (incarnation != stored)
        {
            IdentityFile.incarnation(storage, incarnation);
        }
    }

    private void openSnapshots()
    {
        snapshots = SnapshotStore.open(snapshotStorage, snapshotConfig, intact().orElse(null));
        snapshots.errorHandler(logConfig.errorHandler());
        snapshots.damaged().forEach(name -> report("the snapshot " + name + " was damaged, and set aside"));
    }

    /**
     * Gives up a log that does not continue the snapshot. Its entries may have been acknowledged, so the doubt is
     * recorded first. The other members have them.
     */
    private void giveUpLog(final NanoClock clock)
    {
        final long lastIndex = log().lastIndex();
        report(SnapshotStart.gapOf(snapshots, log()) + ". Member " + memberId + " sets the rest of its log aside, " +
            "which ends with entry " + lastIndex + ", and does not vote until a leader has sent these entries");
        directory.doubt().raise(Math.max(1, lastIndex), directory.hardState().term(), DoubtFile.Reason.DAMAGE);
        log().abandon();
        SegmentedLog.setAside(storage);
        directory = new MemberDirectory(directory.logId(), directory.hardState(), directory.cluster(),
            SegmentedLog.open(storage, logConfig, clock), directory.doubt());
        isLogGivenUp = true;
    }

    private void report(final String problem)
    {
        logConfig.errorHandler().onError(new SnapshotException(problem));
    }

    /** Completes the settings of Raft with what this start has found. A snapshot replaces their members. */
    public RaftConfig recover(final RaftConfig config)
    {
        if (snapshotIndex > 0)
        {
            config.configuration(Configuration.decode(snapshots.newest().members()), snapshotIndex);
        }
        config.logId = directory.logId();
        config.isRecovered = 0 != incarnation;
        final ParentFile.Parent parent = ParentFile.read(storage);
        config.parentIdentity = null == parent ? 0 : parent.identity();
        if (Rehearsal.is(config.parentIdentity))
        {
            // A rehearsal stays one when an operator also tries a recovery of the quorum.
            config.newIdentity = Rehearsal.identityOf(config.newIdentity);
        }
        return config.committedTo(Math.max(snapshotIndex, log().recovery().commitIndex()));
    }

    /**
     * Describes this member to its archiver. To be called before the member changes its log.
     *
     * @param config    as {@link #recover} has completed it, with the member's run id and address.
     * @param namespace in which that address counts, or empty. Pods in two namespaces can have the same address.
     * @param log       reads the files of the log on the archiver's thread.
     */
    public ArchiveLink.Member forArchive(
        final RaftConfig config,
        final String namespace,
        final int groupCount,
        final Storage log,
        final BackupSource.Files files)
    {
        final ArchiveLink.Place place = new ArchiveLink.Place(origin, formerOrigin, config.address + namespace);
        return new ArchiveLink.Member(
            snapshotConfig.clusterId(), snapshotConfig.groupId(), groupCount, memberId, config.runId, log, files,
            directory.logId(), place, log().lastIndex(), ParentFile.read(storage));
    }

    public MemberDirectory directory()
    {
        return directory;
    }

    public SegmentedLog log()
    {
        return directory.log();
    }

    public SnapshotStore snapshots()
    {
        return snapshots;
    }

    /** What the recovery has found in the log of the last run, also if the start has given that log up since. */
    public RecoveryReport recovery()
    {
        return recovery;
    }

    /** Whether the start has set the whole log aside, because no intact snapshot has the entries before it. */
    public boolean isLogGivenUp()
    {
        return isLogGivenUp;
    }

    /** The incarnation of the cluster to which the open directory belongs. */
    public long incarnation()
    {
        return incarnation;
    }

    /** Closes all files without a further write. To close the log cleanly, close it first. */
    @Override
    public void close()
    {
        if (null != directory)
        {
            CloseHelper.closeAll(log()::abandon, directory);
        }
    }
}
