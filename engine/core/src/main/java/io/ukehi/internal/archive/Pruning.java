package io.ukehi.internal.archive;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Removes what retention no longer asks for. It chooses a snapshot as the new beginning, and removes only files that
 * end at or before it. Old snapshots go first, so that an interruption leaves no span with a gap.
 */
final class Pruning
{
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

    private final ArchivePolicy policy;
    private final ArrayDeque<String> doomed = new ArrayDeque<>();
    private boolean isDue = true;
    private long plannedNs;

    Pruning(final ArchivePolicy policy)
    {
        this.policy = policy;
    }

    /** The history has another snapshot, or an old plan may no longer fit it. */
    void planAgain()
    {
        doomed.clear();
        isDue = true;
    }

    /** Removes one file at most. Returns work done. */
    int doWork(final History history, final long clusterTimeNs, final long nowNs) throws IOException
    {
        final boolean hasLimit = 0 != policy.retentionNs() || 0 != policy.maxLength();
        if (hasLimit && doomed.isEmpty() && (isDue || nowNs - plannedNs >= INTERVAL_NS))
        {
            isDue = false;
            plannedNs = nowNs;
            plan(history, clusterTimeNs);
        }
        if (doomed.isEmpty())
        {
            return 0;
        }
        history.directory().delete(doomed.element());
        doomed.remove();

        return 1;
    }

    private void plan(final History history, final long clusterTimeNs) throws IOException
    {
        final List<String> names = history.list();
        final List<ArchiveFile> snapshots = History.snapshotsIn(names);
        final long keptFromNs = 0 == policy.retentionNs() ? Long.MAX_VALUE : clusterTimeNs - policy.retentionNs();
        final long keptFromIndex = 0 == policy.maxLength() ? Long.MAX_VALUE : firstThatFits(history.contents());
        final ArchiveFile base = snapshots.stream()
            .filter(snapshot -> snapshot.timeNs() <= keptFromNs && snapshot.last() <= keptFromIndex)
            .reduce(ArchiveFile.ORIGIN, (older, newer) -> newer);
        final List<String> hours =
            History.hoursIn(names).stream().filter(hour -> hour.compareTo(base.hour()) <= 0).toList();

        Stream.concat(
            snapshots.stream().filter(snapshot -> snapshot.last() < base.last()),
            history.logsOf(hours).stream().filter(log -> log.last() <= base.last()))
            .map(history::nameOf).forEach(doomed::add);
        hours.stream().filter(hour -> !hour.equals(base.hour())).map(history::nameOf).forEach(doomed::add);
    }

    /** The index of the oldest snapshot from which the history fits, or else of the newest; 0 if all of it fits. */
    private long firstThatFits(final Contents contents) throws IOException
    {
        final History history = contents.history();
        final List<ArchiveFile> newestFirst = Stream.concat(contents.logs().stream(), contents.snapshots().stream())
            .sorted(Comparator.comparingLong(ArchiveFile::last).thenComparing(ArchiveFile::isSnapshot).reversed())
            .toList();
        long length = 0;
        long index = Long.MAX_VALUE;
        for (final ArchiveFile file : newestFirst)
        {
            length += history.directory().length(history.nameOf(file));
            if (length > policy.maxLength())
            {
                return index;
            }
            index = file.isSnapshot() ? file.last() : index;
        }

        return 0;
    }
}
