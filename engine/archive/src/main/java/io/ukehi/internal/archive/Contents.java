package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the names of a history's files say: which states can be reached, and which entries are missing.
 *
 * @param snapshots the oldest first.
 * @param runs      by their first entries.
 */
public record Contents(History history, List<ArchiveFile> snapshots, List<Run> runs, Notes notes, TimesOfDay times)
{
    /** Each state in one of these can be reached, and no other. The oldest first. */
    public List<Span> spans()
    {
        final List<ArchiveFile> bases = new ArrayList<>(snapshots);
        if (!runs.isEmpty() && 1 == runs.getFirst().first())
        {
            bases.addFirst(ArchiveFile.ORIGIN);
        }

        final List<Span> spans = new ArrayList<>();
        int next = 0;
        for (final ArchiveFile base : bases)
        {
            if (spans.isEmpty() || base.last() > spans.getLast().end().last())
            {
                spans.add(new Span(history, new ArrayList<>(), new ArrayList<>()));
            }
            final Span span = spans.getLast();
            span.bases().add(base);
            for (; next < runs.size() && runs.get(next).first() <= span.end().last() + 1; next++)
            {
                span.offer(runs.get(next));
            }
        }

        return spans;
    }

    /** The line of this history alone. {@link HistoryTree} adds the entries of its ancestors. */
    public Timeline timeline()
    {
        final List<Timeline.Part> parts = new ArrayList<>();
        parts.add(new Timeline.Part(history.identity(), Long.MAX_VALUE));
        if (null != notes.parent())
        {
            parts.addFirst(new Timeline.Part(notes.parent().identity(), notes.parent().index()));
        }
        return new Timeline(history.path(), parts, spans().stream().map(Span::recording).toList(),
            Math.max(notes.branchIndex(), all().mapToLong(Run::last).max().orElse(0)), gaps(), times, false);
    }

    private Stream<Run> all()
    {
        return Stream.concat(snapshots.stream().map(Run::of), runs.stream()).sorted(Run.BY_FIRST);
    }

    /** Describes each run of missing entries, but for those that retention may have removed. */
    public List<String> gaps()
    {
        final List<Span> spans = spans();
        if (spans.isEmpty() && runs.isEmpty() && !notes.begins().isEmpty())
        {
            return List.of("all snapshots and entries of " + history.path() + " are missing");
        }
        if (spans.isEmpty())
        {
            return runs.stream().limit(1)
                .map(run -> "the snapshot or the entries before " + history.pathOf(run.head()) + " are missing")
                .toList();
        }

        final List<String> gaps = new ArrayList<>();
        final ArchiveFile oldest = spans.getFirst().bases().getFirst();
        if (oldest.last() > notes.beginIndex())
        {
            gaps.add("the history began after entry " + notes.beginIndex() + ", but files before " +
                history.pathOf(oldest) + " are missing. If you have moved them away on purpose, delete " +
                String.join(" and ", notes.begins()) + " there");
        }
        ArchiveFile end = spans.getFirst().end();
        for (final Run run : all().toList())
        {
            if (run.first() > end.last() + 1)
            {
                gaps.add("entries " + (end.last() + 1) + " to " + (run.first() - 1) + " are missing, between " +
                    history.pathOf(end) + " and " + history.pathOf(run.head()));
            }
            end = run.last() > end.last() ? run.end() : end;
        }

        return gaps;
    }

    /** The term at the end of the newest run or snapshot that can be read, or the one with which the history began. */
    long newestTerm()
    {
        return Math.max(null == notes.parent() ? 0 : notes.parent().term(), newestTermOfFiles());
    }

    private long newestTermOfFiles()
    {
        for (final Run run : all().toList().reversed())
        {
            try
            {
                return run.end().isSnapshot() ?
                    new Span(history, List.of(), List.of()).startAt(run.end()).read(BackupReader::manifest).term() :
                    new LogFile().lastTermOf(history, run.end());
            }
            catch (final StorageException ignore)
            {
                // An earlier file will do, because a restore also goes by the clock.
            }
        }

        return 0;
    }

    /** Describes the entries before the oldest span, if there are any. */
    public Optional<String> leftovers()
    {
        final long baseIndex = snapshots.isEmpty() ? 0 : snapshots.getFirst().last();

        return runs.stream().findFirst().map(Run::head).filter(log -> log.first() > 1 && log.last() <= baseIndex)
            .map(log -> "nothing comes before " + history.pathOf(log) + ", so the entries before " + baseIndex +
            " are of no use. Retention is removing them, or an older file is missing");
    }

    /** Reads every file, and describes each one that is damaged or does not continue the others. */
    public List<String> damage() throws IOException
    {
        return new Verification(this).run();
    }
}
