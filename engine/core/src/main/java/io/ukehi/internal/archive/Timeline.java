package io.ukehi.internal.archive;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that is recorded of one group of one cluster. It finds the entries that a person means.
 *
 * @param name       for a person.
 * @param identity   of the cluster; 0 if the name does not tell it.
 * @param recordings the oldest first.
 * @param lastIndex  of the newest entry, which may lie after a gap and in no recording.
 * @param gaps       describes what is missing.
 */
public record Timeline(String name, long identity, List<Recording> recordings, long lastIndex, List<String> gaps)
{
    /**
     * Some entries of a recording.
     *
     * @param toTimeNs the time that was asked for as the end; 0 if it was an index.
     */
    public record Range(Timeline timeline, Recording recording, long fromIndex, long toIndex, long toTimeNs)
    {
    }

    /**
     * Finds the entries from one moment to another, both included.
     *
     * @param from null for the beginning.
     * @throws IllegalArgumentException with the spans, unless exactly one range of all timelines fits.
     */
    public static Range find(final List<Timeline> timelines, final Moment from, final Moment to)
    {
        final List<Supplier<Range>> ranges = new ArrayList<>();
        final Set<String> names = new HashSet<>();
        for (final Timeline timeline : timelines)
        {
            for (final Recording recording : timeline.recordings)
            {
                for (final long begin : timeline.placesOf(from, recording))
                {
                    for (final long end : timeline.placesOf(to, recording))
                    {
                        ranges.add(() -> timeline.rangeOf(recording, from, begin, to, end));
                        names.add(timeline.name);
                    }
                }
            }
        }

        final String asked = from == to ? to.toString() : "the range from " + (null == from ? "the beginning" : from) +
            " to " + to;
        final String problem = ranges.isEmpty() ?
            asked + " is not covered: stay within one of these spans, and write latest for the last entry" :
            names.size() > 1 ? asked + " lies in the histories of several clusters: name the directory of one" :
            ranges.size() > 1 || timelines.stream().anyMatch(timeline -> timeline.isAmbiguous(from, to)) ?
            asked + " can mean more than one time: add the day and the zone, as in 2030-01-08 14:01+02:00" : null;
        if (null != problem)
        {
            throw new IllegalArgumentException(
                problem + timelines.stream().map(timeline -> "\n" + timeline).collect(Collectors.joining()));
        }

        return ranges.getFirst().get();
    }

    /** A time may also mean one in a gap or after the end, and another day must not stand in for that. */
    private boolean isAmbiguous(final Moment from, final Moment to)
    {
        return !recordings.isEmpty() && Stream.of(from, to).anyMatch(moment -> null != moment && moment.isTime() &&
            moment.isAmbiguous(recordings.getFirst().firstTimeNs(), recordings.getLast().lastTimeNs()));
    }

    /** The times or the indexes that a moment can mean in a recording. */
    private long[] placesOf(final Moment moment, final Recording recording)
    {
        if (null != moment && moment.isTime())
        {
            return moment.timesIn(recording.firstTimeNs(), recording.lastTimeNs()).toArray();
        }
        final long index = null == moment ? recordings.getFirst().firstIndex() :
            Moment.LATEST == moment ? lastIndex : moment.index();

        return index >= recording.firstIndex() && index <= recording.lastIndex() ? new long[]{index} : new long[0];
    }

    private Range rangeOf(
        final Recording recording, final Moment from, final long begin, final Moment to, final long end)
    {
        final long toIndex = to.isTime() ? recording.indexAt(end) : end;
        if (from == to)
        {
            return new Range(this, recording, toIndex, toIndex, to.isTime() ? end : 0);
        }
        final long fromIndex = null != from && from.isTime() ? recording.indexAt(begin - 1) + 1 : begin;
        if (null != from && (from.isTime() == to.isTime() ? begin > end : fromIndex > toIndex + 1))
        {
            throw new IllegalArgumentException(from + " comes after " + to + ": exchange them");
        }

        return new Range(this, recording, fromIndex, toIndex, to.isTime() ? end : 0);
    }

    @Override
    public String toString()
    {
        return name + Stream.concat(recordings.stream().map(recording -> "covers " + recording), gaps.stream())
            .map(line -> "\n  " + line).collect(Collectors.joining());
    }
}
