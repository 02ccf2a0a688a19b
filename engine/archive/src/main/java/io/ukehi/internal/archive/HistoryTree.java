package io.ukehi.internal.archive;

import io.ukehi.internal.log.ParentFile.Parent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Relates the histories of one group. A restore or a recovery of the quorum begins a history that names its parent,
 * and the entry at which it has branched. A {@link Timeline} leads from the oldest ancestor to one history.
 * <p>
 * A new history also notes how far the others had got. One that has got no further since, and has given no sign
 * of life, is <b>given up</b>. That needs no clock, and tells a restore from a test that has run beside production.
 * <p>
 * If the old cluster has had a leader beside the restored one, each moment after the branch needs {@code --cluster},
 * and an {@code ArchiveReader} needs the directory of one history. An operator ends that by moving the directory of the
 * unwanted history away. A history that names no parent is a line of its own.
 */
public final class HistoryTree
{
    private HistoryTree()
    {
    }

    /** The notes with which a history begins. The last one names the parent, so it shows that all are there. */
    static List<String> firstNotesOf(final History history, final Parent parent) throws IOException
    {
        final List<String> notes = new ArrayList<>();
        for (final Map.Entry<History, Notes> other : neighboursOf(history).entrySet())
        {
            final long lastIndex = other.getKey().endFor(other.getValue().names(), Long.MAX_VALUE).last();
            notes.add(
                Notes.nameOfAfter(other.getKey().identity(), Math.max(lastIndex, other.getValue().branchIndex())));
        }
        notes.add(Notes.nameOf(parent));
        return notes;
    }

    /** The notes with which an idle cluster contradicts the histories that take it for given up. */
    static List<String> signsOfLife(final History history, final Notes own, final long lastIndex) throws IOException
    {
        return neighboursOf(history).entrySet().stream()
            .filter(other -> other.getValue().comesAfter(history.identity(), lastIndex))
            .map(other -> other.getKey().identity()).filter(identity -> !own.hasOutlived(identity))
            .map(Notes::nameOfOutlived).toList();
    }

    /** The histories that take another for given up, as long as it ends with an entry. */
    static List<History> successorsOf(final History history, final long lastIndex) throws IOException
    {
        return neighboursOf(history).entrySet().stream()
            .filter(other -> other.getValue().comesAfter(history.identity(), lastIndex)).map(Map.Entry::getKey)
            .toList();
    }

    /** The lines of a history and of those beside it that this user can read. */
    public static List<Timeline> timelinesBeside(final History history) throws IOException
    {
        final List<History> all = new ArrayList<>(neighboursOf(history).keySet());
        all.addFirst(history);
        return timelines(all);
    }

    /** What belongs to somebody else is left out, because it must not keep this cluster from archiving. */
    private static Map<History, Notes> neighboursOf(final History history) throws IOException
    {
        final Map<History, Notes> found = new LinkedHashMap<>();
        for (final History other : history.neighbours())
        {
            final List<String> names = other.listIfAllowed(other.name());
            if (!names.isEmpty())
            {
                found.put(other, new Notes(names));
            }
        }
        return found;
    }

    /** The line of each of some histories, parents before their children. Ancestors need not be among them. */
    public static List<Timeline> timelines(final List<History> histories) throws IOException
    {
        final Map<Timeline, Notes> lines = new LinkedHashMap<>();
        for (final History history : histories)
        {
            final Contents contents = history.contents();
            lines.put(lineOf(contents, new HashSet<>()), contents.notes());
        }
        return lines.keySet().stream().map(line -> new Timeline(
            line.name(), line.parts(), line.recordings(), line.lastIndex(), line.gaps(), line.times(),
            lines.entrySet().stream().anyMatch(other -> other.getKey().sharedIndex(line) >= 0 &&
            other.getValue().comesAfter(line.identity(), line.lastIndex()) &&
            !lines.get(line).hasOutlived(other.getKey().identity()))))
            .sorted(Comparator.comparingInt(line -> line.parts().size())).toList();
    }

    /** @param visited ends a circle, which only renamed directories can make. */
    private static Timeline lineOf(final Contents contents, final Set<Long> visited) throws IOException
    {
        final Timeline own = contents.timeline();
        final Parent parent = contents.notes().parent();
        final History earlier = null == parent || !visited.add(own.identity()) ? null :
            contents.history().neighbours().stream().filter(other -> parent.identity() == other.identity())
            .findFirst().orElse(null);
        if (null == earlier)
        {
            return own;
        }
        final Timeline before = lineOf(earlier.contents(), visited);
        return parent.index() > 0 && before.recordings().stream().anyMatch(any -> isOtherLog(any, parent)) ?
            withoutEntriesOf(before, parent, own) : join(before, parent, own);
    }

    /**
     * Whether the times of a recording rule out the entry from which a child has gone on. A cluster that loses entries
     * and keeps its identity has had two logs, and its history has only one of them. This reads no file, so
     * {@link JoinedEntries} also compares the entry at the junction.
     */
    static boolean isOtherLog(final Recording recording, final Parent parent)
    {
        return contradicts(recording.lastIndex(), recording.lastTimeNs(), parent) ||
            recording.starts().stream().anyMatch(start -> contradicts(start.index(), start.timeNs(), parent));
    }

    /** Cluster time never falls within one log. */
    private static boolean contradicts(final long index, final long timeNs, final Parent parent)
    {
        return index <= parent.index() && timeNs > parent.timeNs() ||
            index >= parent.index() && timeNs < parent.timeNs();
    }

    /** The entry at which the two logs have parted is not known, so the lines are related but share no entry. */
    private static Timeline withoutEntriesOf(final Timeline earlier, final Parent parent, final Timeline own)
    {
        final List<Timeline.Part> parts = Stream.concat(
            earlier.parts().stream().map(part -> new Timeline.Part(part.identity(), 0)),
            Stream.of(own.parts().getLast())).toList();
        final String gap = "takes no entries from " + earlier.name() + ", which has another entry " + parent.index() +
            ": its cluster has lost entries and replaced them";
        return new Timeline(own.name(), parts, own.recordings(), own.lastIndex(),
            Stream.concat(Stream.of(gap), own.gaps().stream()).toList(), own.times(), false);
    }

    /** A history begins with a snapshot at or before its branch, so the line passes over to its files there. */
    private static Timeline join(final Timeline earlier, final Parent parent, final Timeline own)
    {
        final long ownIndex = own.recordings().isEmpty() ? Long.MAX_VALUE : own.recordings().getFirst().startIndex();
        final List<Recording> recordings = new ArrayList<>(earlier.recordings());
        recordings.removeIf(recording -> recording.startIndex() >= ownIndex || recording.startIndex() > parent.index());
        final List<String> gaps = new ArrayList<>(recordings.size() > 1 ? earlier.gaps() : List.of());
        final Recording last = recordings.isEmpty() ? null : recordings.removeLast();
        if (null != last && ownIndex <= Math.min(parent.index(), last.lastIndex()))
        {
            recordings.add(last.continuedBy(own.recordings().getFirst()));
            own.recordings().stream().skip(1).forEach(recordings::add);
        }
        else
        {
            if (null != last && parent.index() > 0)
            {
                // The recording must not grow, because the old members may still archive undone entries.
                recordings.add(last.lastIndex() <= parent.index() ?
                    last.upTo(last.lastIndex(), last.lastTimeNs()) : last.upTo(parent.index(), parent.timeNs()));
            }
            if (null != last && !own.recordings().isEmpty())
            {
                gaps.add("the entries after " + Math.min(last.lastIndex(), parent.index()) + " are missing, up to " +
                    "the first snapshot of " + own.name());
            }
            recordings.addAll(own.recordings());
        }
        gaps.addAll(own.gaps());
        final List<Timeline.Part> parts = new ArrayList<>();
        earlier.parts().forEach(
            part -> parts.add(new Timeline.Part(part.identity(), Math.min(part.lastIndex(), parent.index()))));
        parts.add(own.parts().getLast());
        final boolean hasBranch = earlier.recordings().stream().anyMatch(any -> any.startIndex() <= parent.index());
        final boolean hasBegin = earlier.recordings().stream().anyMatch(any -> any.startIndex() <= ownIndex);
        final long ownClocksAfter = hasBegin ? Math.min(parent.index(), earlier.lastIndex()) : 0;
        return new Timeline(own.name(), parts, recordings, own.lastIndex(), gaps, !hasBranch ? own.times() :
            earlier.times().continuedBy(own.times(), ownClocksAfter, parent.index()), false);
    }
}
