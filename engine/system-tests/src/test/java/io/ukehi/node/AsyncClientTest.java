package io.ukehi.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.CommandRejectedException;
import io.ukehi.client.CommandReply;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.QueryAnswer;
import io.ukehi.client.QueryRejectedException;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.example.Sample;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.QueryOutcome;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client with futures and default settings, against real members. */
@Timeout(60)
class AsyncClientTest
{
    private static final byte[] FIRST = {0};

    @TempDir
    private Path directory;
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    /** Commands wait for this in the state machine, so that a test can attach callbacks before they end. */
    private final Semaphore gate = new Semaphore(Integer.MAX_VALUE);
    private volatile long commandNs;
    private TestCluster cluster;
    private AsyncClient client;

    /** Counts the commands with each first byte, and answers with the count. It answers no empty query. */
    private final class Counts implements StateMachine
    {
        private final int[] counts = new int[256];

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            gate.acquireUninterruptibly();
            LockSupport.parkNanos(commandNs);
            counts[in.getByte(offset)]++;
            onQuery(0, in, offset, length, reply);
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            if (length > 0)
            {
                reply.buffer(Integer.BYTES).putInt(0, counts[in.getByte(offset)], ByteOrder.BIG_ENDIAN);
                reply.length(Integer.BYTES);
            }
            return length > 0;
        }
    }

    private ClientContext start(final int size) throws IOException
    {
        cluster = new TestCluster(directory, size).settings(context -> context.stateMachine(new Counts())).start();
        cluster.awaitLeader();
        return new ClientContext().endpoints(cluster.endpoints()).errorHandler(errors::add);
    }

    @AfterEach
    void close()
    {
        gate.drainPermits();
        gate.release(Integer.MAX_VALUE);
        CloseHelper.closeAll(client, cluster);
    }

    private static int count(final byte[] reply)
    {
        return ByteBuffer.wrap(reply).getInt();
    }

    private static Throwable failure(final Future<?> future)
    {
        return assertThrows(ExecutionException.class, () -> future.get(20, SECONDS)).getCause();
    }

    @Tag("long")
    @Test
    void shouldApplyEachCommandOfEightThreadsOnceAndInOrderWhileTheLeaderStops() throws Exception
    {
        client = AsyncClient.connect(start(3).maxOutstanding(500));
        final AtomicBoolean isOver = new AtomicBoolean();
        final Semaphore rounds = new Semaphore(0);
        final List<Future<Integer>> threads = new ArrayList<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(8))
        {
            for (byte id = 0; id < 8; id++)
            {
                final byte[] command = {id};
                threads.add(pool.submit(() -> submitRounds(command, rounds, isOver)));
            }
            final boolean hasBegun = rounds.tryAcquire(40, 20, SECONDS);
            cluster.awaitLeader().close();
            rounds.drainPermits();
            final boolean hasGoneOn = rounds.tryAcquire(40, 20, SECONDS);
            isOver.set(true);
            for (byte id = 0; id < 8; id++)
            {
                assertEquals(threads.get(id).get(),
                    count(client.query(ReadConsistency.FOLLOWER, new byte[]{id}).get().reply()));
            }
            assertTrue(hasBegun && hasGoneOn);
        }
        assertEquals(List.of(), errors);
    }

    /** In each round: 100 commands, and a query that must see them. Returns the number of commands. */
    private int submitRounds(final byte[] command, final Semaphore rounds, final AtomicBoolean isOver)
    {
        int total = 0;
        while (!isOver.get())
        {
            final List<CompletableFuture<CommandReply>> replies = new ArrayList<>();
            for (int i = 0; i < 100; i++)
            {
                replies.add(client.submit(command));
            }
            final CompletableFuture<QueryAnswer> answer = client.query(ReadConsistency.LINEARIZABLE, command);
            for (final CompletableFuture<CommandReply> reply : replies)
            {
                assertEquals(++total, count(reply.join().reply()));
            }
            assertEquals(total, count(answer.join().reply()));
            rounds.release();
        }
        return total;
    }

    @Tag("long")
    @Test
    void shouldGoOnWhenCallbacksThrowOrBlock() throws Exception
    {
        client = AsyncClient.connect(start(1).maxOutstanding(2));
        gate.drainPermits();
        final Future<?> throwing = client.submit(FIRST).thenRun(() ->
        {
            Thread.currentThread().interrupt();
            throw new IllegalStateException();
        });
        // Beyond the limit of two, and it waits for a future that only its own thread could complete.
        final Future<CommandReply> blocking = client.submit(FIRST).thenApply(ignored ->
        {
            client.submit(FIRST);
            client.submit(FIRST);
            return client.submit(FIRST).join();
        });
        gate.release(5);
        assertInstanceOf(IllegalStateException.class, failure(throwing));
        // A thread in get() may run callbacks itself.
        Await.await(blocking::isDone);
        assertEquals(5, count(blocking.get().reply()));
        Await.await(() -> !errors.isEmpty());
        assertTrue(Arrays.toString(errors.getFirst().getStackTrace()).contains("shouldGoOnWhenCallbacks"));
    }

    @Tag("long")
    @Test
    void shouldEndAnotherCallWhenManyCallbacksWaitForCallsAfterIt() throws Exception
    {
        client = AsyncClient.connect(start(1));
        gate.drainPermits();
        final List<Future<CommandReply>> waiting = new ArrayList<>();
        for (int i = 0; i < 200; i++)
        {
            waiting.add(client.submit(FIRST).thenApply(ignored -> client.submit(FIRST).join()));
        }
        final Future<CommandReply> other = client.submit(FIRST);
        gate.release(401);

        assertEquals(201, count(other.get(20, SECONDS).reply()));
        Await.await(() -> waiting.stream().allMatch(Future::isDone));
    }

    @Tag("long")
    @Test
    void shouldLetCommandsWaitBeyondTheTimeoutWhileTheClusterCommitsOthers() throws Exception
    {
        cluster = new TestCluster(directory, 1)
            .settings(context -> context.stateMachine(new Counts()).sessionCommandLimit(2)).start();
        cluster.awaitLeader();
        client = AsyncClient.connect(new ClientContext().messageTimeoutNs(SECONDS.toNanos(2))
            .endpoints(cluster.endpoints()));
        commandNs = 10_000_000;
        final List<CompletableFuture<CommandReply>> replies = new ArrayList<>();
        for (int i = 0; i < 260; i++)
        {
            replies.add(client.submit(FIRST));
        }
        assertEquals(260, count(replies.getLast().get().reply()));
    }

    @Tag("long")
    @Test
    void shouldCloseWhileManyCallbacksWaitForTheClosingThread() throws Exception
    {
        client = AsyncClient.connect(start(1).errorHandler(LangUtil::rethrowUnchecked));
        final Semaphore closed = new Semaphore(0);
        final List<CompletableFuture<CommandReply>> replies = new ArrayList<>();
        gate.drainPermits();
        for (int i = 0; i < 100; i++)
        {
            replies.add(client.submit(FIRST));
            replies.getLast().thenRun(closed::acquireUninterruptibly);
        }
        gate.release(100);
        client.close();
        assertTrue(replies.stream().allMatch(reply -> reply.isDone() && !reply.isCompletedExceptionally()));
        closed.release(100);
    }

    @Test
    void shouldRefuseWhatCanNeverSucceed() throws Exception
    {
        client = AsyncClient.connect(start(1));
        client.submit(FIRST);
        final Future<CommandReply> tooLong = client.submit(new byte[2 * 1024 * 1024]);
        assertEquals(1, count(client.query(ReadConsistency.LINEARIZABLE, FIRST).get().reply()));
        assertInstanceOf(CommandRejectedException.class, failure(tooLong));
        assertEquals(QueryOutcome.UNSUPPORTED, assertInstanceOf(
            QueryRejectedException.class, failure(client.query(ReadConsistency.ANY_AGE, new byte[0]))).outcome());
    }

    @Tag("long")
    @Test
    void shouldEndEveryFutureWhenTheSessionIsLost() throws Exception
    {
        client = AsyncClient.connect(start(1).messageTimeout(Duration.ofSeconds(1)));
        gate.drainPermits();
        final Future<?> sent = client.submit(FIRST);
        final Future<?> query = client.query(ReadConsistency.LINEARIZABLE, FIRST);
        assertInstanceOf(OutcomeUnknownException.class, failure(sent));
        assertInstanceOf(ClientTimeoutException.class, failure(query));
        assertInstanceOf(ClientTimeoutException.class, failure(client.submit(FIRST)));
    }

    @Tag("long")
    @Test
    void shouldHoldCallersBackAndEndEveryFutureAtClose() throws Exception
    {
        client = AsyncClient.connect(start(1).maxOutstanding(2));
        gate.drainPermits();
        final Future<?> sent = client.submit(FIRST);
        final Future<?> query = client.query(ReadConsistency.LINEARIZABLE, FIRST);
        final CompletableFuture<Future<?>> third = new CompletableFuture<>();
        final Thread caller = new Thread(() -> third.complete(client.submit(FIRST)));
        caller.start();
        Await.await(() -> Thread.State.TIMED_WAITING == caller.getState());
        assertFalse(third.isDone());

        client.close();
        assertTrue(sent.isDone() && query.isDone());
        assertInstanceOf(OutcomeUnknownException.class, failure(sent));
        assertEquals(UkehiClientException.class, failure(query).getClass());
        assertEquals(UkehiClientException.class, failure(third.get()).getClass());
    }

    @Test
    void shouldCompleteWhatIsInFlightAtCloseAndLeaveNoThread() throws Exception
    {
        final ClientContext context = start(1);
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        client = AsyncClient.connect(context);
        gate.drainPermits();
        final CountDownLatch closed = new CountDownLatch(1);
        client.submit(FIRST).thenRun(client::close).thenRun(closed::countDown);
        final Future<CommandReply> last = client.submit(FIRST);
        gate.release(2);
        closed.await();
        client.close();
        assertEquals(2, count(last.resultNow().reply()));
        assertEquals(List.of(), errors);
        awaitNoClientThread(before);
    }

    private static void awaitNoClientThread(final Set<Thread> before)
    {
        Await.await(() -> Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> !before.contains(thread) && thread.getName().matches("(ukehi|aeron)-client.*")));
    }

    @Test
    void shouldLeaveNoThreadWhenAnErrorEndsConnect() throws Exception
    {
        final ClientContext context = start(1).idleStrategy(new IdleStrategy()
        {
            @Override
            public void idle(final int workCount)
            {
                idle();
            }

            @Override
            public void idle()
            {
                throw new StackOverflowError();
            }

            @Override
            public void reset()
            {
            }
        });
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        assertThrows(StackOverflowError.class, () -> UkehiClient.connect(context));
        awaitNoClientThread(before);
    }

    @Tag("long")
    @Test
    void shouldRunTheFirstProgramOfThePage(@TempDir final Path classes) throws Exception
    {
        final ClientContext context = start(1);
        Sample.of("client.md", "class Send", classes).at(context.endpoints(), context.clusterId())
            .call("Send", "main", (Object)new String[0]);
        try (UkehiClient reader = UkehiClient.connect(context))
        {
            assertEquals(1, count(reader.read(ReadConsistency.stale(Duration.ZERO), "hello".getBytes())));
            assertEquals(MemberState.LEADER, reader.status(1, Duration.ofSeconds(10)).state());
        }
    }
}
