package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the oldest snapshot from which a history fits into a length. A year has millions of files, so this measures one
 * hour in each step, and remembers the lengths of hours that are over.
 */
final class LengthLimit
{
    /** A member that has fallen behind may still add files to the hour before the newest. */
    private static final int OPEN_HOURS = 2;

    private final long maxLength;
    /** The lengths of snapshots and of whole hours, by their names. */
    private final Map<String, Long> lengths = new HashMap<>();
    /** The hours that are still to be measured, each with its snapshots. */
    private final TreeMap<String, List<ArchiveFile>> hours = new TreeMap<>();
    private int measuredCount;
    private long length;
    private long index;

    LengthLimit(final long maxLength)
    {
        this.maxLength = maxLength;
    }

    /** @param names those in the history's directory. */
    void begin(final List<String> names)
    {
        lengths.keySet().retainAll(Set.copyOf(names));
        hours.clear();
        History.hoursIn(names).forEach(hour -> hours.put(hour, new ArrayList<>()));
        for (final ArchiveFile snapshot : History.snapshotsIn(names))
        {
            hours.computeIfAbsent(snapshot.hour(), any -> new ArrayList<>()).add(snapshot);
        }
        measuredCount = 0;
        length = 0;
        index = Long.MAX_VALUE;
    }

    /** Measures the newest hour that is left. Returns true when the {@link #index()} is known. */
    boolean step(final History history) throws IOException
    {
        if (0 == maxLength || length > maxLength)
        {
            return true;
        }
        if (hours.isEmpty())
        {
            index = 0;

            return true;
        }

        final String hour = hours.lastKey();
        final List<ArchiveFile> files = hours.remove(hour);
        long snapshotsLength = 0;
        for (final ArchiveFile snapshot : files)
        {
            snapshotsLength += lengthOf(history, snapshot);
        }
        final long before = length + snapshotsLength;
        final Long known = lengths.get(hour);
        if (null != known && before + known <= maxLength)
        {
            length += known;
        }
        else
        {
            files.addAll(history.logsOf(List.of(hour)));
        }
        addNewestFirst(history, files);
        if (++measuredCount > OPEN_HOURS && length <= maxLength)
        {
            lengths.put(hour, length - before);
        }

        return false;
    }

    private void addNewestFirst(final History history, final List<ArchiveFile> files) throws IOException
    {
        files.sort(Comparator.comparingLong(ArchiveFile::last).thenComparing(ArchiveFile::isSnapshot).reversed());
        for (final ArchiveFile file : files)
        {
            length += lengthOf(history, file);
            if (length > maxLength)
            {
                return;
            }
            index = file.isSnapshot() ? file.last() : index;
        }
    }

    private long lengthOf(final History history, final ArchiveFile file) throws IOException
    {
        final Long known = lengths.get(file.name());
        final long bytes = null != known ? known : history.directory().length(history.nameOf(file));
        if (file.isSnapshot())
        {
            lengths.put(file.name(), bytes);
        }

        return bytes;
    }

    /** That of the snapshot; 0 if the whole history fits, and {@link Long#MAX_VALUE} if it fits from no snapshot. */
    long index()
    {
        return index;
    }
}
