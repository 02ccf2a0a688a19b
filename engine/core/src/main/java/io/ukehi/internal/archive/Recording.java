package io.ukehi.internal.archive;

import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/**
 * Committed entries without a gap, and the states from which a reader can begin. An archive, a backup and a data
 * directory all look like this to a restore or a replay.
 *
 * @param starts the oldest first.
 * @param owner  of the entries, which a snapshot's manifest has too; null if there is no empty start.
 */
public record Recording(List<Start> starts, Owner owner, long firstTimeNs, long lastIndex, long lastTimeNs)
{
    /** As in the settings of the members. */
    public record Owner(long clusterId, int groupId)
    {
    }

    /** Opens the bytes of a backup of one group. */
    @FunctionalInterface
    public interface Backup
    {
        InputStream open() throws IOException;
    }

    /** Uses a snapshot. */
    @FunctionalInterface
    public interface Reader<T>
    {
        T read(BackupReader backup) throws IOException;
    }

    /**
     * A state, and the entries after it.
     *
     * @param index  of the last entry in the state.
     * @param name   of the snapshot, for a person.
     * @param backup null for the empty state, whose index is 0.
     */
    public record Start(long index, long timeNs, String name, Backup backup, Supplier<Entries> entries)
    {
        /** Reads the snapshot, and throws a {@link StorageException} with its name if it is damaged or missing. */
        public <T> T read(final Reader<T> reader)
        {
            try (InputStream in = backup.open())
            {
                final BackupReader snapshot = new BackupReader(in);
                if (index != snapshot.manifest().index() || timeNs != snapshot.manifest().clusterTimeNs())
                {
                    throw new SnapshotException("it has another state, at index " + snapshot.manifest().index());
                }

                return reader.read(snapshot);
            }
            catch (final SnapshotException ex)
            {
                throw new StorageException("cannot use " + name + ": " + ex.getMessage(), ex);
            }
            catch (final IOException ex)
            {
                throw new StorageException("cannot read " + name + ": " + FileErrors.explain(ex), ex);
            }
        }

        /** Reads the whole snapshot as {@link #read} does, and returns its manifest. */
        public SnapshotManifest verify()
        {
            return read(snapshot ->
            {
                snapshot.verify();

                return snapshot.manifest();
            });
        }
    }

    /** A backup has one state, and no entry. */
    public static Recording of(final BackupFile.Part backup)
    {
        final long index = backup.manifest().index();
        final long timeNs = backup.manifest().clusterTimeNs();

        return new Recording(
            List.of(new Start(index, timeNs, backup.file().toString(), backup::open, () -> run -> false)),
            null, timeNs, index, timeNs);
    }

    /** The first entry after which the state is known. */
    public long firstIndex()
    {
        return Math.max(1, starts.getFirst().index);
    }

    /** The newest start that contains no entry after an index; the oldest if all do. */
    public Start startFor(final long index)
    {
        return starts.stream().filter(start -> start.index <= index).reduce(starts.getFirst(), (older, newer) -> newer);
    }

    /** The last entry up to a time. If the time lies before the recording, this is the index of its oldest start. */
    long indexAt(final long timeNs)
    {
        final Start from =
            starts.stream().filter(start -> start.timeNs <= timeNs).reduce(starts.getFirst(), (older, newer) -> newer);
        final Entries entries = from.entries.get();
        long index = from.index;
        for (final LogCursor run = new LogCursor(); entries.next(run);)
        {
            for (; run.next(); index++)
            {
                if (run.clusterTimeNs() > timeNs)
                {
                    return index;
                }
            }
        }

        return index;
    }

    @Override
    public String toString()
    {
        return "entries " + firstIndex() + " to " + lastIndex + ", " + Instant.EPOCH.plusNanos(firstTimeNs) + " to " +
            Instant.EPOCH.plusNanos(lastTimeNs);
    }
}
