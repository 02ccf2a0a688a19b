package io.ukehi.internal.archive;

import io.ukehi.internal.log.LogCursor;
import io.ukehi.log.StorageException;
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

    /** Reads only the first file, and only if no snapshot says when the span begins. */
    public Recording recording()
    {
        final List<Recording.Start> starts = bases.stream().map(this::startAt).toList();
        if (0 != bases.getFirst().last())
        {
            return new Recording(starts, null, bases.getFirst().timeNs(), end().last(), end().timeNs());
        }

        try
        {
            final LogFile log = new LogFile();
            final LogCursor run = new LogCursor();
            log.load(history, logs.getFirst());
            log.rest(run);
            run.next();

            return new Recording(starts, log.owner(), run.clusterTimeNs(), end().last(), end().timeNs());
        }
        catch (final StorageException ignore)
        {
            // Whoever needs this file hears of its damage then. A reader that begins later can do without it.
            return new Recording(starts, null, logs.getFirst().timeNs(), end().last(), end().timeNs());
        }
    }

    Recording.Start startAt(final ArchiveFile base)
    {
        return new Recording.Start(base.last(), base.timeNs(), history.pathOf(base),
            0 == base.last() ? null : () -> history.directory().open(history.nameOf(base)), () -> entriesAfter(base));
    }

    /** Reads the entries after one of the {@link #bases()}, up to the end of the span. */
    Entries entriesAfter(final ArchiveFile base)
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
}
