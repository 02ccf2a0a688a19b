package io.ukehi.node;

import io.ukehi.Await;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.RefusedException;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Members with room for different numbers of timers refuse the same ones. */
@Timeout(60)
class TimerLimitTest
{
    private static final int TRIES = 100;

    @TempDir
    private Path directory;
    private final int[] capacities = {0, 30, 20, 40};

    /** Each command tries to set new timers, and replies with the number that it got. */
    private static final class Alarms implements StateMachine
    {
        private Services services;

        @Override
        public void onStart(final Services newServices)
        {
            services = newServices;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            final long count = IntStream.range(0, TRIES)
                .filter(i -> services.schedule(header.index() * TRIES + i, Long.MAX_VALUE)).count();
            reply.buffer(1).putByte(0, (byte)count);
            reply.length(1);
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return writer -> true;
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> {};
        }
    }

    private TestCluster cluster(final int size) throws Exception
    {
        return new TestCluster(directory, size).settings(context ->
            context.stateMachine(new Alarms()).timerLimit(capacities[context.memberId()]));
    }

    private static int fill(final UkehiNode leader) throws Exception
    {
        return leader.submit(new byte[1]).get().reply()[0];
    }

    private static void awaitAll(final TestCluster cluster, final NodeCounters.Kind kind, final long value)
    {
        Await.await(
            () -> IntStream.rangeClosed(1, cluster.size()).allMatch(id -> value == cluster.node(id).counter(kind)));
    }

    private static void takeSnapshot(final UkehiNode node)
    {
        node.takeSnapshot();
        Await.await(() -> node.counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
    }

    @Test
    void shouldLimitTheFirstCommandOfALoneMemberWithoutAnotherEntry() throws Exception
    {
        try (TestCluster cluster = cluster(1))
        {
            final UkehiNode node = cluster.start(1);
            final CommandResult first = node.submit(new byte[1]).get();
            assertEquals(30, first.reply()[0]);
            assertEquals(2, first.index());
        }
    }

    /** A command sets the timers from 0 up to its number, and notes that number. */
    private static final class TypedAlarms extends TypedMachine<Long, Long, Long>
    {
        private final Table<Long, Long> notes = table(1, Long.class, Long.class);

        @Override
        protected Long apply(final Long count, final Context context)
        {
            notes.put(count, count);
            LongStream.range(0, count).forEach(id -> context.schedule(id, Duration.ofDays(1)));
            return notes.size();
        }
    }

    @Test
    void shouldRefuseAndUndoATypedCommandThatSetsATimerTooMany() throws Exception
    {
        final TypedAlarms machine = new TypedAlarms();
        try (TestCluster cluster = cluster(1).settings(context -> context.stateMachine(machine).timerLimit(3)))
        {
            final TypedClient<Long, Long, Long> client = new TypedClient<>(cluster.start(1).client(), machine.codecs());
            client.submit(2L).get();
            final Refused refusal = (Refused)assertThrows(ExecutionException.class, client.submit(4L)::get).getCause();
            assertEquals(RefusedException.Reason.TIMER_LIMIT, refusal.reason());
            assertTrue(refusal.getMessage().contains(NodeContext.TIMER_LIMIT_PROP_NAME), refusal::getMessage);
            assertEquals(2, client.submit(1L).get().value(), "the refused command has left no row");
            awaitAll(cluster, NodeCounters.Kind.TIMER_COUNT, 2);
            // A pending timer that is set again needs no room.
            client.submit(3L).get();
            awaitAll(cluster, NodeCounters.Kind.TIMER_COUNT, 3);
        }
    }

    @Tag("long")
    @Test
    void shouldRefuseTheSameOnAllMembersAndRaiseTheLimitWhenAllHaveMoreRoom() throws Exception
    {
        try (TestCluster cluster = cluster(3))
        {
            assertEquals(20, fill(cluster.start().awaitLeader()));
            awaitAll(cluster, NodeCounters.Kind.TIMER_COUNT, 20);
            takeSnapshot(cluster.node(2));
            cluster.stop(2);
            capacities[2] = 50;
            cluster.start(2);
            awaitAll(cluster, NodeCounters.Kind.TIMER_LIMIT, 30);
            assertEquals(10, fill(cluster.awaitLeader()));
            awaitAll(cluster, NodeCounters.Kind.TIMER_COUNT, 30);
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Test
    void shouldKeepTheLimitOverASnapshotAndTheTimersWhenItFalls() throws Exception
    {
        try (TestCluster cluster = cluster(1))
        {
            assertEquals(30, fill(cluster.start(1)));
            takeSnapshot(cluster.node(1));
            cluster.stop(1);
            assertEquals(0, fill(cluster.start(1)));
            cluster.stop(1);
            capacities[1] = 10;
            cluster.start(1);
            awaitAll(cluster, NodeCounters.Kind.TIMER_LIMIT, 10);
            assertEquals(0, fill(cluster.node(1)));
            assertEquals(30, cluster.node(1).counter(NodeCounters.Kind.TIMER_COUNT));
            assertEquals(List.of(), cluster.errors(), "the limit of a sole voter follows it at once");
        }
    }
}
