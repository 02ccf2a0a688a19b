package io.ukehi.internal.archive;

import io.ukehi.internal.archive.TimesOfDay.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entries that a person means, on one line and in one of its recordings.
 *
 * @param toTimeNs the time of day that was asked for as the end; 0 if it was an index.
 * @param isAtLoss whether the chosen line may have lost the entries of that time.
 */
public record Range(
    Timeline timeline, Recording recording, long fromIndex, long toIndex, long toTimeNs, boolean isAtLoss)
{
    /** As below, for a person who has chosen no line. */
    public static Range find(final List<Timeline> timelines, final Moment from, final Moment to)
    {
        return find(timelines, from, to, false);
    }

    /**
     * Finds the entries from one moment to another, both included. Lines that agree up to the last of them count as
     * one, and {@code latest} does not mean a line that was given up.
     * <p>
     * If both moments are the same object, the person wants a state, which shows no times. That is refused if wrong
     * clocks allow several entries. A range goes by the times that are printed with its entries.
     * <p>
     * A time means what clients would have read then, or before the outage in which it lies. No line knows that
     * between its last entry before a restore or a recovery and its first entry afterwards. Even the earlier history
     * may lack its last commands, so such a time is refused unless the person has chosen the line.
     *
     * @param from     null for the beginning.
     * @param isChosen whether the person has named the history.
     * @throws IllegalArgumentException with the spans, unless exactly one range of all timelines fits.
     */
    public static Range find(final List<Timeline> timelines, final Moment from, final Moment to, final boolean isChosen)
    {
        final String asked = from == to ? to.toString() :
            "the range from " + (null == from ? "the beginning" : from) + " to " + to;
        if (timelines.stream().anyMatch(line -> timesOf(from, line).length > 1 || timesOf(to, line).length > 1))
        {
            throw refusal(asked + " can mean more than one time: add the day and the zone, as in " +
                "2030-01-08 14:01+02:00", timelines);
        }
        final List<Timeline> meant =
            timelines.stream().filter(line -> Moment.LATEST != to || !line.isGivenUp()).toList();
        final List<Range> ranges = meant.stream().map(line -> on(line, from, to)).filter(Objects::nonNull).toList();
        if (ranges.isEmpty())
        {
            final boolean isEndCovered = from != to && meant.stream().anyMatch(line -> covers(line, to));
            throw refusal(asked + " is not covered: stay within one of these spans" +
                (isEndCovered ? ", and begin at a later moment" :
                Moment.LATEST == to ? ", and give its last entry by its index" :
                ", and write latest for the last entry"), timelines);
        }
        final Range range = ranges.stream().filter(any -> any.owner() == any.timeline.identity()).findFirst()
            .orElse(ranges.getFirst());
        if (ranges.stream().anyMatch(other -> other.owner() != range.owner() || other.toIndex != range.toIndex) ||
            timelines.stream().anyMatch(range::isRivalledBy))
        {
            throw refusal(asked + " lies in the histories of several clusters: choose one by its identity with " +
                "--cluster, or with Replay.cluster in a program", timelines);
        }
        return to.isTime() ? range.checkedAt(to, timelines, isChosen) : range;
    }

    private Range checkedAt(final Moment time, final List<Timeline> timelines, final boolean isChosen)
    {
        final LastEntry last = LastEntry.of(recording, toIndex);
        final long sinceNs = timeline.times().shownNs(toIndex, last.timeNs());
        final boolean isLost = last.isBeforeLoss() && sinceNs != toTimeNs;
        final Stream<String> others = timelines.stream().flatMap(line -> endsSince(sinceNs, line)
            .map(end -> "\n  " + line.optionsFor(end.lastIndex(), true) + " for the state of " +
            time.inOwnZone(line.lastTime(end))));
        final String choices = others.collect(Collectors.joining());
        if (isLost && !isChosen || !choices.isEmpty())
        {
            throw refusal("the state at " + time + " is not known, because " + (isLost ?
                "a restore or a recovery may have dropped what followed entry " :
                "another cluster has run after entry ") + toIndex + ". Choose a state:\n  " +
                timeline.optionsFor(toIndex, timelines.size() > 1) + " for the state of " +
                time.inOwnZone(timeline.times().at(toIndex, last.timeNs())) + choices, timelines);
        }
        return new Range(timeline, recording, fromIndex, toIndex, toTimeNs, isLost);
    }

    /** The recordings of another line that end with entries of its own, between a time and the one asked for. */
    private Stream<Recording> endsSince(final long sinceNs, final Timeline line)
    {
        return line.recordings().stream().filter(other ->
        {
            final long endNs = line.times().shownNs(other.lastIndex(), other.lastTimeNs());
            return other.lastIndex() > timeline.sharedIndex(line) && sinceNs < endNs && endNs <= toTimeNs;
        });
    }

    /** Whether a moment lies in any recording of a line. This reads no file. */
    public static boolean covers(final Timeline line, final Moment moment)
    {
        return line.recordings().stream().anyMatch(recording -> !placesOf(moment, line, recording).isEmpty());
    }

    private static IllegalArgumentException refusal(final String problem, final List<Timeline> timelines)
    {
        return new IllegalArgumentException(
            problem + timelines.stream().map(timeline -> "\n" + timeline).collect(Collectors.joining()));
    }

    private long owner()
    {
        return timeline.ownerOf(toIndex);
    }

    /** Of two related clusters that have run side by side, one was a test. The other may only have been idle. */
    private boolean isRivalledBy(final Timeline other)
    {
        final long sharedIndex = timeline.sharedIndex(other);
        return !timeline.isGivenUp() && !other.isGivenUp() && sharedIndex >= 0 && sharedIndex < toIndex;
    }

    /** The times of day that a moment can mean, also in a gap or after the end, so that no other day stands in. */
    private static long[] timesOf(final Moment moment, final Timeline line)
    {
        if (null == moment || !moment.isTime() || line.recordings().isEmpty())
        {
            return new long[0];
        }
        final Recording first = line.recordings().getFirst();
        final Recording last = line.recordings().getLast();
        return moment.timesFrom(line.times().earliestNs(first.firstIndex(), first.firstTimeNs()),
            line.times().shownNs(last.lastIndex(), last.lastTimeNs())).limit(2).toArray();
    }

    /** Null if the line does not cover both moments. */
    private static Range on(final Timeline line, final Moment from, final Moment to)
    {
        final List<Range> ranges = new ArrayList<>();
        final Map<Long, String> readings = new TreeMap<>();
        for (final Recording recording : line.recordings())
        {
            final List<Place> ends = placesOf(to, line, recording);
            final List<Place> begins = from == to ? ends : placesOf(from, line, recording);
            if (begins.isEmpty() || ends.isEmpty())
            {
                continue;
            }
            final Map<Long, Long> indexes = new HashMap<>();
            final ToLongFunction<Place> lastOf = place -> !to.isTime() ? place.toIndex() :
                Math.min(place.toIndex(), indexes.computeIfAbsent(place.timeNs(), recording::indexAt));
            final long toIndex = lastOf.applyAsLong(ends.getFirst());
            final long toTimeNs = to.isTime() ? timesOf(to, line)[0] : 0;
            final long fromIndex = from == to ? toIndex : firstOf(from, begins.getFirst(), recording);
            ranges.add(new Range(line, recording, fromIndex, toIndex, toTimeNs, false));
            if (from == to)
            {
                ends.forEach(place -> readings.putIfAbsent(lastOf.applyAsLong(place), place.reading()));
            }
            else if (null != from && (from.isTime() && to.isTime() ? timesOf(from, line)[0] > toTimeNs :
                fromIndex > toIndex + (from.isTime() == to.isTime() ? 0 : 1)))
            {
                throw new IllegalArgumentException(from + " comes after " + to + ": exchange them");
            }
        }
        if (readings.size() > 1)
        {
            throw new IllegalArgumentException("the members' clocks did not always show the right time of day, so " +
                to + " can mean several entries of " + line.name() + ". Look at them with \"ukehi replay\", and " +
                "give an index" + readings.entrySet().stream()
                .map(one -> "\n  entry " + one.getKey() + ", " + one.getValue()).collect(Collectors.joining()));
        }
        return ranges.isEmpty() ? null : ranges.getFirst();
    }

    private static long firstOf(final Moment from, final Place place, final Recording recording)
    {
        return null == from || !from.isTime() ? place.fromIndex() :
            Math.max(place.fromIndex(), recording.indexAt(place.timeNs() - 1) + 1);
    }

    private static List<Place> placesOf(final Moment moment, final Timeline line, final Recording recording)
    {
        if (null != moment && moment.isTime())
        {
            final long[] times = timesOf(moment, line);
            return 0 == times.length ? List.of() : line.times().placesOf(times[0], recording, moment.nowNs());
        }
        final long index = null == moment ? line.beginningFor(recording).firstIndex() :
            Moment.LATEST == moment ? line.lastIndex() : moment.index();
        return index < recording.firstIndex() || index > recording.lastIndex() ?
            List.of() : List.of(new Place(0, index, index, ""));
    }
}
