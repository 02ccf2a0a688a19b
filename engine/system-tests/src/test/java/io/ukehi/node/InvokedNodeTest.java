package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.Durability;
import io.ukehi.raft.MemberState;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Members that a thread of the application invokes, while other threads do what they may. */
@Timeout(60)
class InvokedNodeTest
{
    @TempDir
    private Path directory;

    private final ExecutorService pool = Executors.newSingleThreadExecutor();

    /** Where the state machine was stopped. */
    private volatile Thread stopper;
    private volatile Thread invoker;

    /** Run with each command. */
    private volatile Runnable callback = () -> {};

    @AfterEach
    void endPool()
    {
        pool.shutdownNow();
    }

    private TestCluster cluster(final Durability durability) throws Exception
    {
        return new TestCluster(directory, 1).settings(context -> context
            .driverMode(DriverMode.INVOKER)
            .useAgentInvoker(true)
            .durability(durability)
            .stateMachine(new Machine()));
    }

    /** The key-value store, which notes who stops it. */
    private final class Machine implements StateMachine
    {
        private final KvStateMachine store = new KvStateMachine();

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            callback.run();
            store.onCommand(header, buffer, offset, length, reply);
        }

        @Override
        public void onStop()
        {
            stopper = Thread.currentThread();
            store.onStop();
        }
    }

    /** As a program does it that knows nothing of nodes: until it is closed, or the thread is told to end. */
    private void invoke(final UkehiNode node)
    {
        invoker = Thread.currentThread();
        while (MemberState.STOPPED != node.state() && !Thread.currentThread().isInterrupted())
        {
            if (0 == node.invoke())
            {
                LockSupport.parkNanos(10_000);
            }
        }
    }

    @RepeatedTest(5)
    @Tag("long")
    void shouldEndOnTheThreadThatInvokesItWhenAnotherClosesIt() throws Exception
    {
        try (TestCluster cluster = cluster(Durability.BATCH).start())
        {
            final UkehiNode node = cluster.node(1);
            final Future<?> invoking = pool.submit(() -> invoke(node));
            cluster.awaitLeader();
            final List<CompletableFuture<CommandResult>> commands = new ArrayList<>();
            final UnsafeBuffer command = TestCluster.putCommand("a", "1");
            for (int i = 0; i < 1_000; i++)
            {
                commands.add(node.submit(command, 0, command.capacity()));
            }
            node.close();
            invoking.get(20, TimeUnit.SECONDS);
            assertEquals(MemberState.STOPPED, node.state());
            assertNull(node.failure());
            assertSame(invoker, stopper);
            commands.forEach(future -> assertTrue(future.isDone()));
            assertEquals(List.of(), cluster.errors());
            assertEquals(0, node.invoke());
        }
    }

    @Test
    void shouldBeClosedByAnotherThreadWhenTheOneThatInvokedItHasEnded() throws Exception
    {
        try (TestCluster cluster = cluster(Durability.BATCH).start())
        {
            final UkehiNode node = cluster.node(1);
            final Thread thread = new Thread(() -> invoke(node));
            thread.start();
            cluster.awaitLeader();
            thread.interrupt();
            thread.join();
            assertNull(stopper);
            node.close();
            assertSame(Thread.currentThread(), stopper);
            assertNull(node.failure());
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Test
    void shouldRefuseASecondThreadAndACallback() throws Exception
    {
        try (TestCluster cluster = cluster(Durability.BATCH).start())
        {
            final UkehiNode node = cluster.node(1);
            final CompletableFuture<String> fromCallback = new CompletableFuture<>();
            final CompletableFuture<String> fromHere = new CompletableFuture<>();
            callback = () ->
            {
                fromCallback.complete(assertThrows(IllegalStateException.class, node::invoke).getMessage());
                fromHere.join();
            };
            pool.submit(() -> invoke(node));
            cluster.awaitLeader();
            final UnsafeBuffer command = TestCluster.putCommand("a", "1");
            final CompletableFuture<CommandResult> result = node.submit(command, 0, command.capacity());
            final String refusal = fromCallback.get(20, TimeUnit.SECONDS);
            assertTrue(refusal.startsWith("a callback"), refusal);
            fromHere.complete(assertThrows(IllegalStateException.class, node::invoke).getMessage());
            assertTrue(fromHere.join().contains(invoker.getName()), fromHere::join);
            assertTrue(result.get(20, TimeUnit.SECONDS).isCommitted());
            assertNull(node.failure());
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldLoseNothingWhenThePoolThatInvokesItShutsDown(final Durability durability) throws Exception
    {
        try (TestCluster cluster = cluster(durability).start())
        {
            final UkehiNode node = cluster.node(1);
            final List<CompletableFuture<CommandResult>> commands = new ArrayList<>();
            for (int round = 0; round < 20; round++)
            {
                final ExecutorService rounds = Executors.newSingleThreadExecutor();
                rounds.submit(() -> invoke(node));
                cluster.awaitLeader();
                for (int i = 0; i < 50; i++)
                {
                    final UnsafeBuffer command = TestCluster.putCommand("key-" + commands.size(), "1");
                    commands.add(node.submit(command, 0, command.capacity()));
                }
                rounds.shutdownNow();
                assertTrue(rounds.awaitTermination(20, TimeUnit.SECONDS), "it finds the interrupt");
            }
            pool.submit(() -> invoke(node));
            for (final CompletableFuture<CommandResult> command : commands)
            {
                assertTrue(command.get(20, TimeUnit.SECONDS).isCommitted());
            }
            assertNull(node.failure());
            assertEquals(List.of(), cluster.errors());
            node.close();
            final UkehiNode again = cluster.start(1);
            pool.submit(() -> invoke(again));
            cluster.awaitLeader();
            assertEquals("1", TestCluster.get(again, "key-" + (commands.size() - 1)));
        }
    }
}
