package io.ukehi.internal.archive;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.LockedFile;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotHold;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/** Finds out whether a path is an archive, a backup or a data directory, and what it records. It changes nothing. */
public final class Timelines implements AutoCloseable
{
    /** In place of a group's id: the only group that the path has. */
    public static final int ONLY_GROUP = -1;

    private final Path path;
    private final int groupId;
    private final List<String> identities;
    private LockedFile lock;
    private List<Timeline> all;
    private boolean isChosen;

    /** @param identities of the wanted clusters, if the path is an archive; empty for all. */
    public Timelines(final Path path, final int groupId, final List<String> identities)
    {
        this.path = path;
        this.groupId = groupId;
        this.identities = identities;
    }

    /** One for each cluster. No member can start on a data directory from now until {@link #close()}. */
    public List<Timeline> open()
    {
        final List<Timeline> wanted = read();
        all = null == all ? wanted : all;
        return wanted;
    }

    /** After {@link #open()}: the lines of the group, also those that are not wanted. */
    public List<Timeline> all()
    {
        return all;
    }

    /** After {@link #open()}: whether the person has named a history. */
    public boolean isChosen()
    {
        return isChosen;
    }

    private List<Timeline> read()
    {
        try
        {
            if (Files.isRegularFile(path))
            {
                return List.of(Timeline.of(path.toString(), Recording.of(choose(BackupFile.verify(path).stream()
                    .collect(Collectors.toMap(part -> part.manifest().groupId(), part -> part)))),
                    TimesOfDay.CLUSTER_TIME));
            }
            if (Files.exists(path.resolve(IdentityFile.FILE_NAME)))
            {
                final Recording recording = ofMember(directoryOfGroup());
                return List.of(Timeline.of(path.toString(), recording, timesOf(recording)));
            }
            final Archive archive = Archive.find(path, identities);

            final int id = choose(archive.groups().keySet().stream().collect(Collectors.toMap(any -> any, any -> any)));
            isChosen = !identities.isEmpty() || archive.isOneHistory();
            all = identities.isEmpty() ? null : archive.allTimelines(id);
            return archive.timelines(id);
        }
        catch (final IOException ex)
        {
            throw new StorageException("cannot read " + path + ": " + FileErrors.explain(ex), ex);
        }
    }

    /** A data directory has no notes, and its log is short enough to be read once more. */
    private static TimesOfDay timesOf(final Recording recording)
    {
        final Recording.Start oldest = recording.starts().getFirst();
        final ClockFinder finder = new ClockFinder(oldest.timeNs());
        final Entries entries = oldest.entries().get();
        for (final LogCursor run = new LogCursor(); entries.next(run);)
        {
            finder.search(run);
        }
        return new TimesOfDay(finder.found);
    }

    private <T> T choose(final Map<Integer, T> groups)
    {
        if (ONLY_GROUP == groupId ? 1 != groups.size() : !groups.containsKey(groupId))
        {
            throw new IllegalArgumentException(
                path + " has the groups " + new TreeSet<>(groups.keySet()) + ": choose one with --group, or name " +
                "its directory");
        }

        return ONLY_GROUP == groupId ? groups.values().iterator().next() : groups.get(groupId);
    }

    private Path directoryOfGroup()
    {
        final Map<Integer, Path> groups = new HashMap<>();
        for (int id = 0; ReadOnlyStorage.isPresent(path.resolve("group-" + id)); id++)
        {
            groups.put(id, path.resolve("group-" + id));
        }

        return groups.isEmpty() ? path : choose(groups);
    }

    /** Entries that the member did not know to be committed are left out, since a leader may have replaced them. */
    private Recording ofMember(final Path directory)
    {
        lock = FileStorage.lockForReading(directory);
        final WalReport report = WalReader.inspect(directory);
        if (report.hasHole() || report.hasOlder() || null == report.identity())
        {
            throw new StorageException("cannot read the log in " + directory + ": " + (report.hasHole() ?
                report.faults().getLast() : "see \"ukehi wal verify\" and \"ukehi wal convert\""));
        }
        final long commitIndex = Math.min(report.lastIndex(), null == report.mark() ? 0 : report.mark().commitIndex());
        final Storage log = new ReadOnlyStorage(directory);

        final List<Recording.Start> starts = new ArrayList<>();
        final Recording.Start snapshot = snapshotIn(directory, report.identity(), commitIndex);
        if (1 == report.firstIndex() && commitIndex >= Math.max(1, null == snapshot ? 0 : snapshot.index()))
        {
            starts.add(new Recording.Start(0, 0, path.toString(), null, () -> entriesOf(log, 0, commitIndex)));
        }
        if (null != snapshot && snapshot.index() + 1 >= report.firstIndex())
        {
            starts.add(snapshot);
        }
        if (starts.isEmpty())
        {
            throw new StorageException(directory + " has no committed entry, or no intact snapshot before its log");
        }

        final Recording.Start oldest = starts.getFirst();
        final Recording.Start newest = starts.getLast();

        return new Recording(starts, null, 0 == oldest.index() ? timeAt(log, 1) : oldest.timeNs(),
            Math.max(commitIndex, newest.index()),
            commitIndex > newest.index() ? timeAt(log, commitIndex) : newest.timeNs());
    }

    private static Recording.Start snapshotIn(
        final Path directory, final IdentityFile.Identity owner, final long commitIndex)
    {
        final Path snapshots = directory.resolve(SnapshotStore.DIRECTORY);
        final SnapshotManifest manifest = !ReadOnlyStorage.isPresent(snapshots) ? null : SnapshotStore.newestIntact(
            new ReadOnlyStorage(snapshots), new SnapshotConfig(owner.clusterId(), owner.groupId(),
            SnapshotConfig.CHUNK_LENGTH_DEFAULT, SnapshotConfig.RETENTION_DEFAULT), () -> false).orElse(null);

        return null == manifest ? null : new Recording.Start(
            manifest.index(), manifest.clusterTimeNs(), snapshots.toString(),
            () -> new BackupSource(name -> Files.newInputStream(snapshots.resolve(name)), new SnapshotHold(manifest)),
            () -> entriesOf(new ReadOnlyStorage(directory), manifest.index(), commitIndex));
    }

    private static LogFiles after(final Storage log, final long index)
    {
        final LogFiles files = new LogFiles(log);
        Invariant.check(files.seek(index), "a log that was inspected has its entries", index);

        return files;
    }

    private static long timeAt(final Storage log, final long index)
    {
        return after(log, index).tail.clusterTimeNs();
    }

    private static Entries entriesOf(final Storage log, final long afterIndex, final long toIndex)
    {
        final LogFiles files = afterIndex < toIndex ? after(log, afterIndex) : null;

        return run ->
        {
            if (null == files || files.tail.index() >= toIndex)
            {
                return false;
            }
            final long before = files.tail.index();
            final int length = files.read(toIndex);
            run.wrap(files.window, 0, length, (int)(Math.min(files.tail.index(), toIndex) - before));

            return true;
        };
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(lock);
    }
}
