package io.ukehi.internal.archive;

import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;

/**
 * A part of a history without a gap.
 *
 * @param bases the snapshots from which a reader can begin, the oldest first. The first may be the origin.
 * @param logs  each of which continues the one before.
 */
public record Span(History history, List<ArchiveFile> bases, List<ArchiveFile> logs)
{
    /** The file with the last entry. */
    public ArchiveFile end()
    {
        return logs.isEmpty() ? bases.getFirst() : logs.getLast();
    }

    /** The first entry after which the state is known. */
    public long firstIndex()
    {
        return Math.max(1, bases.getFirst().last());
    }

    /** Cluster time of the {@link #firstIndex()}. If its file is damaged, this is a little later. */
    public long firstTimeNs()
    {
        try
        {
            final LogCursor run = new LogCursor();

            return bases.getFirst().last() == 0 && entriesAfter(bases.getFirst()).next(run) && run.next() ?
                run.clusterTimeNs() : bases.getFirst().timeNs();
        }
        catch (final StorageException ignore)
        {
            return logs.getFirst().timeNs();
        }
    }

    /** Reads the entries after one of the {@link #bases()}, up to the end of the span. */
    public Entries entriesAfter(final ArchiveFile base)
    {
        final Iterator<ArchiveFile> files = logs.stream().filter(file -> file.last() > base.last()).iterator();
        final LogFile log = new LogFile();

        return new Entries()
        {
            private ArchiveFile before = base;

            @Override
            public boolean next(final LogCursor run)
            {
                if (!files.hasNext())
                {
                    return false;
                }
                final ArchiveFile file = files.next();
                log.load(history, file);
                log.skipTo(before);
                log.rest(run);
                before = file;

                return true;
            }
        };
    }

    @Override
    public String toString()
    {
        return "entries " + firstIndex() + " to " + end().last() + ", " + Instant.EPOCH.plusNanos(firstTimeNs()) +
            " to " + Instant.EPOCH.plusNanos(end().timeNs());
    }

    /** Reads a whole snapshot, and throws a {@link StorageException} with its name if it is damaged. */
    static void verifySnapshot(final History history, final ArchiveFile file)
    {
        try (InputStream in = history.directory().open(history.nameOf(file)))
        {
            final BackupReader backup = new BackupReader(in);
            if (!file.equals(ArchiveFile.of(backup.manifest())))
            {
                throw new SnapshotException("it has the state at index " + backup.manifest().index());
            }
            backup.verify();
        }
        catch (final SnapshotException ex)
        {
            throw new StorageException(history.pathOf(file) + " is damaged: " + ex.getMessage(), ex);
        }
        catch (final IOException ex)
        {
            throw new StorageException("cannot read " + history.pathOf(file) + ": " + FileErrors.explain(ex), ex);
        }
    }
}
