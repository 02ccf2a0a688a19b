package io.ukehi.internal.cli.offline;

import io.ukehi.internal.inspect.SegmentReport;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds out what a node would do at a start on a data directory. It runs the node's {@link MemberStart}, but keeps all
 * changes in memory. The directory is only read, and a node may be running on it.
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
     * @return the start, whose files are closed.
     * @throws StorageException if the node would refuse to start.
     */
    public static MemberStart of(final Path directory, final WalReport found, final CorruptionPolicy policy)
    {
        final Path snapshots = directory.resolve(MemberDirectory.SNAPSHOT_DIRECTORY);
        final List<String> before = namesIn(directory, snapshots);
        try
        {
            return rehearse(directory, snapshots, found, policy);
        }
        catch (final StorageException ex)
        {
            if (!namesIn(directory, snapshots).containsAll(before))
            {
                throw new IllegalStateException("a running node has removed files from " + directory + " while they " +
                    "were read: try again, or stop the node", ex);
            }
            throw ex;
        }
    }

    private static List<String> namesIn(final Path... directories)
    {
        return Stream.of(directories).filter(ReadOnlyStorage::isPresent)
            .flatMap(directory -> Stream.of(new ReadOnlyStorage(directory).list())).toList();
    }

    private static MemberStart rehearse(
        final Path directory, final Path snapshots, final WalReport found, final CorruptionPolicy policy)
    {
        // Any member may start on a directory that names none.
        final IdentityFile.Identity owner =
            Objects.requireNonNullElse(found.identity(), new IdentityFile.Identity(0, 0, 1, 0));
        final WalReport.Mark mark = found.mark();
        final LogConfig config = new LogConfig()
            .segmentLength(segmentLength(found))
            .maxPayloadLength(0)
            .durability(null != mark && mark.isUnsynced() ? Durability.ASYNC : Durability.BATCH)
            .corruptionPolicy(policy)
            .bootId(Platform.bootId())
            .mountId(Platform.mountId(directory));
        try (Storage storage = new ScratchStorage(new ReadOnlyStorage(directory));
            Storage snapshotStorage = ReadOnlyStorage.isPresent(snapshots) ?
                new ScratchStorage(new ReadOnlyStorage(snapshots)) : new ScratchStorage();
            MemberStart start = new MemberStart(storage, snapshotStorage, owner.memberId(), config, configOf(owner)))
        {
            return start.open(1, () -> 0);
        }
    }

    /** The settings with which a command opens the snapshots of a stopped member. */
    static SnapshotConfig configOf(final IdentityFile.Identity owner)
    {
        return new SnapshotConfig(
            owner.clusterId(), owner.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT, SnapshotConfig.RETENTION_DEFAULT);
    }

    /** The newest intact snapshot in a data directory; null if there is none, or no owner. Changes nothing. */
    static SnapshotManifest snapshotOf(final Path source, final IdentityFile.Identity owner)
    {
        final Path directory = source.resolve(MemberDirectory.SNAPSHOT_DIRECTORY);
        return null == owner || !ReadOnlyStorage.isPresent(directory) ? null :
            SnapshotStore.newestIntact(new ReadOnlyStorage(directory), configOf(owner), () -> false).orElse(null);
    }

    /** Length of the newest native segment; the shortest possible length if there is none. */
    private static int segmentLength(final WalReport found)
    {
        int length = 2 * SegmentHeader.LENGTH;
        for (final SegmentReport segment : found.segments())
        {
            if (segment.format().isNative() && segment.length() >= length)
            {
                length = (int)(segment.length() / SegmentHeader.LENGTH * SegmentHeader.LENGTH);
            }
        }
        return length;
    }
}
