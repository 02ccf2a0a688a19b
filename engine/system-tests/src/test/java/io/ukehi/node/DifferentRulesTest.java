package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.internal.cli.Tool;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.QueryOutcome;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.raft.ReadConsistency.Level;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members whose state machines are of different versions, so that the same commands lead to different states. */
@Timeout(60)
@Tag("long")
class DifferentRulesTest
{
    private static final int SNAPSHOT_ENTRIES = 50;
    private static final int SET_RULES_LENGTH = 1;
    private static final int UPGRADED = 9;

    @TempDir
    private Path directory;

    /** The state machine version that a member is started with next. */
    private final int[] versions = {0, 1, 1, 1};
    private long checkIntervalNs = new NodeContext().checkIntervalNs();

    /** Counts by as much as its version says. */
    private static class Machine extends CounterProcess.Counter
    {
        private long rules;

        Machine(final int version)
        {
            rules = version;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            count += rules;
        }

        @Override
        public long stateDigest()
        {
            return 1 + count;
        }
    }

    /** A later version as it should be: it does all as version 1 did until a command says otherwise. */
    private static final class UpgradedMachine extends Machine
    {
        UpgradedMachine()
        {
            super(1);
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            if (SET_RULES_LENGTH == length)
            {
                super.rules = Math.max(super.rules, buffer.getByte(offset));
            }
            else
            {
                super.onCommand(header, buffer, offset, length, reply);
            }
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            if (1 == super.rules)
            {
                return super.onTakeSnapshot();
            }
            final UnsafeBuffer frozen = new UnsafeBuffer(new byte[2 * Long.BYTES]);
            frozen.putLong(0, super.count);
            frozen.putLong(Long.BYTES, super.rules);
            return writer -> writer.write(frozen, 0, 2 * Long.BYTES);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) ->
            {
                super.count = buffer.getLong(offset);
                super.rules = Long.BYTES == length ? 1 : buffer.getLong(offset + Long.BYTES);
            };
        }
    }

    private TestCluster cluster() throws Exception
    {
        return new TestCluster(directory, 3).settings(context -> context
            .stateMachine(UPGRADED == versions[context.memberId()] ?
                new UpgradedMachine() : new Machine(versions[context.memberId()]))
            .snapshotEntries(SNAPSHOT_ENTRIES)
            .checkIntervalNs(checkIntervalNs)
            .snapshotMinEntries(1)
            .snapshotLogPercent(0));
    }

    private static QueryResult ask(final UkehiNode node, final Level consistency)
    {
        return node.query(new ReadConsistency(consistency, Long.MAX_VALUE), new UnsafeBuffer(new byte[8]), 0, 8).join();
    }

    private static void awaitCode(final QueryOutcome code, final UkehiNode node, final Level consistency)
    {
        Await.await(() -> code == ask(node, consistency).outcome());
    }

    /** Asks the present leader. */
    private static void awaitCode(final QueryOutcome code, final TestCluster cluster)
    {
        Await.await(() -> code == ask(cluster.awaitLeader(), Level.LINEARIZABLE).outcome());
    }

    private static long countOf(final TestCluster cluster)
    {
        final QueryResult[] result = new QueryResult[1];
        Await.await(() ->
        {
            result[0] = ask(cluster.awaitLeader(), Level.LINEARIZABLE);
            assertNotEquals(QueryOutcome.STATES_DIFFER, result[0].outcome());
            return result[0].isAnswered();
        });
        return new UnsafeBuffer(result[0].reply()).getLong(0);
    }

    /** Commits so many commands that each member takes a snapshot. */
    private static void count(final TestCluster cluster)
    {
        for (int i = 0; i < SNAPSHOT_ENTRIES; i++)
        {
            commit(cluster, new UnsafeBuffer(new byte[8]));
        }
    }

    /** Perhaps more than once, if leadership moves meanwhile. */
    private static void commit(final TestCluster cluster, final UnsafeBuffer command)
    {
        Await.await(() -> cluster.awaitLeader().submit(command, 0, command.capacity())
            .handle((result, refusal) -> null == refusal && result.isCommitted()).join());
    }

    @Test
    void shouldAnswerNobodyAsIfItsStateWereRightWhenEachMemberHasAnother() throws Exception
    {
        versions[2] = 2;
        versions[3] = 3;
        try (TestCluster cluster = cluster().start())
        {
            awaitCode(QueryOutcome.ANSWERED, cluster);
            Await.await(() -> cluster.allHave(NodeCounters.Kind.CHECKED_INDEX, 1));
            assertTrue(status(0, cluster).contains("last passed check: member 1 at "));
            count(cluster);
            for (int id = 1; id <= 3; id++)
            {
                awaitCode(QueryOutcome.STATES_DIFFER, cluster.node(id), Level.FOLLOWER);
                assertEquals(QueryOutcome.ANSWERED, ask(cluster.node(id), Level.STALE).outcome());
            }
            awaitCode(QueryOutcome.STATES_DIFFER, cluster);
            assertTrue(cluster.node(2).health().reason().contains("states differ at index"));
            assertTrue(cluster.node(2).counter(NodeCounters.Kind.STATE_DIFFERENCE_COUNT) > 0);
            assertTrue(status(1, cluster).contains("has a state that differs"));

            // What is known of the others is told again to a member that is started again.
            cluster.stop(1);
            awaitCode(QueryOutcome.STATES_DIFFER, cluster.start(1), Level.FOLLOWER);
        }
    }

    @Test
    void shouldEndTheMemberWithAnotherVersionAndAgainWhenItIsStartedWithThatStateAndHasNoChecks() throws Exception
    {
        versions[3] = 2;
        checkIntervalNs = 0;
        try (TestCluster cluster = cluster().start())
        {
            count(cluster);
            assertEndsByItself(cluster.node(3));
            cluster.stop(3);
            awaitCode(QueryOutcome.ANSWERED, cluster);
            versions[3] = 1;
            assertEndsByItself(cluster.start(3));
        }
    }

    @Test
    void shouldCheckTheLastCommandBeforeACleanStop() throws Exception
    {
        checkIntervalNs = TimeUnit.HOURS.toNanos(1);
        try (TestCluster cluster = cluster().start())
        {
            commit(cluster, new UnsafeBuffer(new byte[8]));
            awaitCode(QueryOutcome.ANSWERED, cluster.node(3), Level.FOLLOWER);
            cluster.stop(3);
            versions[3] = 2;
            assertEndsByItself(cluster.start(3));

            cluster.stop(3);
            versions[3] = 1;
            awaitCode(QueryOutcome.ANSWERED, cluster.start(3), Level.FOLLOWER);
        }
    }

    private static String status(final int exitCode, final TestCluster cluster)
    {
        final String endpoints = cluster.node(1).context().members().replaceAll(":\\d+(:\\d+)", "$1");
        return Tool.run(exitCode, "status", "-e", endpoints, "--timeout", "20");
    }

    private static void assertEndsByItself(final UkehiNode node)
    {
        Await.await(() -> MemberState.STOPPED == node.state() && null != node.failure());
        assertTrue(node.failure().getMessage().contains("differs from that of a majority"), node.failure().toString());
    }

    /** If the next member stopped before this one is ready, no majority would be left. */
    private static void restart(final TestCluster cluster, final int id)
    {
        cluster.stop(id);
        final UkehiNode restarted = cluster.start(id);
        Await.await(() -> restarted.health().isReady());
    }

    @Test
    void shouldAnswerAllTheWhileWhenMembersAreUpgradedOneByOneAndACommandChangesTheVersion() throws Exception
    {
        try (TestCluster cluster = cluster().start())
        {
            count(cluster);
            for (int id = 1; id <= 3; id++)
            {
                versions[id] = UPGRADED;
                restart(cluster, id);
                count(cluster);
                assertTrue(countOf(cluster) >= (id + 1) * SNAPSHOT_ENTRIES);
            }
            commit(cluster, new UnsafeBuffer(new byte[] {2}));
            final long before = countOf(cluster);
            count(cluster);
            final long after = countOf(cluster);
            assertTrue(after >= before + 2 * SNAPSHOT_ENTRIES, () -> "from " + before + " to " + after);
            final long index = cluster.awaitLeader().counter(NodeCounters.Kind.COMMIT_INDEX);
            Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
            for (int id = 1; id <= 3; id++)
            {
                cluster.node(id).takeSnapshot();
            }
            Await.await(() -> cluster.allHave(NodeCounters.Kind.SNAPSHOT_INDEX, index));
            for (int id = 1; id <= 3; id++)
            {
                restart(cluster, id);
                assertEquals(after, countOf(cluster));
            }
            assertEquals(List.of(), cluster.errors());
        }
    }
}
