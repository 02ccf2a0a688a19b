package io.ukehi.sim.world;

import io.ukehi.push.Position;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.world.MachineCalls.Made;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.tap.LogGoneException;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import io.ukehi.tap.MirrorListener;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * A user that follows the log with a {@link LogSubscriber}. It throws, closes the subscriber from its listener, and is
 * started again from its position or from one of another history. It must get each applied command once. If the log no
 * longer reaches back, it goes on after a snapshot. In half of the runs it is a mirror, and must get each of the
 * {@link MachineCalls} once.
 */
final class LogReader extends User
{
    private static final long FAR_BEYOND_THE_LOG = 1L << 40;

    private final Model model;
    /** Last command of each session that was delivered. */
    private final Map<Long, Long> sequences = new HashMap<>();
    /** Commands without a session that were delivered. */
    private final Set<Long> others = new HashSet<>();
    /** Null before the first. */
    private LogSubscriber subscriber;
    private boolean isClosed;
    private long nextIndex = 1;
    /** The calls of that entry that a mirror has got. */
    private int callCount;
    private boolean isHalfLoaded;
    /** What was committed when the cluster came to rest; negative before. */
    private long wantedIndex = -1;
    /** Whether the subscriber has a position of another history, and was not told yet. */
    private boolean isForeign;

    LogReader(final SimWorld world, final int number, final SimRandom random)
    {
        super(world, number, random);
        model = 0 == (SimRandom.mix(world.seed()) & 1) ? new Model() : new Mirror();
    }

    @Override
    void act()
    {
        if (Phase.HEALTHY == phase && wantedIndex < 0)
        {
            wantedIndex = world.invariants().committedIndex();
            // A subscriber stays with the members of its list.
            isClosed = true;
        }
        if (null == subscriber || isClosed || happens(isHalfLoaded ? 2 : 50))
        {
            restart();
        }
        poll();
        if (Phase.HEALTHY == phase && hasAll())
        {
            subscriber.close();
            phase = Phase.DONE;
        }
        // It reads in larger steps than messages come.
        rest(random.nextLong(tickNs));
    }

    /** The subscriber is started, and knows only where it was. */
    private void restart()
    {
        Position from = Position.ofIndex(1);
        if (null != subscriber)
        {
            world.hit(FaultKind.TAP_RESTART);
            subscriber.close();
            from = Position.parse(subscriber.position().toString());
        }
        if (!isForeign && 0 != from.history() && happens(3))
        {
            isForeign = true;
            from = random.nextBoolean() ?
                new Position(~from.history(), from.index(), 0) : Position.ofIndex(FAR_BEYOND_THE_LOG);
        }
        else if (!isForeign && !isHalfLoaded && (happens(3) || Phase.HEALTHY == phase && random.nextBoolean()))
        {
            // An older copy of its read model is put back.
            model.continueAt(Math.max(1, nextIndex - random.nextInt(100)));
            from = Position.ofIndex(nextIndex);
        }
        world.blocks().onApplied(FaultKind.READER_IN_BLOCK, from.index() - 1);
        isClosed = false;
        final int[] voters = world.users().members().voters();
        final int[] members = happens(2) ? new int[]{voters[random.nextInt(voters.length)]} : voters;
        subscriber = LogSubscriber.from(context(members, settings.isChanging || random.nextBoolean()), from);
    }

    private void poll()
    {
        for (int workCount = 1, count = 0; workCount > 0 && count < 16 && !isClosed; count++)
        {
            try
            {
                workCount = subscriber.poll(model);
            }
            catch (final LogGoneException gone)
            {
                check(Phase.HEALTHY != phase, "a subscriber that takes snapshots gets all from a healthy cluster");
            }
            catch (final Throwable thrown)
            {
                rethrowUnplanned(thrown);
            }
        }
        if (!isForeign && !isHalfLoaded)
        {
            passTo(subscriber.position().index());
        }
    }

    /**
     * Half a snapshot stays so if all snapshots were lost meanwhile. Timers of your own state machine may fill the log
     * faster than a subscriber follows.
     */
    private boolean hasAll()
    {
        final SimNode leader = world.leader();
        return null != leader && (!world.dialect().isKeyValue() && leader.replica().timerCount() > 0 ||
            !isForeign && (isHalfLoaded ? 0 == leader.replica().snapshotIndex() : nextIndex > wantedIndex));
    }

    @Override
    boolean isQuiet()
    {
        return true;
    }

    @Override
    public String toString()
    {
        return super.toString() + (null == subscriber ? "" : " at " + subscriber.position() + " of " + wantedIndex +
            subscriber.describeMembers().replace('\n', ';'));
    }

    /** Nothing was applied between the last command and an index. */
    private void passTo(final long index)
    {
        check(index >= nextIndex, "a subscriber gets each index once");
        check(index <= world.invariants().committedIndex() + 1, "a subscriber passes only what is committed");
        for (; nextIndex < index; nextIndex++, callCount = 0)
        {
            if (model instanceof Mirror)
            {
                check(callCount == world.machineCalls().at(nextIndex).size(), "a mirror gets every call");
            }
            else
            {
                check(!world.workload().isApplied(nextIndex), "a subscriber gets every applied command");
            }
        }
    }

    private class Model implements LogListener, SnapshotLoader
    {
        long loadedIndex;

        @Override
        public void onCommand(final CommandHeader command, final DirectBuffer buffer, final int at, final int length)
        {
            final long index = command.index();
            check(!isForeign, "a position of another history gets no commands");
            check(!isHalfLoaded, "no command follows half a snapshot");
            check(index <= world.invariants().committedIndex(), "a subscriber gets only what is committed");
            throwNowAndThen();
            take(command, length);
            if (command.sessionId() > 0)
            {
                final Long last = sequences.put(command.sessionId(), command.correlationId());
                final Call call = world.calls().of(command);
                check(!call.isDoomed, "a subscriber gets no failed command");
                // A subscriber gets only what its member has applied, so the OnceMachine has seen it.
                check(0 == call.index && !call.isOnce() || index == call.index,
                    "a subscriber gets a command where it was applied");
                check(null == call.command || Arrays.equals(call.command, Calls.bytes(buffer, at, length)),
                    "a subscriber gets a command as its caller gave it");
                check(null == last || last < command.correlationId(),
                "a subscriber gets each command of a session once");
            }
            else
            {
                check(!world.workload().isDoomed((int)command.correlationId()), "a subscriber gets no failed command");
                check(others.add(command.correlationId()), "a subscriber gets each command once");
            }
            if (happens(500))
            {
                world.hit(FaultKind.LISTENER_CLOSES);
                isClosed = true;
                subscriber.close();
            }
        }

        void take(final CommandHeader command, final int length)
        {
            passTo(command.index());
            nextIndex = command.index() + 1;
        }

        @Override
        public SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
        {
            check(snapshotIndex <= world.invariants().committedIndex(),
                "a subscriber gets only a state that is committed");
            world.hit(FaultKind.TAP_BEHIND);
            isHalfLoaded = true;
            loadedIndex = snapshotIndex;
            return this;
        }

        @Override
        public void onRecord(final DirectBuffer buffer, final int offset, final int length)
        {
            throwNowAndThen();
        }

        @Override
        public void onEnd()
        {
            throwNowAndThen();
            continueAt(loadedIndex + 1);
            passTo(subscriber.position().index());
        }

        @Override
        public void onOtherHistory(final Position position)
        {
            check(isForeign, "a position of this history is accepted");
            throwNowAndThen();
            isForeign = false;
            continueAt(1);
        }

        void continueAt(final long index)
        {
            if (index < nextIndex || callCount > 0)
            {
                sequences.clear();
                others.clear();
            }
            isHalfLoaded = false;
            nextIndex = index;
            callCount = 0;
        }

        void throwNowAndThen()
        {
            if (happens(100))
            {
                checkRefused(() -> subscriber.poll(this));
            }
            mayThrow(isHalfLoaded ? 4 : 50);
        }
    }

    private final class Mirror extends Model implements MirrorListener
    {
        /** What it was told for the snapshot that it loads. */
        private int loadedVersion;
        private long loadedLimit;

        @Override
        void take(final CommandHeader command, final int length)
        {
            take(Made.of("onCommand", command, length));
        }

        private void onEvent(final String method, final Object... arguments)
        {
            check(!isForeign && !isHalfLoaded, "no event follows half a snapshot, or a position of another history");
            throwNowAndThen();
            take(Made.of(method, arguments));
            if (0 != subscriber.position().number() && happens(10))
            {
                // It is started again within the entry.
                isClosed = true;
                subscriber.close();
            }
        }

        private void take(final Made call)
        {
            final Position after = subscriber.position();
            passTo(0 == after.number() ? after.index() - 1 : after.index());
            final List<Made> made = world.machineCalls().at(nextIndex);
            check(callCount < made.size() && made.get(callCount).equals(call),
                "a mirror gets the calls that the members have got, once each and in order");
            callCount++;
            passTo(after.index());
        }

        private boolean isOfSnapshot()
        {
            return 1 == subscriber.position().number();
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            onEvent("onTimer", header, timerId);
        }

        @Override
        public void onSessionOpened(final long sessionId, final long clusterTimeNs)
        {
            onEvent("onSessionOpened", sessionId, clusterTimeNs);
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
        {
            onEvent("onSessionClosed", sessionId, clusterTimeNs, reason);
        }

        @Override
        public void onNewTerm(final CommandHeader header)
        {
            onEvent("onNewTerm", header);
        }

        @Override
        public void onRulesVersion(final int version)
        {
            if (isOfSnapshot())
            {
                loadedVersion = version;
                return;
            }
            onEvent("onRulesVersion", version);
        }

        @Override
        public void onRulesVersionRaised(final CommandHeader header)
        {
            onEvent("onRulesVersionRaised", header);
        }

        @Override
        public void onStateLimit(final long maxBytes)
        {
            if (isOfSnapshot())
            {
                loadedLimit = maxBytes;
                return;
            }
            onEvent("onStateLimit", maxBytes);
        }

        @Override
        public void onSkipped(final CommandHeader header, final Callback callback, final long id)
        {
            onEvent("onSkipped", header, callback, id);
        }

        @Override
        public SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
        {
            loadedVersion = -1;
            loadedLimit = 0;
            return super.onSnapshot(wantedIndex, snapshotIndex);
        }

        @Override
        public void onEnd()
        {
            check(loadedVersion == world.machineCalls().versionAt(loadedIndex), "a mirror knows a snapshot's version");
            check(loadedLimit == world.machineCalls().stateLimitAt(loadedIndex), "a mirror knows a snapshot's limit");
            super.onEnd();
        }
    }
}
