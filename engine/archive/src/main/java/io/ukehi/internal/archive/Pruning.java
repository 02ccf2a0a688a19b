package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Removes what retention no longer asks for. It chooses a snapshot as the new beginning, and removes only files that
 * end at or before it. Old snapshots go first, so that an interruption leaves no span with a gap. Each step handles one
 * file or one hour, so that entries are archived in between. It acts when a snapshot is added, and every ten minutes.
 * <p>
 * A snapshot is as old as both the monotonic clocks and the wall clocks say ({@link TimesOfDay#elapsedNs}). So the time
 * for which all members were down does not count, because it may be the error of a clock.
 */
final class Pruning
{
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

    private final ArchivePolicy policy;
    private final LengthLimit limit;
    private final Pause pause = new Pause();
    private final ArrayDeque<String> doomed = new ArrayDeque<>();
    private final ArrayDeque<String> hours = new ArrayDeque<>();
    /** Those in the history's directory, while its length is being measured; otherwise null. */
    private List<String> names;
    private ArchiveFile base;
    private boolean isDue = true;
    private long workedNs;

    Pruning(final ArchivePolicy policy)
    {
        this.policy = policy;
        limit = new LengthLimit(policy.maxLength());
    }

    /** The history has another snapshot, or an old plan may no longer fit it. */
    void planAgain()
    {
        doomed.clear();
        hours.clear();
        names = null;
        isDue = true;
    }

    /** Returns work done. It pauses after a failure, so a file that it cannot remove holds up no entries. */
    int doWork(final History history, final ArchiveFile end, final long nowNs) throws IOException
    {
        if (0 == policy.retentionNs() && 0 == policy.maxLength() || !pause.isOver(nowNs))
        {
            return 0;
        }
        if (!isDue && null == names && doomed.isEmpty() && hours.isEmpty() && nowNs - workedNs < INTERVAL_NS)
        {
            pause.onSuccess();

            return 0;
        }

        workedNs = nowNs;
        try
        {
            step(history, end);
        }
        catch (final IOException ex)
        {
            planAgain();
            pause.onFailure(nowNs);
            // Another member may have removed a file that this one was about to measure.
            if (!(ex instanceof NoSuchFileException))
            {
                throw ex;
            }
        }

        return 1;
    }

    private void step(final History history, final ArchiveFile end) throws IOException
    {
        if (!doomed.isEmpty())
        {
            history.directory().delete(history.nameOf(doomed.remove()));
        }
        else if (!hours.isEmpty())
        {
            doom(history, hours.remove());
        }
        else if (null == names)
        {
            isDue = false;
            names = history.list();
            limit.begin(names);
        }
        else if (limit.step(history))
        {
            plan(history.clocks(), end);
            names = null;
        }
    }

    private void plan(final Notes clocks, final ArchiveFile end)
    {
        final TimesOfDay times = new TimesOfDay(clocks.clocks(List.of()));
        final List<ArchiveFile> snapshots = History.snapshotsIn(names);
        base = snapshots.stream()
            .filter(snapshot -> snapshot.last() <= limit.index())
            .filter(snapshot -> 0 == policy.retentionNs() || times.elapsedNs(snapshot, end) >= policy.retentionNs())
            .reduce(ArchiveFile.ORIGIN, (older, newer) -> newer);
        final Notes notes = new Notes(names);
        doomed.addAll(notes.beginsBefore(base.last()) ? notes.begins() : List.of());
        snapshots.stream().filter(snapshot -> snapshot.last() < base.last()).map(ArchiveFile::name)
            .forEach(doomed::add);
        doomed.addAll(clocks.clocksBefore(base.last()));
        History.hoursIn(names).stream().filter(hour -> hour.compareTo(base.hour()) <= 0).forEach(hours::add);
    }

    private void doom(final History history, final String hour) throws IOException
    {
        history.logsOf(List.of(hour)).stream().filter(log -> log.last() <= base.last()).map(ArchiveFile::name)
            .forEach(doomed::add);
        if (!hour.equals(base.hour()))
        {
            doomed.add(hour);
        }
    }
}
