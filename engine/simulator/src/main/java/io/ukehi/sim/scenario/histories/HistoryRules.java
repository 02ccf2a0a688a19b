package io.ukehi.sim.scenario.histories;

import io.ukehi.internal.archive.History;
import io.ukehi.internal.archive.HistoryTree;
import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.replay.Replayer;
import io.ukehi.sim.environment.SimArchive;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.stepped.Tickets.Ticket;
import io.ukehi.sim.stepped.Tickets;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What an operator expects of an archive with several histories, as {@link Histories} checks it.
 * <p>
 * The rules are:
 * <ul>
 *   <li>A restore has the commands up to the operator's time, and no later one. Clocks that are behind from one outage
 *   to the next are not simulated.</li>
 *   <li>A time is refused only if the clocks were wrong then, two lines differ, or a restore has lost it. After
 *   clocks went back during an outage, a time in a later outage may be refused too.</li>
 *   <li>A replay has each command of its line, and none that was undone.</li>
 *   <li>A rehearsal and a copy write nothing, and production reports no problem.</li>
 *   <li>A unique id is given out once.</li>
 *   <li>Retention removes nothing on the word of a clock.</li>
 * </ul>
 */
final class HistoryRules implements SimArchive.Witness
{
    private static final int QUESTIONS = 12;
    /** The log records the clocks to a tenth of a second. Simulated messages take up to a step. */
    private static final long TOLERANCE_NS = 200 * SimClock.MS;
    /** A longer error of the clocks gives entries times that no run reaches. */
    private static final long MAX_OVERLAP_NS = 60 * Histories.SECOND_NS;

    /** Whether a rehearsal or a copy runs. */
    boolean isTest;

    private final Histories world;
    /** The commands on the line of each cluster, by their indexes. */
    private final Map<Long, TreeMap<Long, Ticket>> lines = new LinkedHashMap<>();
    private final Map<Long, Ticket> byId = new HashMap<>();
    /** The periods in which wrong clocks allow a refusal, each as its beginning and its end. */
    private final List<long[]> doubtful = new ArrayList<>();
    private long production;
    /** The last entry that it has taken over from its parent, and when. */
    private long restoredIndex;
    private int restoredStep;
    /** When the clocks first went back during an outage, which leaves open whether they were wrong before or after. */
    private long wentBackNs = Long.MAX_VALUE;

    HistoryRules(final Histories world)
    {
        this.world = world;
    }

    void onCluster(final long identity, final long parent, final long index)
    {
        production = identity;
        restoredIndex = index;
        restoredStep = world.steps;
        lines.put(identity, 0 == parent ? new TreeMap<>() : new TreeMap<>(lines.get(parent).headMap(index, true)));
    }

    void onWrongClocks(final long fromNs, final long toNs, final long errorNs)
    {
        final long marginNs = 2 * Histories.SECOND_NS + (errorNs > MAX_OVERLAP_NS ? 0 : errorNs);
        doubtful.add(new long[]{fromNs - marginNs, toNs + marginNs});
    }

    void onClocksBackAtOutage()
    {
        wentBackNs = Math.min(wentBackNs, world.timeNs());
    }

    void onApplied(final Ticket ticket)
    {
        if (!isTest)
        {
            world.check(ticket.equals(byId.computeIfAbsent(ticket.id(), id -> ticket)), "an id is given out once",
                ticket);
            world.check(ticket.equals(lines.get(production).computeIfAbsent(ticket.index(), index -> ticket)),
                "a restored member repeats the past", ticket);
            world.check(ticket.index() <= restoredIndex || ticket.step() >= restoredStep,
                "a restore ends with its target, also inside a block", ticket);
        }
    }

    void onReport(final Throwable error)
    {
        world.say(error.getMessage());
        world.check(isTest, "production archives without a problem", error.getMessage());
    }

    @Override
    public void onPublish(final String name, final byte[] bytes)
    {
        world.check(!isTest, "a rehearsal and a copy write nothing", name);
    }

    @Override
    public void onDelete(final String name)
    {
        world.check(!isTest && name.endsWith(".writer"), "retention removes nothing on the word of a clock", name);
    }

    private List<Timeline> timelines(final Collection<Long> identities) throws IOException
    {
        return HistoryTree.timelines(
            identities.stream().map(identity -> new History(world.archive, "%016x".formatted(identity))).toList());
    }

    /** The cluster has stopped, and the archive has all its entries. */
    void ask() throws IOException
    {
        final List<Timeline> all = timelines(lines.keySet());
        final Range whole = Range.find(all, null, Moment.LATEST);
        world.check(production == whole.timeline().identity(), "latest means the cluster that has gone on",
            whole.timeline());
        final List<Ticket> replayed = new ArrayList<>();
        try (Replayer replayer = new Replayer(whole.recording().startFor(0), new Tickets(replayed::add), () -> {}))
        {
            replayer.start();
            replayer.applyTo(whole.toIndex());
        }
        world.check(List.copyOf(lines.get(production).values()).equals(replayed),
            "a replay has each command of its line, and none that was undone", whole.timeline());

        for (int i = 0; i < QUESTIONS; i++)
        {
            final long identity = anyOf(lines.keySet());
            askFor(anyTime(lines.get(identity)), timelines(List.of(identity)), List.of(identity));
            askFor(anyTime(lines.get(production)), all, lines.keySet());
        }
    }

    private <T> T anyOf(final Collection<T> all)
    {
        return List.copyOf(all).get(world.random.nextInt(all.size()));
    }

    private long anyTime(final TreeMap<Long, Ticket> line)
    {
        return world.random.between(timeOf(line.firstEntry().getValue()) + TOLERANCE_NS,
            timeOf(line.lastEntry().getValue()) - TOLERANCE_NS);
    }

    /** Returns null if the archive rightly refuses. */
    private Range askFor(final long timeNs, final List<Timeline> timelines, final Collection<Long> identities)
    {
        final Moment moment = Moment.parse(Instant.EPOCH.plusNanos(timeNs).toString(),
            Clock.fixed(Instant.EPOCH.plusNanos(world.timeNs()), ZoneOffset.UTC));
        // The lines that were at work at that time, or before and after it.
        final List<TreeMap<Long, Ticket>> meant = identities.stream().map(lines::get)
            .filter(line -> timeOf(line.lastEntry().getValue()) > timeNs + TOLERANCE_NS).toList();
        try
        {
            final Range range = Range.find(timelines, moment, moment, 1 == identities.size());
            final Collection<Ticket> kept =
                lines.get(range.timeline().identity()).headMap(range.toIndex(), true).values();
            for (final TreeMap<Long, Ticket> line : meant)
            {
                world.check(kept.containsAll(upTo(line, timeNs - TOLERANCE_NS)) &&
                    upTo(line, timeNs + TOLERANCE_NS).containsAll(kept),
                    "a restore has the commands up to the operator's time, and no later one",
                    moment + " leads to entry " + range.toIndex() + " of " + range.timeline());
            }
            return range;
        }
        catch (final IllegalArgumentException refusal)
        {
            final boolean isDoubtful =
                doubtful.stream().anyMatch(period -> period[0] <= timeNs && timeNs <= period[1]) ||
                wentBackNs < timeNs && meant.stream().anyMatch(line -> isAtRest(line, timeNs));
            world.check(isDoubtful && !refusal.getMessage().contains("is not covered") ||
                refusal.getMessage().contains("several clusters") && haveParted(identities, timeNs) ||
                refusal.getMessage().contains("is not known") && isLost(timeNs),
                "a time is refused only if clocks were wrong then, or two lines differ", refusal.getMessage());
            return null;
        }
    }

    /** Whether a restore lies between the commands before and after a time, on any line. Ids jump there. */
    private boolean isLost(final long timeNs)
    {
        return lines.values().stream().anyMatch(line ->
        {
            final Ticket next = nextAfter(line, timeNs + TOLERANCE_NS);
            return next.id() - upTo(line, timeNs - TOLERANCE_NS).stream().mapToLong(Ticket::id).max().orElse(0) >
                line.size();
        });
    }

    /** Whether a time lies in an outage that is long enough to be the correction of the clocks. */
    private boolean isAtRest(final TreeMap<Long, Ticket> line, final long timeNs)
    {
        final long lastNs = upTo(line, timeNs).stream().mapToLong(this::timeOf).max().orElse(timeNs);
        return timeOf(nextAfter(line, timeNs)) - lastNs > Histories.MIN_ERROR_NS - Histories.SECOND_NS;
    }

    /** Whether lines that go on after a time have parted before their next commands. */
    private boolean haveParted(final Collection<Long> identities, final long timeNs)
    {
        // A line also has entries without commands, some of which come a little after its last command.
        return identities.stream().map(lines::get)
            .filter(line -> timeOf(line.lastEntry().getValue()) > timeNs - 2 * Histories.SECOND_NS)
            .map(line -> nextAfter(line, timeNs + TOLERANCE_NS)).distinct().count() > 1;
    }

    /** The first command after a time, or else the last one. */
    private Ticket nextAfter(final TreeMap<Long, Ticket> line, final long timeNs)
    {
        return line.values().stream().filter(ticket -> timeOf(ticket) > timeNs).findFirst()
            .orElse(line.lastEntry().getValue());
    }

    private long timeOf(final Ticket ticket)
    {
        return world.timeAt(ticket.step());
    }

    private Set<Ticket> upTo(final TreeMap<Long, Ticket> line, final long timeNs)
    {
        return line.values().stream().filter(ticket -> timeOf(ticket) <= timeNs).collect(Collectors.toSet());
    }

    /** A moment of any history for a restore: a time, or the index of a command, which may lie inside a block. */
    Range anyMoment() throws IOException
    {
        final long identity = anyOf(lines.keySet());
        final List<Timeline> line = timelines(List.of(identity));
        final Range range = askFor(anyTime(lines.get(identity)), line, List.of(identity));
        final Moment index = Moment.of(anyOf(lines.get(identity).keySet()));
        return null != range && world.random.nextBoolean() ? range : Range.find(line, index, index);
    }
}
