package io.ukehi.internal.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Timers of three replicas: through the log, over changes of the leader, and only where the state may change. */
class TimerTest
{
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final int HEAD_LENGTH = 16;

    private final List<Member> members = IntStream.rangeClosed(1, 3).mapToObj(Member::new).toList();
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[HEAD_LENGTH + 3 * Long.BYTES]);
    private long elapsedNs;

    /** A command sets timers: the first id, the number, and the delay of each. */
    private static final class Alarms implements StateMachine
    {
        private final List<String> fired = new ArrayList<>();
        private Services services;
        private long lastTimeNs;

        @Override
        public void onStart(final Services newServices)
        {
            services = newServices;
            assertThrows(IllegalStateException.class, () -> services.schedule(1, 1));
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            final long firstId = buffer.getLong(offset, LITTLE_ENDIAN);
            final long count = buffer.getLong(offset + 8, LITTLE_ENDIAN);
            final long delayNs = buffer.getLong(offset + 16, LITTLE_ENDIAN);
            for (long id = firstId; id < firstId + count; id++)
            {
                assertTrue(services.schedule(id, header.clusterTimeNs() + delayNs));
            }
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            fired.add(timerId + " at " + header.index());
            lastTimeNs = header.clusterTimeNs();
            if (timerId < 0)
            {
                services.schedule(timerId, lastTimeNs + SECOND);
            }
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            services.cancel(1);
            return true;
        }

        @Override
        public void onRoleChange(final Role role, final long term)
        {
            assertThrows(IllegalStateException.class, () -> services.cancel(1));
        }
    }

    private final class Member extends IgnoringListener
    {
        private final int id;
        private final ArrayDeque<PeerMessage> inbox = new ArrayDeque<>();
        private final Alarms alarms = new Alarms();
        private final Replica replica;
        private boolean isDown;
        private QueryFailedException queryFailure;

        private Member(final int id)
        {
            this.id = id;
            this.replica = new Replica(
                new RaftConfig(id, 1, 2, 3), new InMemoryLog(),
                new InMemoryHardState(), DoubtStore.NONE,
                SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
                new RecordingSender(id, message -> members.get(message.to() - 1).inbox.add(message)),
                alarms, new ReplicaLimits(1_000).withApplyLimit(100).withPendingLimit(100), this);
            replica.start();
        }

        private void cycle()
        {
            if (isDown)
            {
                inbox.clear();
                return;
            }
            replica.onCycle(elapsedNs, SECOND + elapsedNs);
            while (!inbox.isEmpty())
            {
                inbox.poll().deliver(replica.raft());
            }
            replica.doWork();
        }

        @Override
        public void onQueryFailed(final QueryFailedException failure)
        {
            queryFailure = failure;
        }
    }

    private void pass(final long durationNs)
    {
        final long untilNs = elapsedNs + durationNs;
        while (elapsedNs < untilNs)
        {
            elapsedNs += MS;
            members.forEach(Member::cycle);
        }
    }

    private Member leader()
    {
        return members.stream().filter(member -> !member.isDown && Role.LEADER == member.replica.raft().role())
            .findFirst().orElseThrow();
    }

    private void schedule(final long firstId, final long count, final long delayNs)
    {
        command.putLong(0, -1, LITTLE_ENDIAN);
        command.putLong(HEAD_LENGTH, firstId, LITTLE_ENDIAN);
        command.putLong(HEAD_LENGTH + 8, count, LITTLE_ENDIAN);
        command.putLong(HEAD_LENGTH + 16, delayNs, LITTLE_ENDIAN);
        assertTrue(leader().replica.propose(command, 0, command.capacity()) > 0);
    }

    @Test
    void shouldFireEachTimerOnceAtTheSameIndexWhenLeadersAreLost()
    {
        pass(2 * SECOND);
        schedule(1, 250, 3 * SECOND);
        schedule(-1, 1, SECOND);
        pass(500 * MS);
        assertEquals(List.of(), leader().alarms.fired);
        final Member first = leader();
        first.isDown = true;
        pass(2 * SECOND);
        final Member second = leader();
        assertEquals(2, second.alarms.fired.size(), () -> "once a second: " + second.alarms.fired);
        first.isDown = false;
        assertTrue(second.replica.raft().transferLeadership(first.id));
        pass(2 * SECOND + 200 * MS);
        final List<String> fired = first.alarms.fired;
        assertEquals(250, fired.stream().filter(text -> !text.startsWith("-")).distinct().count());
        assertEquals(254, fired.size(), fired::toString);
        assertEquals(IntStream.rangeClosed(1, 250).boxed().toList(), fired.stream()
            .map(text -> Integer.parseInt(text.substring(0, text.indexOf(' ')))).filter(id -> id > 0).toList());
        // The replicas apply 100 entries in a cycle, so no more timers fire with one entry.
        assertTrue(fired.stream().map(text -> text.substring(text.indexOf("at"))).distinct().count() >= 5);
        members.forEach(member -> assertEquals(fired, member.alarms.fired));
    }

    @Test
    void shouldSleepUntilATimerIsDueAndWriteNothingMoreWhenItHasFired()
    {
        pass(2 * SECOND);
        schedule(7, 1, 10 * MS);
        pass(5 * MS);
        final Replica leading = leader().replica;
        final long scheduledAt = leading.log().lastIndex();
        final long firstSleepNs = leading.quietUntilNs() - elapsedNs;
        assertTrue(firstSleepNs > 0 && firstSleepNs <= 10 * MS, "ns " + firstSleepNs);
        pass(SECOND);
        final long last = leading.log().lastIndex();
        assertEquals(scheduledAt + 1, last, "the entry fires what is due at its own time");
        assertEquals(List.of("7 at " + last), leader().alarms.fired);
        pass(SECOND);
        assertEquals(last, leading.log().lastIndex());
    }

    /** A query that changed something would change one replica alone. */
    @Test
    void shouldFailTheQueryWhenItWantsATimer()
    {
        pass(2 * SECOND);
        final Replica leading = leader().replica;
        leading.query(1, 1, Consistency.STALE, Long.MAX_VALUE, command, 0, 1);
        pass(SECOND);
        assertInstanceOf(IllegalStateException.class, leader().queryFailure.getCause());
    }
}
