package io.ukehi.internal.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Removes what retention no longer asks for. It chooses a snapshot as the new beginning, and removes only files that
 * end at or before it. Old snapshots go first, so that an interruption leaves no span with a gap. Each step handles one
 * file or one hour, so that entries are archived in between.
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
    int doWork(final History history, final long clusterTimeNs, final long nowNs) throws IOException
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
            step(history, clusterTimeNs);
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

    private void step(final History history, final long clusterTimeNs) throws IOException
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
            plan(clusterTimeNs);
            names = null;
        }
    }

    private void plan(final long clusterTimeNs)
    {
        final List<ArchiveFile> snapshots = History.snapshotsIn(names);
        final long keptFromNs = 0 == policy.retentionNs() ? Long.MAX_VALUE : clusterTimeNs - policy.retentionNs();
        base = snapshots.stream()
            .filter(snapshot -> snapshot.timeNs() <= keptFromNs && snapshot.last() <= limit.index())
            .reduce(ArchiveFile.ORIGIN, (older, newer) -> newer);
        snapshots.stream().filter(snapshot -> snapshot.last() < base.last()).map(ArchiveFile::name)
            .forEach(doomed::add);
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
