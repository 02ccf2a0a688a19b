package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** The real nodes of one row of {@link StateMachineContractTest}, and the ways in which a row may end. */
final class ContractNodes implements AutoCloseable
{
    /** Their snapshot takes several cycles and chunks. */
    static final int ACCOUNTS = 5_000;

    final Path directory;
    /** Two clusters of one member each. */
    final TestCluster first;
    final TestCluster second;
    /** The newest node of the first cluster. */
    UkehiNode node;

    ContractNodes(final Path directory) throws IOException
    {
        this.directory = directory;
        first = new TestCluster(directory.resolve("first"), 1);
        second = new TestCluster(directory.resolve("second"), 1);
    }

    /** Closes the node of the first cluster, and launches another one on its directory. */
    ContractNodes launch(final StateMachine machine)
    {
        CloseHelper.close(node);
        node = first.settings(context -> context.stateMachine(machine)).start(1);
        return this;
    }

    UkehiNode launchSecond(final StateMachine machine)
    {
        return second.settings(context -> context.stateMachine(machine).clusterId(2)).start(1);
    }

    /** Opens accounts, and returns the number of all. */
    long open(final long count)
    {
        return new UnsafeBuffer(node.submit(PlainAccounts.bytes(count)).join().reply()).getLong(0);
    }

    /** Launches a node, opens the accounts and asks for a snapshot. */
    ContractNodes beginSnapshot(final StateMachine machine)
    {
        assertEquals(ACCOUNTS, launch(machine).open(ACCOUNTS));
        node.takeSnapshot();
        return this;
    }

    ContractNodes takeSnapshot(final StateMachine machine)
    {
        beginSnapshot(machine);
        await(() -> node.counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 0 || !first.errors().isEmpty());
        assertEquals(List.of(), first.errors());
        return this;
    }

    /** The error handler hears of a rule, and the node goes on. */
    ContractNodes reports(final String rule)
    {
        await(() -> !first.errors().isEmpty());
        assertNames(rule, first.errors().getFirst());
        assertFalse(node.isStopped());
        return this;
    }

    ContractNodes stops(final String rule)
    {
        assertStops(rule, node);
        return this;
    }

    /** The node stops at a command, and does not acknowledge it. */
    void stopsAtCommand(final String rule)
    {
        assertFalse(node.submit(PlainAccounts.bytes(1)).join().isCommitted());
        stops(rule);
    }

    /** A query fails, and has changed nothing. */
    void failsQuery(final String rule)
    {
        assertEquals(1, open(1));
        assertNames(rule, node.query(new byte[1]).join().failure());
        assertEquals(1, open(0));
    }

    /** The node has kept no snapshot, so a corrected build finds all accounts. */
    void hasLostNothing()
    {
        node.close();
        assertEquals(0, node.counter(NodeCounters.Kind.SNAPSHOT_INDEX));
        assertEquals(ACCOUNTS, launch(new PlainAccounts()).open(0));
    }

    /** The node has a number of accounts, and no node has reported anything. */
    void isUnharmed(final long count)
    {
        assertEquals(count, open(0));
        assertEquals(List.of(), first.errors());
    }

    /** Two nodes run one machine that always answers 7, and go on. The later one cannot rule out that it has state. */
    void sharesSeven(final StateMachine machine)
    {
        launchSecond(machine).submit(PlainAccounts.bytes(0)).join();
        assertEquals(7, launch(machine).open(0));
        reports("If it has state");
        assertTrue(second.node(1).submit(PlainAccounts.bytes(0)).join().isCommitted());
    }

    /** In a cluster of three, member 3 stops once its state differs, and the others go on. */
    void stopsThirdMember(final IntFunction<StateMachine> machines) throws IOException
    {
        try (TestCluster three = new TestCluster(directory.resolve("three"), 3))
        {
            three.settings(context -> context.stateMachine(machines.apply(context.memberId()))).start();
            await(() ->
            {
                three.awaitSomeLeader().submit(PlainAccounts.bytes(1)).handle((result, refusal) -> result).join();
                return three.node(3).isStopped();
            });
            assertStops("the state machine's digest", three.node(3));
            assertNull(three.node(1).failure());
            assertNull(three.node(2).failure());
        }
    }

    static void assertStops(final String rule, final UkehiNode node)
    {
        await(node::isStopped);
        assertNames(rule, node.failure());
    }

    static void assertNames(final String rule, final Object problem)
    {
        assertTrue(String.valueOf(problem).contains(rule), () -> "expected \"" + rule + "\" in: " + problem);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(first, second);
    }
}
