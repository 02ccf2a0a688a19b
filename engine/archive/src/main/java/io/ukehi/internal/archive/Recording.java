package io.ukehi.internal.archive;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Committed entries without a gap, and the states from which a reader can begin. An archive, a backup and a data
 * directory all look like this to a restore or a replay.
 *
 * @param starts    the oldest first.
 * @param owner     of the entries, which a snapshot's manifest has too; null if there is no empty start.
 * @param junctions the indexes of the starts at which the files of a later history take over.
 */
public record Recording(
    List<Start> starts, Owner owner, long firstTimeNs, long lastIndex, long lastTimeNs, List<Long> junctions)
{
    /** The recording of one history. */
    public Recording(
        final List<Start> starts,
        final Owner owner,
        final long firstTimeNs,
        final long lastIndex,
        final long lastTimeNs)
    {
        this(starts, owner, firstTimeNs, lastIndex, lastTimeNs, List.of());
    }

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

        /** Visits the entries after this state, up to one that the recording has, or until the visitor says false. */
        public void forEach(final long toIndex, final Predicate<EntryCursor> visitor)
        {
            final Entries all = entries.get();
            final LogCursor run = new LogCursor();
            for (long last = index; last < toIndex; last++)
            {
                Invariant.check(run.next() || all.next(run) && run.next(), "a recording has its entries", last);
                if (!visitor.test(run))
                {
                    return;
                }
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

    /** The last entry in the oldest start; 0 if that is the empty state. */
    long startIndex()
    {
        return starts.getFirst().index;
    }

    /** The first entry after which the state is known. */
    public long firstIndex()
    {
        return Math.max(1, startIndex());
    }

    /** The newest start that contains no entry after an index; the oldest if all do. */
    public Start startFor(final long index)
    {
        return starts.stream().filter(start -> start.index <= index).reduce(starts.getFirst(), (older, newer) -> newer);
    }

    /**
     * As {@link #startFor}, but passes over snapshots that cannot be read, while there is an older start.
     *
     * @param onDamage gets what is wrong with each of those.
     */
    public Start intactStartFor(final long index, final Consumer<String> onDamage)
    {
        Start start = startFor(index);
        for (; start != starts.getFirst(); start = startFor(start.index - 1))
        {
            try
            {
                start.verify();
                break;
            }
            catch (final StorageException ex)
            {
                onDamage.accept(ex.getMessage());
            }
        }
        return start;
    }

    /** The last entry up to a cluster time. Before the recording, this is the index of its oldest start. */
    long indexAt(final long timeNs)
    {
        final Start from =
            starts.stream().filter(start -> start.timeNs <= timeNs).reduce(starts.getFirst(), (older, newer) -> newer);
        final long[] index = {from.index};
        from.forEach(lastIndex, entry ->
        {
            index[0] += entry.clusterTimeNs() <= timeNs ? 1 : 0;
            return entry.clusterTimeNs() <= timeNs;
        });
        return index[0];
    }

    /** The same entries up to one of them. A reader that looks ahead still gets the later ones; it cannot grow. */
    Recording upTo(final long index, final long timeNs)
    {
        return new Recording(
            starts.stream().filter(start -> start.index <= index).map(start ->
                new Start(start.index, start.timeNs, start.name, start.backup, () -> start.entries.get()::next))
                .toList(), owner, firstTimeNs, index, timeNs, junctions.stream().filter(at -> at <= index).toList());
    }

    /** These entries up to the first state of another recording, which they must reach, and then all of that. */
    Recording continuedBy(final Recording next)
    {
        final Start junction = next.starts.getFirst();
        final Stream<Start> earlier = starts.stream().filter(start -> start.index < junction.index).map(start ->
            new Start(start.index, start.timeNs, start.name, start.backup, () -> new JoinedEntries(start, junction)));
        return new Recording(
            Stream.concat(earlier, next.starts.stream()).toList(), owner, firstTimeNs, next.lastIndex, next.lastTimeNs,
            Stream.concat(junctions.stream().filter(at -> at < junction.index), Stream.of(junction.index)).toList());
    }

    /**
     * Reads up to each junction between two entries, from the start before it.
     *
     * @throws StorageException if the histories at a junction have different logs, or if the entries are damaged.
     */
    void checkJunctions(final long afterIndex, final long toIndex)
    {
        junctions.stream().filter(at -> afterIndex < at && at <= toIndex)
            .forEach(at -> startFor(at - 1).forEach(at, entry -> true));
    }
}
