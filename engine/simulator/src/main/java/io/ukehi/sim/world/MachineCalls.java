package io.ukehi.sim.world;

import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/** The calls that each entry has made to the members' state machines. A mirror must get exactly these. */
final class MachineCalls
{
    /** A call with its arguments, among which a header is a list of its values. */
    record Made(String method, List<?> arguments)
    {
        static Made of(final String method, final Object... arguments)
        {
            return new Made(method, Arrays.stream(arguments).map(Made::valueOf).toList());
        }

        private static Object valueOf(final Object argument)
        {
            return !(argument instanceof final CommandHeader header) ? argument : Arrays.asList(
                header.index(), header.term(), header.fencingToken(), header.clusterTimeNs(), header.rulesVersion(),
                header.sessionId(), header.correlationId(), header.senderName(), header.client());
        }
    }

    private final Long2ObjectHashMap<List<Made>> byIndex = new Long2ObjectHashMap<>();
    private final NavigableMap<Long, Integer> versions = new TreeMap<>(Map.of(0L, 0));
    private final NavigableMap<Long, Long> limits = new TreeMap<>(Map.of(0L, Long.MAX_VALUE));

    List<Made> at(final long index)
    {
        return byIndex.getOrDefault(index, List.of());
    }

    int versionAt(final long index)
    {
        return versions.floorEntry(index).getValue();
    }

    long stateLimitAt(final long index)
    {
        return limits.floorEntry(index).getValue();
    }

    StateMachine watch(final StateMachine machine, final SimNode node)
    {
        return new Watched(machine, node);
    }

    /** The first member that makes a call records it. */
    private final class Watched extends WrappedMachine
    {
        private final SimNode node;
        private long lastIndex;
        private int ordinal;
        /** A new version, until the next call shows whether it is that of an entry or of a snapshot; otherwise 0. */
        private int version;

        Watched(final StateMachine machine, final SimNode node)
        {
            super(machine);
            this.node = node;
        }

        private void add(final long index, final Made call)
        {
            if (0 != version)
            {
                final int ofEntry = version;
                version = 0;
                versions.put(index, ofEntry);
                add(index, Made.of("onRulesVersion", ofEntry));
            }
            ordinal = index == lastIndex ? ordinal + 1 : 0;
            lastIndex = index;
            final List<Made> calls = byIndex.computeIfAbsent(index, absent -> new ArrayList<>());
            if (calls.size() == ordinal)
            {
                calls.add(call);
            }
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            try
            {
                super.onCommand(header, buffer, at, length, reply);
            }
            catch (final RuntimeException ex)
            {
                add(header.index(), Made.of("onSkipped", header, Callback.COMMAND, header.index()));
                throw ex;
            }
            add(header.index(), Made.of("onCommand", header, length));
        }

        @Override
        public void onSkipped(final CommandHeader header, final Callback callback, final long id)
        {
            add(header.index(), Made.of("onSkipped", header, callback, id));
            super.onSkipped(header, callback, id);
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            add(header.index(), Made.of("onTimer", header, timerId));
            super.onTimer(header, timerId);
        }

        @Override
        public void onSessionOpened(final long sessionId, final long clusterTimeNs)
        {
            add(sessionId, Made.of("onSessionOpened", sessionId, clusterTimeNs));
            super.onSessionOpened(sessionId, clusterTimeNs);
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
        {
            // Only the state machine's own close comes after the entry is applied.
            add(node.replica().appliedIndex() + (SessionEnd.CLOSED_BY_STATE_MACHINE == reason ? 0 : 1),
                Made.of("onSessionClosed", sessionId, clusterTimeNs, reason));
            super.onSessionClosed(sessionId, clusterTimeNs, reason);
        }

        @Override
        public void onNewTerm(final CommandHeader header)
        {
            add(header.index(), Made.of("onNewTerm", header));
            super.onNewTerm(header);
        }

        @Override
        public void onRulesVersion(final int newVersion)
        {
            version = newVersion;
            super.onRulesVersion(newVersion);
        }

        @Override
        public void onRulesVersionRaised(final CommandHeader header)
        {
            add(header.index(), Made.of("onRulesVersionRaised", header));
            super.onRulesVersionRaised(header);
        }

        @Override
        public void onStateLimit(final long maxBytes)
        {
            if (node.replica().snapshotLoadedPercent() < 0)
            {
                limits.put(node.replica().appliedIndex() + 1, maxBytes);
                add(node.replica().appliedIndex() + 1, Made.of("onStateLimit", maxBytes));
            }
            super.onStateLimit(maxBytes);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            version = 0;
            return super.onLoadSnapshot();
        }
    }
}
