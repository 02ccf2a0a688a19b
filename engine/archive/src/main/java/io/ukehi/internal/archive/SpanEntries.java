package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;

/** Reads the files of a span, and lists each hour only when it gets there. */
final class SpanEntries implements Entries
{
    private final Span span;
    private final History history;
    private final LogFile log = new LogFile();
    private final ArrayDeque<ArchiveFile> files = new ArrayDeque<>();
    private int runNumber;
    private ArchiveFile before;

    SpanEntries(final Span span, final ArchiveFile base)
    {
        this.span = span;
        history = span.history();
        before = base;
    }

    @Override
    public boolean next(final LogCursor cursor)
    {
        if (before.last() >= span.end().last())
        {
            return false;
        }

        final ArchiveFile file = nextFile();
        log.load(history, file);
        log.skipTo(before);
        log.rest(cursor);
        before = file;

        return true;
    }

    private ArchiveFile nextFile()
    {
        while (!files.isEmpty() && files.element().last() <= before.last())
        {
            files.remove();
        }
        if (files.isEmpty())
        {
            listNextRun();
        }
        if (files.isEmpty() || files.element().first() > before.last() + 1)
        {
            throw new StorageException("the file after " + history.pathOf(before) + " has vanished. If retention has " +
                "removed it, begin at a later moment");
        }

        return files.remove();
    }

    private void listNextRun()
    {
        while (span.runs().get(runNumber).last() <= before.last())
        {
            runNumber++;
        }
        final Run run = span.runs().get(runNumber);
        try
        {
            history.logsOf(List.of(run.head().hour())).stream()
                .filter(file -> file.last() > before.last() && file.last() <= run.last()).forEach(files::add);
        }
        catch (final IOException ex)
        {
            throw failure(ex);
        }
    }

    @Override
    public long extend()
    {
        try
        {
            history.runsOf(History.hoursIn(history.list(), span.end().hour())).forEach(span::offer);
        }
        catch (final IOException ex)
        {
            throw failure(ex);
        }

        return span.end().last();
    }

    private StorageException failure(final IOException cause)
    {
        return new StorageException("cannot read " + history.path() + ": " + FileErrors.explain(cause), cause);
    }
}
