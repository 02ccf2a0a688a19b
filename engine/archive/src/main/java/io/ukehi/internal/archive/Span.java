package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.log.StorageException;
import java.util.List;

/**
 * A part of a history without a gap.
 *
 * @param bases the snapshots from which a reader can begin, the oldest first. The first may be the origin.
 * @param runs  each of which continues the one before.
 */
public record Span(History history, List<ArchiveFile> bases, List<Run> runs)
{
    /** The file with the last entry. */
    public ArchiveFile end()
    {
        return runs.isEmpty() ? bases.getFirst() : runs.getLast().end();
    }

    /** Adds a run if it continues the span. */
    void offer(final Run run)
    {
        if (run.first() <= end().last() + 1 && run.last() > end().last())
        {
            runs.add(run);
        }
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
            log.load(history, runs.getFirst().head());
            log.rest(run);
            run.next();

            return new Recording(starts, log.owner(), run.clusterTimeNs(), end().last(), end().timeNs());
        }
        catch (final StorageException ignore)
        {
            // A reader that needs this file reports its damage. A reader that begins later does not need it.
            return new Recording(starts, null, runs.getFirst().head().timeNs(), end().last(), end().timeNs());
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
        return new SpanEntries(this, base);
    }
}
