package io.ukehi.internal.cli.offline;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.FoundSegments;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.LockedFile;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.ReadOnlyStorage;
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
 * ukehi wal convert} and {@code ukehi wal salvage} use it, with its options. It checks both directories, and
 * {@link LogCopy} writes.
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
     * Copies the log of a directory that no node uses.
     *
     * @param isSalvage whether the copy may end at damage. The policy, if the user names one, decides instead.
     * @throws StorageException if the source is in use or has damage that is not allowed, if the target is not empty,
     *                          or if writing fails. Then delete the target.
     */
    LogCopy.Result copy(final boolean isSalvage)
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

    private LogCopy.Result copyLocked(final boolean mayLeaveOut)
    {
        final WalReport found = WalReader.inspect(source);
        final SnapshotManifest snapshot = StartRehearsal.snapshotOf(source, found.identity());
        refuseSegmentsBeforeLog(found, snapshot);
        refuseMixedTimes(found, snapshot);
        checkSource(found, mayLeaveOut);
        try (FileStorage storage = FileStorage.open(target))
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
                final long logId = ThreadLocalRandom.current().nextLong() | 1;
                final IdentityFile.Identity owner = memberId > 0 ?
                    new IdentityFile.Identity(clusterId, groupId, memberId, logId) :
                    new IdentityFile.Identity(0, 0, IdentityFile.UNCLAIMED, logId);
                return new LogCopy(new ReadOnlyStorage(source), owner, termSeen, segmentLength, this::copySnapshot)
                    .write(reader, found, snapshot, storage);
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
            found.segments().stream().anyMatch(segment -> segment.format().isNative());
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
                throw new StorageException(FoundSegments.describeLeftOver(names) +
                    ", and this command would drop the later ones. Move those segments away, and start the member");
            }
        }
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
}
