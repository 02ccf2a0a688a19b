package io.ukehi.node;

import static io.ukehi.BusyHost.ignoringDelays;
import static io.ukehi.node.TestCluster.assertCloses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.raft.MemberState;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ends of nodes, wanted and unwanted. */
@Timeout(60)
class NodeFailureTest
{
    private static final int POISON_LENGTH = 13;

    @TempDir
    private Path directory;

    /** Counts commands; throws at a poisoned one, if told to. */
    private static final class Machine implements StateMachine
    {
        private final AtomicInteger count = new AtomicInteger();
        private final AtomicInteger stops = new AtomicInteger();
        private volatile boolean isMortal;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            if (isMortal && POISON_LENGTH == length)
            {
                throw new IllegalStateException("poison");
            }
            count.incrementAndGet();
        }

        @Override
        public void onStop()
        {
            stops.incrementAndGet();
        }
    }

    private static CompletableFuture<CommandResult> submit(final UkehiNode node, final int length)
    {
        return node.submit(new UnsafeBuffer(new byte[length]), 0, length);
    }

    private static CommandOutcome outcome(final UkehiNode node, final int length) throws Exception
    {
        return submit(node, length).get(10, TimeUnit.SECONDS).outcome();
    }

    /** At first the client is connected. At the second start the node fails before the client has connected. */
    @Test
    @Tag("long")
    void shouldEndTheCallsOfItsOwnClientWithItsFailure() throws Exception
    {
        final int[] ports = FreePorts.pick(2);
        for (int start = 1; start <= 2; start++)
        {
            final List<Throwable> errors = new CopyOnWriteArrayList<>();
            final CountDownLatch isAsked = new CountDownLatch(1);
            final StateMachine machine = (header, buffer, offset, length, reply) ->
            {
                Await.await(() -> 0 == isAsked.getCount());
                throw new IllegalStateException("poison");
            };
            try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1)
                .members("1=localhost:" + ports[0] + ":" + ports[1]).dataDirectoryName(directory.toString())
                .errorHandler(ignoringDelays(errors::add)).stateMachine(machine)))
            {
                final AsyncClient client = node.client();
                final CompletableFuture<?> call = client.submit(new byte[1]);
                isAsked.countDown();

                final Throwable ended = assertThrows(ExecutionException.class, () -> call.get(60, TimeUnit.SECONDS));
                assertInstanceOf(StateMachineException.class, ended.getCause().getCause(), "start " + start);
                assertEquals(node.failure(), ended.getCause().getCause());
                final CompletableFuture<?> later = client.submit(new byte[1]);
                assertEquals(node.failure(), assertThrows(ExecutionException.class, later::get).getCause().getCause());
            }
            assertEquals(1, errors.size(), errors::toString);
        }
    }

    @Tag("long")
    @Test
    void shouldStopAndLeaveTheOthersGoingWhenItsStateMachineThrows() throws Exception
    {
        final Machine[] machines = {null, new Machine(), new Machine(), new Machine()};
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.settings(context -> context.stateMachine(machines[context.memberId()])).start();
            final UkehiNode leader = cluster.awaitLeader();
            final int id = leader.context().memberId();
            assertEquals(CommandOutcome.COMMITTED, outcome(leader, 1));
            machines[id].isMortal = true;
            final CompletableFuture<CommandResult> poisoned = submit(leader, POISON_LENGTH);
            final List<CompletableFuture<CommandResult>> later = new ArrayList<>();
            for (int i = 0; i < 10; i++)
            {
                later.add(submit(leader, 1));
            }
            assertEquals(CommandOutcome.UNKNOWN, poisoned.get(10, TimeUnit.SECONDS).outcome());
            for (final CompletableFuture<CommandResult> future : later)
            {
                assertTrue(isEndedUncommitted(future), "each after it ends");
            }
            Await.await(() -> MemberState.STOPPED == leader.state());
            assertInstanceOf(StateMachineException.class, leader.failure());
            assertEquals(-1, leader.leaderId());
            assertEquals(UkehiNode.CLOSED, leader.offer(new UnsafeBuffer(new byte[1]), 0, 1));
            assertEquals(1, machines[id].stops.get());

            final UkehiNode next = cluster.awaitLeader();
            assertNotSame(leader, next);
            assertEquals(CommandOutcome.COMMITTED, outcome(next, 1));
            assertNull(next.failure());
            assertEquals(1, cluster.errors().size(), cluster.errors()::toString);
            assertEquals(leader.failure(), cluster.errors().getFirst());

            assertCloses(leader);
            machines[id] = new Machine();
            final UkehiNode back = cluster.start(id);
            Await.await(() -> machines[id].count.get() == machines[next.context().memberId()].count.get());
            assertNull(back.failure());
        }
    }

    private static boolean isEndedUncommitted(final CompletableFuture<CommandResult> future) throws Exception
    {
        try
        {
            return !future.get(10, TimeUnit.SECONDS).isCommitted();
        }
        catch (final ExecutionException ex)
        {
            return ex.getCause() instanceof RefusedCommandException;
        }
    }

    @Test
    void shouldStopWhenTheStateMachineDoesNotStart() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(context -> context.stateMachine(new StateMachine()
            {
                @Override
                public void onStart()
                {
                    throw new IllegalStateException("no");
                }

                @Override
                public void onCommand(
                    final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
                    final Reply reply)
                {
                    throw new AssertionError("it was not started");
                }
            }));
            final UkehiNode node = cluster.start(1);
            Await.await(() -> MemberState.STOPPED == node.state());
            assertInstanceOf(StateMachineException.class, node.failure());
            // Counted by the thread that ends, after it has said so.
            Await.await(() -> 1 == node.counter(NodeCounters.Kind.ERROR_COUNT));
            assertCloses(node);
        }
    }

    @Test
    void shouldGoOnWhenAListenerOrAnErrorHandlerThrows() throws Exception
    {
        final AtomicInteger ends = new AtomicInteger();
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(context -> context
                .commandListener((correlationId, outcome, index, token, reply, offset, length) ->
                {
                    ends.incrementAndGet();
                    throw new IllegalStateException("listener");
                })
                .errorHandler(error ->
                {
                    throw new IllegalStateException("handler");
                })).start();
            final UkehiNode node = cluster.awaitLeader();
            for (int i = 0; i < 10; i++)
            {
                assertTrue(node.offer(new UnsafeBuffer(new byte[1]), 0, 1) > 0);
            }
            assertTrue(TestCluster.put(node, "a", "1").isCommitted());
            assertEquals(10, ends.get());
            assertNull(node.failure());
            Await.await(() -> 10 == node.counter(NodeCounters.Kind.ERROR_COUNT));
        }
    }

    @Test
    void shouldRefuseToBeClosedByItsOwnDutyCycle() throws Exception
    {
        final AtomicReference<Throwable> thrown = new AtomicReference<>();
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final UkehiNode node = cluster.awaitLeader();
            submit(node, 1).thenRun(() ->
            {
                try
                {
                    node.close();
                }
                catch (final Throwable ex)
                {
                    thrown.set(ex);
                }
            }).get(10, TimeUnit.SECONDS);
            Await.await(() -> null != thrown.get() || MemberState.STOPPED == node.state());
            // What hangs on the future runs at once, on this thread, if the command was faster than this test.
            if (null != thrown.get())
            {
                assertInstanceOf(IllegalStateException.class, thrown.get());
                assertTrue(TestCluster.put(node, "a", "1").isCommitted());
            }
        }
    }

    @Test
    void shouldCloseInOrderWhenTheThreadIsInterrupted() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final UkehiNode node = cluster.awaitLeader();
            for (int i = 0; i < 100; i++)
            {
                TestCluster.put(node, "a" + i, "1");
            }
            Thread.currentThread().interrupt();
            node.close();
            assertTrue(Thread.interrupted(), "the interrupt is kept for the caller");
            assertNull(node.failure());
            assertEquals(List.of(), cluster.errors());
            cluster.start();
            assertEquals("1", TestCluster.get(cluster.awaitLeader(), "a99"));
        }
    }

    @Test
    void shouldGoOnWhenItsThreadsAreInterrupted() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final UkehiNode node = cluster.awaitLeader();
            for (int i = 0; i < 100; i++)
            {
                Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith("ukehi-node-1")).forEach(Thread::interrupt);
                assertTrue(TestCluster.put(node, "a" + i, "1").isCommitted());
            }
            assertNull(node.failure());
            assertCloses(node);
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Test
    void shouldEndEveryCommandOnceWhenItClosesUnderLoad() throws Exception
    {
        final AtomicInteger ends = new AtomicInteger();
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(context -> context.commandListener(
                (correlationId, outcome, index, token, reply, offset, length) -> ends.incrementAndGet())).start();
            final UkehiNode node = cluster.awaitLeader();
            final AtomicInteger taken = new AtomicInteger();
            final List<CompletableFuture<CommandResult>> futures = new ArrayList<>();
            final Thread offering = new Thread(() ->
            {
                final UnsafeBuffer command = new UnsafeBuffer(new byte[40]);
                for (long code = 0; UkehiNode.CLOSED != code;)
                {
                    code = node.offer(command, 0, 40);
                    taken.addAndGet(code > 0 ? 1 : 0);
                }
            });
            final Thread submitting = new Thread(() ->
            {
                while (MemberState.STOPPED != node.state())
                {
                    futures.add(submit(node, 40));
                    Thread.yield();
                }
            });
            offering.start();
            submitting.start();
            Await.await(() -> taken.get() > 20_000);
            assertCloses(node);
            offering.join();
            submitting.join();
            assertEquals(taken.get(), ends.get());
            futures.forEach(future -> assertTrue(future.isDone()));
            assertNull(node.failure());
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Tag("long")
    @Test
    void shouldGoOnWhenASharedMediaDriverIsStartedAgain() throws Exception
    {
        final String timeout = System.getProperty("aeron.driver.timeout");
        System.setProperty("aeron.driver.timeout", "3000");
        MediaDriver driver = shared();
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            final String name = driver.aeronDirectoryName();
            cluster.settings(context -> context.driverMode(DriverMode.EXTERNAL)
                .stateMachine(new KvStateMachine()).aeronDirectoryName(name)).start();
            assertTrue(TestCluster.put(cluster.awaitLeader(), "a", "1").isCommitted());
            driver.close();
            Await.await(() -> cluster.errors().size() >= 3);
            driver = shared();
            Await.await(() -> isPut(cluster.awaitLeader(), "b"));
            assertEquals("1", TestCluster.get(cluster.awaitLeader(), "a"));
            for (int id = 1; id <= 3; id++)
            {
                assertNull(cluster.node(id).failure());
            }
        }
        finally
        {
            driver.close();
            if (null == timeout)
            {
                System.clearProperty("aeron.driver.timeout");
            }
            else
            {
                System.setProperty("aeron.driver.timeout", timeout);
            }
        }
    }

    private static boolean isPut(final UkehiNode node, final String key)
    {
        try
        {
            return TestCluster.put(node, key, "1").isCommitted();
        }
        catch (final Exception ignore)
        {
            // It led a moment ago.
            return false;
        }
    }

    private MediaDriver shared()
    {
        return TestDrivers.launch(directory.resolve("shared").toString());
    }

    @Test
    void shouldThrowNothingFromAFutureThatWasRefused() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final UkehiNode node = cluster.awaitLeader();
            final int tooLong = node.context().maxCommandLength() + 1;
            final CompletableFuture<CommandResult> future = submit(node, tooLong);
            final ExecutionException ex = assertThrows(ExecutionException.class, future::get);
            assertEquals(UkehiNode.TOO_LARGE, ((RefusedCommandException)ex.getCause()).code());
            assertTrue(submit(node, tooLong - 1).get(10, TimeUnit.SECONDS).outcome() == CommandOutcome.COMMITTED);
            assertFalse(node.state() == MemberState.STOPPED);
        }
    }
}
