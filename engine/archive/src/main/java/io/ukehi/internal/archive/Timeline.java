package io.ukehi.internal.archive;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that is recorded of one group on one line: the entries of a cluster, and before them those of the clusters from
 * which it was restored.
 *
 * @param name       for a person; in an archive, the directory of the newest history.
 * @param parts      the histories on the line, the oldest first.
 * @param recordings the oldest first.
 * @param lastIndex  of the newest entry, which may lie after a gap and in no recording.
 * @param gaps       describes what is missing.
 * @param isGivenUp  whether its cluster has appended nothing since a related one began.
 */
public record Timeline(
    String name,
    List<Part> parts,
    List<Recording> recordings,
    long lastIndex,
    List<String> gaps,
    TimesOfDay times,
    boolean isGivenUp)
{
    /**
     * A history on a line.
     *
     * @param identity  of its cluster; 0 if that is not known.
     * @param lastIndex the last entry that the line has of it; {@link Long#MAX_VALUE} for the newest history.
     */
    public record Part(long identity, long lastIndex)
    {
    }

    /** The line of a backup or a data directory. */
    public static Timeline of(final String name, final Recording recording, final TimesOfDay times)
    {
        return new Timeline(name, List.of(new Part(0, Long.MAX_VALUE)), List.of(recording), recording.lastIndex(),
            List.of(), times, false);
    }

    /** Of the newest cluster on the line; 0 if that is not known. */
    public long identity()
    {
        return parts.getLast().identity;
    }

    /** The identity of the cluster that has appended an entry. */
    public long ownerOf(final long index)
    {
        return parts.stream().filter(part -> index <= part.lastIndex).findFirst().orElseThrow().identity;
    }

    /** The last entry that this line has in common with another; -1 if they are not related. */
    public long sharedIndex(final Timeline other)
    {
        return other.parts.stream().filter(part -> sharedIndex(part.identity) >= 0)
            .mapToLong(part -> Math.min(part.lastIndex, sharedIndex(part.identity))).max().orElse(-1);
    }

    /** The last entry that this line has of a cluster; -1 if that is not on it. */
    public long sharedIndex(final long identity)
    {
        return parts.stream().filter(part -> identity == part.identity).mapToLong(Part::lastIndex).max().orElse(-1);
    }

    /**
     * Where a reader of one of the recordings begins by default. Retention shortens only the newest history, and so
     * leaves a gap after its parent for good. Any other gap is a loss, which a reader must not pass in silence.
     */
    Recording beginningFor(final Recording recording)
    {
        int first = recordings.indexOf(recording);
        while (first > 0 &&
            ownerOf(recordings.get(first - 1).lastIndex()) == ownerOf(recordings.get(first).firstIndex()))
        {
            first--;
        }
        return recordings.get(first);
    }

    public Instant firstTime(final Recording recording)
    {
        return times.at(recording.firstIndex(), recording.firstTimeNs());
    }

    public Instant lastTime(final Recording recording)
    {
        return times.at(recording.lastIndex(), recording.lastTimeNs());
    }

    /** The entries and the times of one of the recordings. */
    public String describe(final Recording recording)
    {
        return "entries " + recording.firstIndex() + " to " + recording.lastIndex() + ", " + firstTime(recording) +
            " to " + lastTime(recording);
    }

    /** The options with which a command reaches an entry of this line. */
    String optionsFor(final long index, final boolean isOneOfSeveral)
    {
        return (isOneOfSeveral && 0 != identity() ? "--cluster " + Notes.hex(identity()) + " " : "") + "--to " + index;
    }

    /** The name, and the histories before the newest. */
    public String describeLine()
    {
        return name + parts.reversed().stream().skip(1)
            .map(part -> ", which continues " + Notes.hex(part.identity) + " after entry " + part.lastIndex)
            .collect(Collectors.joining());
    }

    @Override
    public String toString()
    {
        return describeLine() + (isGivenUp ? " (given up)" : "") +
            Stream.concat(recordings.stream().map(recording -> "covers " + describe(recording)), gaps.stream())
            .map(line -> "\n  " + line).collect(Collectors.joining());
    }
}
