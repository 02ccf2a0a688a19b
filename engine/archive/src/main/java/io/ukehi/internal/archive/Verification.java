package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.raft.ClockRecord;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads every file of a history, hour by hour. Where one file ends within another, their checksums must agree. */
final class Verification
{
    private final Contents contents;
    private final History history;
    private final LogFile log = new LogFile();
    private final List<String> damage = new ArrayList<>();
    /** The files that end where a file begins or goes on that is still to be read, by their last entries. */
    private final TreeMap<Long, List<ArchiveFile>> ends = new TreeMap<>();

    Verification(final Contents contents)
    {
        this.contents = contents;
        history = contents.history();
    }

    List<String> run() throws IOException
    {
        verify(contents.snapshots());

        final TreeMap<String, List<Run>> hours = contents.runs().stream()
            .collect(Collectors.groupingBy(run -> run.head().hour(), TreeMap::new, Collectors.toList()));
        final TreeSet<Run> left = new TreeSet<>(Run.BY_FIRST);
        left.addAll(contents.runs());
        for (final List<Run> runs : hours.values())
        {
            ends.headMap(left.isEmpty() ? 0 : left.first().first() - 1).clear();
            verify(filesOf(runs));
            runs.forEach(left::remove);
        }

        return damage;
    }

    /** With the first and the last file of each run, even if those have vanished since. */
    private List<ArchiveFile> filesOf(final List<Run> runs) throws IOException
    {
        final TreeSet<ArchiveFile> files = new TreeSet<>(ArchiveFile.BY_FIRST.thenComparingInt(ArchiveFile::crc));
        files.addAll(history.logsOf(List.of(runs.getFirst().head().hour())));
        runs.forEach(run -> files.addAll(List.of(run.head(), run.end())));
        if (files.size() < runs.stream().mapToInt(Run::fileCount).sum() && !isRetired(runs.getFirst().head()))
        {
            damage.add("files after " + history.pathOf(runs.getFirst().head()) + " have vanished meanwhile");
        }

        return List.copyOf(files);
    }

    private void verify(final List<ArchiveFile> files) throws IOException
    {
        files.forEach(file -> ends.computeIfAbsent(file.last(), any -> new ArrayList<>()).add(file));
        for (final ArchiveFile file : files)
        {
            try
            {
                if (file.isSnapshot())
                {
                    new Span(history, List.of(file), List.of()).startAt(file).verify();
                }
                else
                {
                    log.load(history, file);
                    findMissingNotes();
                    ends.subMap(file.first() - 1, file.last() + 1).values().forEach(all -> all.forEach(log::skipTo));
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
    }

    private void findMissingNotes() throws IOException
    {
        final LogCursor run = new LogCursor();
        log.rest(run);
        while (run.next())
        {
            final ClockRecord record = ClockRecord.of(run);
            // Members may have added the note, or retention may have removed it, since the files were listed.
            if (contents.times().isContradictedBy(record) && isMissed(record, history.contents()))
            {
                damage.add("the times from entry " + record.index() + " on are wrong, because a note is missing: " +
                    "create the empty file " + history.directory().pathOf(history.nameOf(Notes.nameOf(record))));
            }
        }
    }

    private static boolean isMissed(final ClockRecord record, final Contents now)
    {
        return now.times().isContradictedBy(record) &&
            now.spans().stream().anyMatch(span -> span.bases().getFirst().last() <= record.index());
    }

    /** Whether retention has removed a file since it was listed. */
    private boolean isRetired(final ArchiveFile file) throws IOException
    {
        final List<ArchiveFile> left = History.snapshotsIn(history.list());

        return !left.isEmpty() && left.getFirst().last() >= file.last() && !left.contains(file) &&
            !history.logsOf(List.of(file.hour())).contains(file);
    }
}
