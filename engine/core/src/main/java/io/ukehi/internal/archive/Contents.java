package io.ukehi.internal.archive;

import io.ukehi.log.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the names of a history's files say: which states can be reached, and which entries are missing.
 *
 * @param snapshots the oldest first.
 * @param logs      by their first entries.
 */
public record Contents(History history, List<ArchiveFile> snapshots, List<ArchiveFile> logs)
{
    /** Each state in one of these can be reached, and no other. The oldest first. */
    public List<Span> spans()
    {
        final List<ArchiveFile> bases = new ArrayList<>(snapshots);
        if (!logs.isEmpty() && 1 == logs.getFirst().first())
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
            for (; next < logs.size() && logs.get(next).first() <= span.end().last() + 1; next++)
            {
                if (logs.get(next).last() > span.end().last())
                {
                    span.logs().add(logs.get(next));
                }
            }
        }

        return spans;
    }

    public Timeline timeline()
    {
        return new Timeline(history.path(), history.identity(), spans().stream().map(Span::recording).toList(),
            Stream.concat(snapshots.stream(), logs.stream()).mapToLong(ArchiveFile::last).max().orElse(0), gaps());
    }

    /** Describes each run of missing entries. Those before the oldest span are left out, as retention removes them. */
    public List<String> gaps()
    {
        final List<Span> spans = spans();
        if (spans.isEmpty())
        {
            return logs.isEmpty() ? List.of() :
                List.of("the snapshot or the entries before " + history.pathOf(logs.getFirst()) + " are missing");
        }

        final List<String> gaps = new ArrayList<>();
        ArchiveFile end = spans.getFirst().end();
        for (final ArchiveFile file : Stream.concat(snapshots.stream(), logs.stream())
            .sorted(ArchiveFile.BY_FIRST).toList())
        {
            if (file.first() > end.last() + 1)
            {
                gaps.add("entries " + (end.last() + 1) + " to " + (file.first() - 1) + " are missing, between " +
                    history.pathOf(end) + " and " + history.pathOf(file));
            }
            end = file.last() > end.last() ? file : end;
        }

        return gaps;
    }

    /** Describes the entries before the oldest span, if there are any. */
    public Optional<String> leftovers()
    {
        final long baseIndex = snapshots.isEmpty() ? 0 : snapshots.getFirst().last();

        return logs.stream().findFirst().filter(log -> log.first() > 1 && log.last() <= baseIndex).map(log ->
            "nothing comes before " + history.pathOf(log) + ", so the entries before " + baseIndex + " are of no " +
            "use. Retention is removing them, or an older file is missing");
    }

    /** Reads every file, and describes each one that is damaged or does not continue the others. */
    public List<String> damage() throws IOException
    {
        final List<String> damage = new ArrayList<>();
        final Map<Long, List<ArchiveFile>> ends =
            Stream.concat(snapshots.stream(), logs.stream()).collect(Collectors.groupingBy(ArchiveFile::last));
        final long[] indexes = ends.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
        final LogFile log = new LogFile();
        for (final ArchiveFile file : Stream.concat(snapshots.stream(), logs.stream()).toList())
        {
            try
            {
                if (file.isSnapshot())
                {
                    new Span(history, List.of(file), List.of()).startAt(file).verify();
                    continue;
                }
                log.load(history, file);
                final int from = Arrays.binarySearch(indexes, file.first() - 1);
                for (int i = from < 0 ? ~from : from; i < indexes.length && indexes[i] <= file.last(); i++)
                {
                    ends.get(indexes[i]).forEach(log::skipTo);
                }
            }
            catch (final StorageException ex)
            {
                if (!isRetired(file))
                {
                    damage.add(ex.getMessage());
                }
            }
        }

        return damage;
    }

    /** Whether retention has removed a file since it was listed. */
    private boolean isRetired(final ArchiveFile file) throws IOException
    {
        final List<ArchiveFile> left = History.snapshotsIn(history.list());

        return !left.isEmpty() && left.getFirst().last() >= file.last() && !left.contains(file) &&
            !history.logsOf(List.of(file.hour())).contains(file);
    }
}
