package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Files of entries in one hour that leave no gap. A reader remembers only these, because a year has millions of files.
 *
 * @param head the file that begins first.
 * @param end  the file that reaches furthest.
 */
public record Run(ArchiveFile head, ArchiveFile end, int fileCount)
{
    static final Comparator<Run> BY_FIRST = Comparator.comparingLong(Run::first).thenComparingLong(Run::last);

    static Run of(final ArchiveFile file)
    {
        return new Run(file, file, 1);
    }

    /** @param files of one hour, by their first entries. */
    static List<Run> of(final List<ArchiveFile> files)
    {
        final List<Run> runs = new ArrayList<>();
        for (final ArchiveFile file : files)
        {
            final Run run = runs.isEmpty() || file.first() > runs.getLast().last() + 1 ? null : runs.removeLast();
            runs.add(null == run ? of(file) :
                new Run(run.head, file.last() > run.last() ? file : run.end, run.fileCount + 1));
        }

        return runs;
    }

    long first()
    {
        return head.first();
    }

    long last()
    {
        return end.last();
    }
}
