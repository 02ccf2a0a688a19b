package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.MemberVersions;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.offline.QuorumRecovery;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.UnknownRulesException;
import io.ukehi.testkit.StateMachineTester;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members are upgraded one after the other to a program with another state machine version. */
@Timeout(120)
class RulesVersionTest
{
    /** Adds each number so often as the state machine version says, and once more. */
    private static final class Sum implements StateMachine
    {
        private final int known;
        private final int lowest;
        private volatile int inForce;
        private volatile long total;

        Sum(final int lowest, final int known)
        {
            this.lowest = lowest;
            this.known = known;
        }

        @Override
        public int lowestRulesVersion()
        {
            return lowest;
        }

        @Override
        public int rulesVersion()
        {
            return known;
        }

        @Override
        public void onRulesVersion(final int version)
        {
            inForce = version;
        }

        @Override
        public void onCommand(
            final CommandHeader header,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Reply reply)
        {
            assertEquals(inForce, header.rulesVersion());
            total += (1 + header.rulesVersion()) * buffer.getLong(offset);
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            final UnsafeBuffer record = new UnsafeBuffer(new byte[Long.BYTES]);
            record.putLong(0, total);
            return writer -> writer.write(record, 0, Long.BYTES);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> total = buffer.getLong(offset);
        }

        @Override
        public long stateDigest()
        {
            return 1 + total;
        }
    }

    @TempDir
    private Path directory;
    private final int[] programs = new int[4];
    private final Sum[] sums = new Sum[4];
    private final long[] incarnation = new long[1];
    private int lowest;

    private NodeContext configure(final NodeContext context)
    {
        final int id = context.memberId();
        sums[id] = new Sum(lowest, programs[id]);
        return context.stateMachine(sums[id]).clusterIncarnation(incarnation[0]);
    }

    private static void add(final UkehiNode leader, final long number)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
        command.putLong(0, number);
        assertEquals(CommandOutcome.COMMITTED, leader.submit(command, 0, Long.BYTES).join().outcome());
    }

    private void awaitTotals(final long total)
    {
        Await.await(() -> Arrays.stream(sums).skip(1).allMatch(sum -> total == sum.total));
    }

    private void upgrade(final TestCluster cluster, final int id, final int version)
    {
        cluster.stop(id);
        programs[id] = version;
        cluster.start(id);
        // Members that have just started may follow a leader that does not hear them yet, and that then steps down.
        Await.await(() ->
        {
            final UkehiNode leader = cluster.awaitLeader();
            return leader.counter(NodeCounters.Kind.COMMIT_INDEX) == leader.counter(NodeCounters.Kind.LAST_INDEX);
        });
    }

    @Tag("long")
    @Test
    void shouldFollowANewVersionOnceAllMembersKnowIt() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3).settings(this::configure))
        {
            add(cluster.start().awaitLeader(), 1);
            upgrade(cluster, 1, 2);
            upgrade(cluster, 2, 3);
            add(cluster.awaitLeader(), 10);
            awaitTotals(11);

            upgrade(cluster, 3, 2);
            Await.await(() -> Arrays.stream(sums).skip(1).allMatch(sum -> 2 == sum.inForce));
            add(cluster.awaitLeader(), 100);
            awaitTotals(311);

            cluster.stop(3);
            programs[3] = 1;
            final UkehiNode older = cluster.start(3);
            Await.await(() -> null != older.failure());
            assertTrue(older.failure().getMessage().contains(
                "uses state machine version 2, but this program knows only versions up to 1"),
                older.failure().getMessage());
            assertEquals(2, ((UnknownRulesException)older.failure()).version());
            add(cluster.awaitSomeLeader(), 1000);
        }
    }

    @Tag("long")
    @Test
    void shouldKeepTheVersionWhenAMemberGoesOnAlone() throws Exception
    {
        Arrays.fill(programs, 1);
        try (TestCluster cluster = new TestCluster(directory, 3).settings(this::configure))
        {
            add(cluster.start().awaitLeader(), 0);
            Await.await(() -> Arrays.stream(sums).skip(1).allMatch(sum -> 1 == sum.inForce));
            add(cluster.awaitLeader(), 1);
            awaitTotals(2);
            for (int id = 1; id <= 3; id++)
            {
                cluster.stop(id);
            }
            final Path data = directory.resolve("node-1");
            try (FileStorage storage = FileStorage.open(data))
            {
                incarnation[0] = QuorumRecovery.recover(
                    data, storage, WalReader.inspect(storage).identity()).incarnation();
            }
            programs[1] = 1;
            cluster.start(1);
            add(cluster.awaitSomeLeader(), 10);
            assertEquals(22, sums[1].total);
        }
    }

    @Tag("long")
    @Test
    void shouldBeginWithTheVersionOfTheProgram() throws Exception
    {
        programs[1] = 4;
        lowest = 4;
        try (TestCluster cluster = new TestCluster(directory, 1).settings(this::configure))
        {
            add(cluster.start().awaitLeader(), 1);
            assertEquals(5, sums[1].total);
        }
    }

    @Tag("long")
    @Test
    void shouldStopRatherThanReplayAVersionWhoseCodeIsRemoved() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).settings(this::configure))
        {
            add(cluster.start().awaitLeader(), 1);
            cluster.stop(1);
            programs[1] = 2;
            lowest = 1;
            final UkehiNode node = cluster.start(1);
            Await.await(() -> null != node.failure());
            assertEquals(0, ((UnknownRulesException)node.failure()).version());
            assertTrue(node.failure().getMessage().contains("only the code of versions 1 to 2"));
            assertEquals(0, sums[1].total);
        }
    }

    @Test
    void shouldLoadNoSnapshotOfAVersionWhoseCodeIsRemoved()
    {
        final StateMachineTester<Sum> tester = new StateMachineTester<>(() -> new Sum(lowest, lowest));
        tester.apply(new byte[Long.BYTES]);
        lowest = 1;
        assertEquals(0, assertThrows(UnknownRulesException.class, tester::restart).version());
    }

    @Test
    void shouldRefuseALowestVersionOutsideOfTheKnownOnes()
    {
        assertThrows(IllegalArgumentException.class, () -> new StateMachineTester<>(() -> new Sum(3, 2)));
        assertThrows(IllegalArgumentException.class, () -> new StateMachineTester<>(() -> new Sum(-1, 2)));
        }

    private static UkehiClient clientOf(final TestCluster cluster)
    {
        return UkehiClient.openForQueries(new ClientContext().embeddedDriver(true).endpoints(cluster.members()));
    }

    @Tag("long")
    @Test
    void shouldLetMembersGoBackWhileTheVersionIsHeld() throws Exception
    {
        final Duration timeout = Duration.ofSeconds(20);
        Arrays.fill(programs, 1);
        try (TestCluster cluster = new TestCluster(directory, 3).settings(this::configure).start();
            UkehiClient client = clientOf(cluster))
        {
            add(cluster.awaitLeader(), 1);
            assertTrue(client.holdRulesVersion(timeout).isSuccess());
            final long index = cluster.awaitLeader().counter(NodeCounters.Kind.COMMIT_INDEX);
            Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
            IntStream.rangeClosed(1, 3).forEach(id -> client.takeSnapshot(id, timeout));
            Await.await(() -> cluster.allHave(NodeCounters.Kind.SNAPSHOT_INDEX, index));
            IntStream.rangeClosed(1, 3).forEach(cluster::stop);
            Arrays.fill(programs, 2);
            add(cluster.start().awaitLeader(), 10);
            assertEquals(new MemberVersions(1, true, 0, 2), client.status(3, timeout).versions());

            upgrade(cluster, 3, 1);
            awaitTotals(22);
            final String refusal = client.raiseRulesVersion(2, timeout).text();
            assertTrue(refusal.contains("member 3 knows only versions up to 1"), refusal);

            upgrade(cluster, 3, 2);
            assertEquals(
                "state machine version 2 is in force, and is held", client.raiseRulesVersion(-1, timeout).text());
            add(cluster.awaitLeader(), 100);
            awaitTotals(322);
        }
    }
}
