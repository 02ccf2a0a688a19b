package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.raft.ClockRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates between the entries of a history and the time of day, by its {@link ClockRecord}s. A <b>segment</b> is
 * the entries from one record to the next, and a <b>stretch</b> the segments between two outages of all members.
 * <p>
 * Within a stretch, cluster time has counted what has elapsed. So if the clocks step, they were wrong before or are
 * wrong afterwards, or the machines were suspended. The log cannot tell which, and a time of day has two readings:
 * <ul>
 *   <li>what the clocks <b>showed</b> then, which is also the time that is printed;</li>
 *   <li>what they would have shown with all later steps, as <b>corrected</b>. Steps that cancel each other thus leave
 *   the entries before them alone. An outage passes on only what keeps the time of day from going back.</li>
 * </ul>
 * Nothing reveals clocks that are wrong until their stretch ends, unless the time of day goes back at that end.
 */
public final class TimesOfDay
{
    /** For a recording without records. */
    public static final TimesOfDay CLUSTER_TIME = new TimesOfDay(List.of());

    private static final String LAST_DATED = "the last that wrong clocks may have dated";
    /** Delayed messages between members can look like a shorter step. */
    private static final long MIN_STEP_NS = TimeUnit.SECONDS.toNanos(1);
    /** The clock of the person who asks may be behind by this much. */
    private static final long MAX_LEAD_NS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Where a time of day may lie.
     *
     * @param timeNs    the cluster time.
     * @param fromIndex the first entry at or after that time is no earlier one.
     * @param toIndex   the last entry up to that time is no later one.
     * @param reading   says for a person why it may lie there.
     */
    record Place(long timeNs, long fromIndex, long toIndex, String reading)
    {
    }

    /**
     * The corrected time of day of a segment minus the shown one.
     *
     * @param isLoose whether the clocks may have been further ahead: they went back during an outage of unknown length.
     */
    private record Correction(long ns, boolean isLoose)
    {
        static final Correction NONE = new Correction(0, false);
    }

    /** The first is {@link ClockRecord#NONE}. */
    private final List<ClockRecord> records = new ArrayList<>(List.of(ClockRecord.NONE));
    private final Correction[] corrections;
    /** What a history has learnt about its clocks after the line has left it, by the index of the branch. */
    private final TreeMap<Long, Correction> atBranches;

    /** @param clocks the oldest first. */
    TimesOfDay(final List<ClockRecord> clocks)
    {
        this(clocks, new TreeMap<>());
    }

    private TimesOfDay(final List<ClockRecord> clocks, final TreeMap<Long, Correction> atBranches)
    {
        this.atBranches = atBranches;
        records.addAll(clocks);
        corrections = new Correction[records.size()];
        corrections[records.size() - 1] = Correction.NONE;
        for (int k = records.size() - 2; k >= 0; k--)
        {
            final Correction next = corrections[k + 1];
            corrections[k] = !isOutageAfter(k) ? new Correction(stepOf(next.ns + stepOf(leapAfter(k))), next.isLoose) :
                goesBackAfter(k) ? new Correction(stepOf(next.ns + leapAfter(k)), true) : knownAt(k);
        }
    }

    private static long stepOf(final long leapNs)
    {
        return Math.abs(leapNs) < MIN_STEP_NS ? 0 : leapNs;
    }

    /**
     * The times of a history that has branched from this one.
     *
     * @param ownIndex    the last entry for which the records of this history count.
     * @param branchIndex the last entry that both have in common.
     */
    TimesOfDay continuedBy(final TimesOfDay next, final long ownIndex, final long branchIndex)
    {
        final TreeMap<Long, Correction> branches = new TreeMap<>(atBranches.headMap(branchIndex));
        branches.put(branchIndex, corrections[segmentOf(branchIndex)]);
        return new TimesOfDay(Stream.concat(records.stream().skip(1).filter(record -> record.index() <= ownIndex),
            next.records.stream().filter(record -> record.index() > ownIndex)).toList(), branches);
    }

    /** The time of day that the clocks showed at an entry. */
    public Instant at(final long index, final long clusterTimeNs)
    {
        return Instant.EPOCH.plusNanos(shownNs(index, clusterTimeNs));
    }

    /** As {@link #at}, in nanoseconds since 1970. */
    public long shownNs(final long index, final long clusterTimeNs)
    {
        return records.get(segmentOf(index)).timeOfDayNs(clusterTimeNs);
    }

    /** The least time of day that any entry from a given one on may have. */
    long earliestNs(final long index, final long clusterTimeNs)
    {
        final int first = segmentOf(index);
        return IntStream.range(first, records.size()).mapToLong(k ->
            (k == first ? shownNs(index, clusterTimeNs) : beginNs(k)) + Math.min(0, corrections[k].ns)).min().orElse(0);
    }

    /** How much time has passed between two entries at least, whichever clock was wrong. */
    long elapsedNs(final ArchiveFile from, final ArchiveFile to)
    {
        long countedNs = to.timeNs() - from.timeNs();
        for (int k = segmentOf(from.last()); k < segmentOf(to.last()); k++)
        {
            countedNs -= records.get(k + 1).timeNs() - clusterEndNs(k);
        }
        return Math.min(countedNs, shownNs(to.last(), to.timeNs()) - shownNs(from.last(), from.timeNs()));
    }

    /** Whether a record in an entry says that these times are wrong. Its note is then missing. */
    public boolean isContradictedBy(final ClockRecord record)
    {
        return null != record &&
            0 != stepOf(shownNs(record.index(), record.timeNs()) - record.timeOfDayNs(record.timeNs()));
    }

    /** The greatest error that later steps of the clocks suggest for some entries; 0 if they suggest none. */
    public long doubtNs(final long fromIndex, final long toIndex)
    {
        return IntStream.rangeClosed(segmentOf(fromIndex), segmentOf(toIndex))
            .mapToLong(k -> Math.abs(corrections[k].ns)).max().orElse(0);
    }

    /**
     * All places of a recording at which a time of day may lie. The first is the likeliest, and fits the printed times
     * if any does.
     *
     * @param nowNs the time of day by the clock of the person who asks.
     */
    List<Place> placesOf(final long timeNs, final Recording recording, final long nowNs)
    {
        final List<Place> shown = new ArrayList<>();
        final List<Place> corrected = new ArrayList<>();
        int leap = -1;
        long reachedNs = 0;
        for (int k = 0; k < records.size(); k++)
        {
            if (beginNs(k) <= timeNs && timeNs <= endNs(k))
            {
                shown.add(inside(k, timeNs, "as the clocks showed it"));
            }
            final long movedNs = timeNs - corrections[k].ns;
            if (beginNs(k) <= movedNs && (isLast(k) || timeNs < beginNs(k + 1) + corrections[k + 1].ns))
            {
                final String reading = "as the clocks were corrected later";
                corrected.add(movedNs <= endNs(k) ? inside(k, movedNs, reading) : after(k, reading));
                final int dated = movedNs <= endNs(k) ? k : k + 1;
                if (corrections[dated].isLoose)
                {
                    corrected.add(after(lastAfter(dated), LAST_DATED));
                }
            }
            // A leap counts as time that has passed, unless it only takes back a step, or a later one takes it back.
            reachedNs = Math.max(reachedNs, endNs(k) + Math.min(0, corrections[k].ns));
            if (Math.max(reachedNs, endNs(k)) < timeNs &&
                timeNs < beginNs(k + 1) + Math.min(0, corrections[k + 1].ns))
            {
                leap = k;
            }
        }
        shown.removeIf(place -> !isIn(recording, place));
        corrected.removeIf(place -> !isIn(recording, place));
        final List<Place> places = new ArrayList<>(1 == shown.size() ? shown : corrected);
        places.addAll(1 == shown.size() ? corrected : shown);
        final long firstIndex = recording.firstIndex();
        final long firstNs =
            shownNs(firstIndex, recording.firstTimeNs()) + Math.min(0, corrections[segmentOf(firstIndex)].ns);
        if (shown.isEmpty() && leap >= 0 && firstNs <= timeNs &&
            timeNs <= shownNs(recording.lastIndex(), recording.lastTimeNs()) && isIn(recording, after(leap, "")))
        {
            places.add(after(leap, "the last before the clocks leapt over that time"));
            addLimits(places, leap, recording, corrected.isEmpty(), nowNs);
        }
        return places;
    }

    /** The clocks have leapt over a time. If they were wrong on one side, that time may lie anywhere on that side. */
    private void addLimits(
        final List<Place> places, final int leap, final Recording recording, final boolean isUnexplained,
        final long nowNs)
    {
        int first = leap;
        while (first > 0 && !isOutageAfter(first - 1))
        {
            first--;
        }
        final int last = lastAfter(leap + 1);
        final boolean isAhead =
            isLast(last) && shownNs(recording.lastIndex(), recording.lastTimeNs()) - nowNs > MAX_LEAD_NS;
        if (isOutageAfter(leap) ? isAhead : isUnexplained && 0 != stepOf(leapAfter(leap)))
        {
            final long index = isLast(last) ? Long.MAX_VALUE : records.get(last + 1).index() - 1;
            places.add(new Place(recording.lastTimeNs(), 0, index, LAST_DATED));
        }
        // This stretch can have been behind only if the leap at its end makes up for the step back at its beginning.
        if (isOutageAfter(leap) && first > 0 && goesBackAfter(first - 1) &&
            leapAfter(leap) + corrections[first - 1].ns >= 0)
        {
            places.add(new Place(Math.max(recording.firstTimeNs(), records.get(first).timeNs()), 0,
                Math.max(recording.firstIndex(), records.get(first).index()),
                "the first that wrong clocks may have dated"));
        }
    }

    private static boolean isIn(final Recording recording, final Place place)
    {
        return recording.firstTimeNs() <= place.timeNs && place.timeNs <= recording.lastTimeNs() &&
            recording.firstIndex() <= place.toIndex && place.fromIndex <= recording.lastIndex();
    }

    /** The last cluster time of a segment whose time of day is no later than a given one. */
    private Place inside(final int k, final long timeOfDayNs, final String reading)
    {
        final ClockRecord record = records.get(k);
        long low = record.timeNs();
        for (long high = Math.min(clusterEndNs(k), timeOfDayNs - Math.min(0, record.offsetNs())); low < high;)
        {
            final long middle = high - (high - low) / 2;
            low = record.timeOfDayNs(middle) <= timeOfDayNs ? middle : low;
            high = low == middle ? high : middle - 1;
        }
        return new Place(low, record.index(), isLast(k) ? Long.MAX_VALUE : records.get(k + 1).index() - 1, reading);
    }

    /** Between a segment and the next. */
    private Place after(final int k, final String reading)
    {
        return new Place(clusterEndNs(k), records.get(k + 1).index(), records.get(k + 1).index() - 1, reading);
    }

    private int segmentOf(final long index)
    {
        int low = 0;
        for (int high = records.size() - 1; low < high;)
        {
            final int middle = (low + high + 1) >>> 1;
            low = records.get(middle).index() <= index ? middle : low;
            high = low == middle ? high : middle - 1;
        }
        return low;
    }

    private boolean isLast(final int k)
    {
        return records.size() - 1 == k;
    }

    private boolean isOutageAfter(final int k)
    {
        return records.get(k + 1).isAfterOutage();
    }

    /** Whether the time of day goes back at the outage after a segment, with all that is known about both sides. */
    private boolean goesBackAfter(final int k)
    {
        return stepOf(corrections[k + 1].ns + leapAfter(k) - knownAt(k).ns) < 0;
    }

    private Correction knownAt(final int k)
    {
        final Map.Entry<Long, Correction> branch = atBranches.lowerEntry(records.get(k + 1).index());
        return null != branch && branch.getKey() >= records.get(k).index() ? branch.getValue() : Correction.NONE;
    }

    /** The last segment of a stretch. */
    private int lastAfter(final int k)
    {
        int last = k;
        while (!isLast(last) && !isOutageAfter(last))
        {
            last++;
        }
        return last;
    }

    private long clusterEndNs(final int k)
    {
        return isLast(k) ? Long.MAX_VALUE :
            isOutageAfter(k) ? records.get(k + 1).outageNs() : records.get(k + 1).timeNs();
    }

    private long beginNs(final int k)
    {
        return records.get(k).timeNs() + records.get(k).offsetNs();
    }

    private long endNs(final int k)
    {
        return isLast(k) ? Long.MAX_VALUE : records.get(k).timeOfDayNs(clusterEndNs(k));
    }

    private long leapAfter(final int k)
    {
        return beginNs(k + 1) - endNs(k);
    }
}
