package io.ukehi.internal.cli.offline;

import io.ukehi.internal.inspect.SegmentReport;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.RecoveryReport;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.SegmentScan;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds out what a node would do at a start on a data directory. It runs the node's recovery, but keeps all changes in
 * memory. The directory is only read, and a node may be running on it.
 */
public final class StartRehearsal
{
    private StartRehearsal()
    {
    }

    /**
     * Rehearses a start of a member that has peers.
     *
     * @param directory that holds a log.
     * @param found     result of {@link WalReader#inspect(Path)} for it.
     * @param policy    the node's.
     * @param bootId    of the machine's present run, 0 if unknown.
     * @return the report of that recovery.
     * @throws CorruptionException if the node would refuse to start because of damage.
     * @throws StorageException    if the node would refuse to start for another reason.
     */
    public static RecoveryReport of(
        final Path directory, final WalReport found, final CorruptionPolicy policy, final long bootId)
    {
        try (Storage base = new ReadOnlyStorage(directory); Storage scratch = new ScratchStorage(base))
        {
            final WalReport.Mark mark = found.mark();
            final long logId = null == found.identity() ? logIdIn(scratch) : found.identity().logId();
            final SegmentedLog log = SegmentedLog.open(scratch, new LogConfig()
                .segmentLength(segmentLength(found))
                .maxPayloadLength(0)
                .durability(null != mark && mark.isUnsynced() ? Durability.ASYNC : Durability.BATCH)
                .corruptionPolicy(policy)
                .snapshotIndex(() ->
                    Optional.ofNullable(snapshotOf(directory, found)).map(SnapshotManifest::index).orElse(0L))
                .bootId(bootId)
                .logId(logId), () -> 0);
            log.abandon();
            return log.recovery();
        }
    }

    /** The newest intact snapshot in a data directory; null if there is none. Changes nothing. */
    static SnapshotManifest snapshotOf(final Path source, final WalReport found)
    {
        final Path directory = source.resolve(MemberDirectory.SNAPSHOT_DIRECTORY);
        final IdentityFile.Identity owner = found.identity();
        return null == owner || !ReadOnlyStorage.isPresent(directory) ? null : SnapshotStore.newestIntact(
            new ReadOnlyStorage(directory), new SnapshotConfig(owner.clusterId(), owner.groupId(),
            SnapshotConfig.CHUNK_LENGTH_DEFAULT, SnapshotConfig.RETENTION_DEFAULT), () -> false).orElse(null);
    }

    /** The log id in the first native segment, for a directory without an identity; 0 if there is none. */
    private static long logIdIn(final Storage storage)
    {
        try (SegmentFiles files = SegmentFiles.open(storage, 0, 0, false))
        {
            for (final SegmentScan scan : files.scans())
            {
                if (WalFormat.NATIVE == scan.format() && scan.file().length() >= SegmentHeader.LENGTH)
                {
                    return SegmentHeader.logId(scan.file().head());
                }
            }
            return 0;
        }
    }

    /** Length of the newest native segment; the shortest possible length if there is none. */
    private static int segmentLength(final WalReport found)
    {
        int length = 2 * SegmentHeader.LENGTH;
        for (final SegmentReport segment : found.segments())
        {
            if (WalFormat.NATIVE == segment.format() && segment.length() >= length)
            {
                length = (int)(segment.length() / SegmentHeader.LENGTH * SegmentHeader.LENGTH);
            }
        }
        return length;
    }
}
