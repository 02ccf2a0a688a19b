package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.tap.LogGoneException;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Subscribers of running nodes. */
@Timeout(120)
class LogSubscriberTest
{
    @TempDir
    private Path directory;

    private final Model model = new Model();

    /** Remembers the commands that it got, as what follows the fourth byte: a number. */
    private static final class Model implements LogListener
    {
        private final List<Long> indexes = new ArrayList<>();
        private final List<byte[]> commands = new ArrayList<>();
        private final List<String> snapshots = new ArrayList<>();
        private SnapshotLoader loader;
        private long poison = -1;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
        {
            if (header.index() == poison)
            {
                poison = -1;
                LangUtil.rethrowUnchecked(new Throwable("poison"));
            }
            assertTrue(header.clusterTimeNs() > 0 && header.term() > 0 && 0 != header.fencingToken());
            indexes.add(header.index());
            commands.add(DirectBuffers.copyOf(buffer, offset, length));
        }

        @Override
        public SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
        {
            snapshots.add(wantedIndex + " " + snapshotIndex);
            return loader;
        }
    }

    private static ClientContext context(final TestCluster cluster, final int... ids)
    {
        final StringBuilder endpoints = new StringBuilder();
        for (final int id : ids)
        {
            endpoints.append(endpoints.isEmpty() ? "" : ",").append(id).append('=')
                .append(cluster.node(id).context().ownAddress().clientEndpoint());
        }
        return new ClientContext().embeddedDriver(true).endpoints(endpoints.toString());
    }

    /** Commits so many commands; their indexes. */
    private static List<Long> put(final UkehiNode leader, final String prefix, final int count) throws Exception
    {
        final List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        final List<Long> indexes = new ArrayList<>();
        for (int i = 0; i < count; i++)
        {
            final UnsafeBuffer command = TestCluster.putCommand(prefix + i, "value " + i);
            results.add(leader.submit(command, 0, command.capacity()));
        }
        for (final CompletableFuture<CommandResult> result : results)
        {
            assertEquals(CommandOutcome.COMMITTED, result.get(20, TimeUnit.SECONDS).outcome());
            indexes.add(result.get().index());
        }
        return indexes;
    }

    private void awaitLast(final LogSubscriber subscriber, final long index)
    {
        try
        {
            Await.await(() ->
            {
                subscriber.poll(model, Duration.ofMillis(10));
                return subscriber.nextIndex() > index;
            });
        }
        catch (final AssertionError ex)
        {
            throw new AssertionError(subscriber.describeMembers().replace('\n', ';'), ex);
        }
    }

    @Tag("long")
    @Test
    void shouldDeliverWhatIsInTheLogAndThenWhatComesAndGoOnThereLater() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            final UkehiNode leader = cluster.start().awaitLeader();
            final List<Long> indexes = put(leader, "a", 200);
            final long next;
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, 1, 2, 3), 1))
            {
                awaitLast(subscriber, indexes.getLast());
                assertEquals(indexes, model.indexes);
                assertNotEquals(leader.context().memberId(), subscriber.memberId(), "the leader has enough to do");
                for (int i = 0; i < 20; i++)
                {
                    indexes.addAll(put(leader, "b", 3));
                    awaitLast(subscriber, indexes.getLast());
                    assertEquals(indexes, model.indexes);
                }
                next = subscriber.nextIndex();
            }
            indexes.addAll(put(leader, "c", 10));
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, leader.context().memberId()), next))
            {
                awaitLast(subscriber, indexes.getLast());
                assertEquals(indexes, model.indexes);
            }
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Tag("long")
    @Test
    void shouldGoOnAtAnotherMemberWhenOneStops() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.start().awaitLeader();
            final List<Long> indexes = new ArrayList<>();
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, 1, 2, 3), 1))
            {
                for (int i = 0; i < 4; i++)
                {
                    indexes.addAll(put(cluster.awaitLeader(), "a", 50));
                    awaitLast(subscriber, indexes.getLast());
                    final int id = subscriber.memberId();
                    cluster.stop(id);
                    indexes.addAll(put(cluster.awaitLeader(), "b", 50));
                    awaitLast(subscriber, indexes.getLast());
                    assertNotEquals(id, subscriber.memberId());
                    final UkehiNode restarted = cluster.start(id);
                    // As in a rolling restart: the leader needs this member when the next one stops.
                    Await.await(() -> restarted.health().isReady());
                }
            }
            assertEquals(indexes, model.indexes);
        }
    }

    /** With these timeouts the subscriber would wait for a silent member longer than the test does. */
    private static ClientContext patient(final ClientContext context)
    {
        return context.keepAliveTimeoutNs(TimeUnit.MINUTES.toNanos(5));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(value = DriverMode.class, names = {"INVOKER", "EMBEDDED"})
    void shouldWaitForNoTimeoutWhenMembersStopCleanlyOrAreRemoved(final DriverMode mode) throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.settings(context -> context.driverMode(mode)).start();
            final List<Long> indexes = put(cluster.awaitLeader(), "a", 5);
            try (LogSubscriber subscriber = LogSubscriber.from(patient(context(cluster, 1, 2, 3)), 1))
            {
                awaitLast(subscriber, indexes.getLast());
                final int stoppedId = subscriber.memberId();
                cluster.stop(stoppedId);
                indexes.addAll(put(cluster.awaitLeader(), "b", 5));
                awaitLast(subscriber, indexes.getLast());

                cluster.start(stoppedId);
                final UkehiNode leader = cluster.awaitLeader();
                final int removedId = subscriber.memberId();
                // The leader refuses the change until the restarted member has answered.
                Await.await(() -> leader.removeMember(removedId).join().isSuccess());
                indexes.addAll(put(leader, "c", 5));
                awaitLast(subscriber, indexes.getLast());
                assertNotEquals(removedId, subscriber.memberId());
            }
            assertEquals(indexes, model.indexes);
        }
    }

    @Test
    @Tag("long")
    void shouldDeliverCommandsThatAreLongerThanMessages() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            final UkehiNode node = cluster.settings(context -> context.stateMachine((header, buffer, offset, length,
                reply) ->
            {
            })).start().awaitLeader();
            final Random random = new Random(3);
            final List<byte[]> sent = new ArrayList<>();
            for (final int length : new int[]{0, 1, 16_000, 16_384, 100_001, 900_000, 8, 500_000})
            {
                final byte[] bytes = new byte[length];
                random.nextBytes(bytes);
                sent.add(bytes);
                node.submit(new UnsafeBuffer(bytes), 0, length).get(20, TimeUnit.SECONDS);
            }
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, 1), 1))
            {
                awaitLast(subscriber, node.counter(NodeCounters.Kind.APPLIED_INDEX));
            }
            assertEquals(sent.size(), model.commands.size());
            for (int i = 0; i < sent.size(); i++)
            {
                assertArrayEquals(sent.get(i), model.commands.get(i));
            }
        }
    }

    @Test
    @Tag("long")
    void shouldBeginAgainWithTheCommandAtWhichTheListenerFailed() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            final List<Long> indexes = put(cluster.start().awaitLeader(), "a", 100);
            model.poison = indexes.get(30);
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, 1), 1))
            {
                final Throwable thrown = assertThrows(Throwable.class, () -> awaitLast(subscriber, indexes.getLast()));
                assertEquals("poison", thrown.getMessage());
                assertEquals(indexes.get(30), subscriber.nextIndex());
                awaitLast(subscriber, indexes.getLast());
            }
            assertEquals(indexes, model.indexes);
        }
    }

    /** Which commands were not applied is then known from the note beside the snapshot, or not at all. */
    @Test
    @Tag("long")
    void shouldDeliverCommandsFromBeforeTheSnapshotWithWhichTheMemberHasStarted() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(context -> context.snapshotEntries(0)).start();
            final List<Long> indexes = put(cluster.awaitLeader(), "a", 50);
            cluster.node(1).takeSnapshot();
            Await.await(() -> cluster.node(1).counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= indexes.getLast());
            final File snapshots = directory.resolve("node-1").resolve("snapshot").toFile();
            Await.await(() -> 1 == snapshots.listFiles((parent, name) -> name.endsWith(".note")).length);
            cluster.stop(1);
            cluster.start(1);
            cluster.awaitLeader();
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, 1), 1))
            {
                awaitLast(subscriber, indexes.getLast());
            }
            assertEquals(indexes, model.indexes);
            cluster.stop(1);
            for (final File note : snapshots.listFiles((parent, name) -> name.endsWith(".note")))
            {
                assertTrue(note.delete());
            }
            cluster.start(1);
            final long next = put(cluster.awaitLeader(), "b", 1).getFirst();
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, 1), 1))
            {
                final LogGoneException gone = assertThrows(
                    LogGoneException.class, () -> awaitLast(subscriber, next));
                assertEquals(cluster.node(1).counter(NodeCounters.Kind.SNAPSHOT_INDEX) + 1, gone.firstIndex());
            }
        }
    }

    @Tag("long")
    @Test
    void shouldLoadTheStateWhenTheLogNoLongerReachesBack() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.settings(context -> context
                .maxCommandLength(4096).segmentLength(128 * 1024)
                .snapshotEntries(500).snapshotTailEntries(0).snapshotLagEntries(0)).start();
            final UkehiNode leader = cluster.awaitLeader();
            final List<Long> indexes = put(leader, "a", 4_000);
            while (!cluster.allHave(NodeCounters.Kind.FIRST_INDEX, 1_000))
            {
                // A snapshot that is due while another one is written comes with later entries.
                indexes.addAll(put(leader, "c", 100));
            }
            final KvStateMachine copy = new KvStateMachine();
            try (LogSubscriber subscriber = LogSubscriber.from(context(cluster, 1, 2, 3), 5))
            {
                final LogGoneException gone = assertThrows(
                    LogGoneException.class, () -> awaitLast(subscriber, 4_000));
                assertTrue(gone.firstIndex() >= 1_000, gone.getMessage());
                assertEquals(5, subscriber.nextIndex());
                model.snapshots.clear();
                copy.onStart();
                model.loader = copy.onLoadSnapshot();
                indexes.addAll(put(leader, "b", 10));
                awaitLast(subscriber, indexes.getLast());
                assertEquals(1, model.snapshots.size());
                final long snapshotIndex = Long.parseLong(model.snapshots.getFirst().replace("5 ", ""));
                assertTrue(snapshotIndex >= 1_000);
                assertEquals(indexes.stream().filter(index -> index > snapshotIndex).toList(), model.indexes);
            }
            finally
            {
                copy.onStop();
            }
            assertEquals(List.of(), cluster.errors());
        }
    }
}
