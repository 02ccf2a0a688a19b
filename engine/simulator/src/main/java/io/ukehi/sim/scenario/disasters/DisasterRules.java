package io.ukehi.sim.scenario.disasters;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.archive.History;
import io.ukehi.internal.archive.HistoryTree;
import io.ukehi.internal.archive.LeftOut;
import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.replay.Replayer;
import io.ukehi.log.StorageException;
import io.ukehi.sim.stepped.Tickets;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;

/**
 * What clients and operators expect after any procedures. This class keeps its own record of what clients could read
 * at each time. A state is known by the digest of the {@link Tickets}.
 * <ul>
 *   <li>Each new command gets a higher id and a higher fencing token than all before it, also than the lost ones.</li>
 *   <li>The archive gives the state that clients read at a time, or before the outage in which the time lies. It may
 *   add commands that were in flight. Otherwise it refuses, and the choices that it shows exist.</li>
 *   <li>It counts the commands of each line that its answer leaves out.</li>
 *   <li>It answers for the present cluster, also after an old member has returned. The one exception is an election
 *   that skips terms because a member was restored late, since the log shows that just as it shows a loss.</li>
 * </ul>
 */
final class DisasterRules
{
    private static final int QUESTIONS = 6;
    /** The log records the clocks to a tenth of a second, and a commit takes some steps. */
    private static final long TOLERANCE_NS = 8 * Disasters.STEP_NS;
    private static final Pattern CHOICE = Pattern.compile("--cluster (\\p{XDigit}{16}) --to (\\d+)");

    /** A command, and the state to which it was applied. */
    private record Change(long before, Tickets.Ticket ticket, long token)
    {
    }

    private final Disasters world;
    /** By the state after each. */
    private final Map<Long, Change> changes = new HashMap<>();
    private final Map<Long, Change> byId = new HashMap<>();
    private final Map<Long, Change> byToken = new HashMap<>();
    /** The states that clients could read, by the first time at which they could. */
    private final TreeMap<Long, Long> reads = new TreeMap<>();
    /** The ids of the commands that were in flight at the last crash, and were first applied after the procedure. */
    private final List<Long> inFlightIds = new ArrayList<>();
    private int crashStep;
    /** When the first leader after the last crash was elected; 0 until then. */
    private long firstLeaderNs;
    private long leaderTerm;
    private long leaderSeenNs;
    /** The terms with which members were restored since the last crash. */
    private final List<Long> restoredTerms = new ArrayList<>();
    /** The beginning and the end of each election in which a cluster has skipped to one of the restoredTerms. */
    private final TreeMap<Long, Long> skips = new TreeMap<>();
    private Change newest;
    private Tickets.Ticket lastTicket;

    DisasterRules(final Disasters world)
    {
        this.world = world;
    }

    StateMachine newMachine()
    {
        return new ForwardingStateMachine(new Tickets(ticket -> lastTicket = ticket))
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
                final Reply reply)
            {
                final long before = stateDigest();
                super.onCommand(header, buffer, offset, length, reply);
                onApplied(new Change(before, lastTicket, header.fencingToken()), stateDigest());
            }
        };
    }

    private void onApplied(final Change change, final long state)
    {
        world.check(change.equals(byToken.computeIfAbsent(change.token, any -> change)),
            "a fencing token is given out once, and its command has one result", change);
        world.check(change.equals(changes.get(state)) || null == byId.put(change.ticket.id(), change),
            "an id is given out once", change);
        if (!changes.containsKey(state) && change.ticket.step() <= crashStep)
        {
            inFlightIds.add(change.ticket.id());
        }
        // A command that was in flight at a crash has its token from before the procedure.
        if (null == changes.put(state, change) && (null == newest || change.ticket.step() > newest.ticket.step()))
        {
            world.check(null == newest || change.ticket.id() > newest.ticket.id() &&
                FencingToken.isBefore(newest.token, change.token), "ids and fencing tokens rise", change);
            newest = change;
        }
    }

    void onCrash()
    {
        crashStep = world.steps;
        inFlightIds.clear();
        firstLeaderNs = 0;
        restoredTerms.clear();
    }

    void onRestored(final long term)
    {
        restoredTerms.add(term);
    }

    void onLeader(final long term)
    {
        if (0 != firstLeaderNs && Terms.isSkip(leaderTerm, term) &&
            restoredTerms.stream().anyMatch(restored -> leaderTerm < restored && restored <= term))
        {
            skips.put(leaderSeenNs - TOLERANCE_NS, world.timeNs() + TOLERANCE_NS);
        }
        leaderTerm = term;
        leaderSeenNs = world.timeNs();
        firstLeaderNs = 0 == firstLeaderNs ? world.timeNs() : firstLeaderNs;
    }

    /**
     * A cluster that goes on without a procedure keeps its lower terms. It may also drop its uncommitted commands and
     * use their ids, because it cannot know that another cluster has applied them. That cluster could not give them
     * other ids either, because it cannot tell them from acknowledged commands.
     */
    void onOldCluster()
    {
        newest = null;
        inFlightIds.forEach(byId::remove);
    }

    /** A procedure takes effect with its first leader. A read from then on waits for the first commit. */
    void onRead(final long state)
    {
        if (!reads.isEmpty() && reads.lastKey() < firstLeaderNs)
        {
            long first = state;
            while (changes.containsKey(first) && changes.get(first).ticket.step() > crashStep)
            {
                first = changes.get(first).before;
            }
            reads.put(firstLeaderNs, first);
        }
        if (reads.isEmpty() || state != reads.lastEntry().getValue())
        {
            reads.put(world.timeNs(), state);
        }
    }

    private List<Timeline> lines() throws IOException
    {
        return HistoryTree.timelines(
            world.archive.list("").stream().map(name -> new History(world.archive, name)).toList());
    }

    /** Null if the archive has none yet, or rightly refuses the chosen one. */
    Range anyState() throws IOException
    {
        final List<Timeline> lines = lines().stream().filter(line -> !line.recordings().isEmpty()).toList();
        if (lines.isEmpty())
        {
            return null;
        }
        final Timeline line = lines.get(world.random.nextInt(lines.size()));
        final Recording last = line.recordings().getLast();
        final Range range = at(line,
            world.random.nextBoolean() ? last.lastIndex() : world.random.between(last.firstIndex(), last.lastIndex()));
        try
        {
            stateAt(range);
            return range;
        }
        catch (final StorageException refusal)
        {
            checkIsOfTwoLogs(refusal);
            return null;
        }
    }

    private void checkIsOfTwoLogs(final StorageException refusal)
    {
        world.check(world.isTangled && refusal.getMessage().contains("does not continue the earlier history"),
            "no file is damaged", refusal);
    }

    private static Range at(final Timeline line, final long index)
    {
        final Moment moment = Moment.of(index);
        return Range.find(List.of(line), moment, moment);
    }

    void askAnyTimes() throws IOException
    {
        final List<Timeline> lines = lines();
        for (int i = 0; i < QUESTIONS; i++)
        {
            try
            {
                ask(lines, world.random.between(reads.firstKey() + TOLERANCE_NS, world.timeNs()));
            }
            catch (final IllegalArgumentException refusal)
            {
                checkChoices(refusal.getMessage(), lines);
            }
            catch (final StorageException refusal)
            {
                checkIsOfTwoLogs(refusal);
            }
        }
        final Range any = anyState();
        if (null != any)
        {
            checkLeftOut(any, lines);
        }
    }

    void askForPresent(final long identity, final long timeNs) throws IOException
    {
        final List<Timeline> lines = lines();
        final Range latest = Range.find(lines, Moment.LATEST, Moment.LATEST);
        world.check(identity == latest.timeline().identity() && stateAt(latest) == reads.lastEntry().getValue(),
            "latest means the cluster that has gone on", latest.timeline());
        try
        {
            if (Range.covers(latest.timeline(), momentAt(timeNs)))
            {
                ask(lines, timeNs);
            }
        }
        catch (final IllegalArgumentException refusal)
        {
            final boolean isAtSkip = skips.headMap(timeNs).values().stream().anyMatch(endNs -> timeNs < endNs);
            world.check(isAtSkip && refusal.getMessage().contains("may have dropped"),
                "the archive answers for the present cluster", refusal.getMessage());
            world.check(refusal.getMessage().contains("--to "), "a refusal offers a state", refusal.getMessage());
            checkChoices(refusal.getMessage(), lines);
        }
        checkLeftOut(latest, lines);
    }

    private Moment momentAt(final long timeNs)
    {
        return Moment.parse(Instant.EPOCH.plusNanos(timeNs).toString(),
            Clock.fixed(Instant.EPOCH.plusNanos(world.timeNs()), ZoneOffset.UTC));
    }

    /** Asks as a restore does, or as a replay does. */
    private void ask(final List<Timeline> lines, final long timeNs)
    {
        final Moment moment = momentAt(timeNs);
        final Range range = Range.find(lines, world.random.nextBoolean() ? moment : momentAt(timeNs), moment);
        final long fromNs = reads.floorKey(Math.max(reads.firstKey(), timeNs - TOLERANCE_NS));
        final Collection<Long> read = reads.subMap(fromNs, timeNs + TOLERANCE_NS).values();
        long state = stateAt(range);
        while (!read.contains(state))
        {
            final Change change = changes.get(state);
            final long sentNs = null == change ? 0 : world.startNs + change.ticket.step() * Disasters.STEP_NS;
            world.check(fromNs - TOLERANCE_NS <= sentNs && sentNs <= timeNs + TOLERANCE_NS,
                "a time means what clients would have read",
                moment + " leads to entry " + range.toIndex() + " of " + range.timeline());
            state = change.before;
        }
    }

    private long stateAt(final Range range)
    {
        final StateMachine machine = newMachine();
        try (Replayer replayer = new Replayer(range.recording().startFor(range.toIndex()), machine, () -> {}))
        {
            replayer.start();
            replayer.applyTo(range.toIndex());
            return machine.stateDigest();
        }
    }

    private void checkChoices(final String text, final List<Timeline> lines)
    {
        world.check(lines.stream().allMatch(line -> text.contains(line.toString())), "a refusal shows all lines", text);
        CHOICE.matcher(text).results().forEach(choice -> world.check(lines.stream().anyMatch(line ->
            line.name().equals(choice.group(1)) && Range.covers(line, Moment.of(Long.parseLong(choice.group(2))))),
            "each choice can be restored", text));
    }

    private void checkLeftOut(final Range range, final List<Timeline> lines)
    {
        final Set<Long> kept = statesUpTo(stateAt(range));
        final List<LeftOut> told = LeftOut.by(range, lines);
        for (final Timeline line : lines.stream().filter(any -> !any.recordings().isEmpty()).toList())
        {
            final Set<Long> lacking = statesUpTo(stateAt(at(line, line.recordings().getLast().lastIndex())));
            lacking.removeAll(kept);
            final LeftOut left =
                told.stream().filter(any -> any.line() == line).findFirst().orElse(new LeftOut(line, 0, 0));
            world.check(left.commands() <= lacking.size() && lacking.size() <= left.commands() + left.unreadCount(),
                "the commands that are left out are counted", "entry " + range.toIndex() + " of " + range.timeline() +
                "\nlacks " + lacking.size() + ", and not " + left);
        }
    }

    private Set<Long> statesUpTo(final long last)
    {
        final Set<Long> states = new HashSet<>();
        for (long state = last; changes.containsKey(state); state = changes.get(state).before)
        {
            states.add(state);
        }
        return states;
    }
}
