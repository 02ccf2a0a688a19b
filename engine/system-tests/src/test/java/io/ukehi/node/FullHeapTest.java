package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Child;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.node.SideTask;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that fill their heaps. Each runs in a JVM of its own, and ends with 0 if its assertions hold. */
@Tag("long")
@Timeout(120)
class FullHeapTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    static final class Heap
    {
        /** Longer than the dispatcher of the JDK's HTTP server sleeps. */
        private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(2);
        private static final long LIMIT_NS = TIMEOUT.toNanos();
        private static Object[] rows;
        private static volatile boolean isFull;
        private static volatile boolean hasGrown;

        static void fill()
        {
            for (int length = 64 * 1024; length > 0; length /= 16)
            {
                fill(length);
            }
        }

        private static void fill(final int length)
        {
            try
            {
                while (true)
                {
                    rows = new Object[]{rows, new byte[length]};
                }
            }
            catch (final OutOfMemoryError ignore)
            {
                // Shorter rows fill the rest.
            }
        }

        /** Returns whether the condition came true while the heap was full. */
        static boolean holdUntil(final BooleanSupplier condition)
        {
            // A first call may allocate.
            boolean isMet = condition.getAsBoolean();
            System.nanoTime();
            fill();
            isFull = true;
            final long beganNs = System.nanoTime();
            while (System.nanoTime() - beganNs < (isMet ? HOLD_NS : LIMIT_NS))
            {
                fill(1000);
                isMet = condition.getAsBoolean();
            }
            empty();
            return isMet;
        }

        /** Lets the state machine fill the heap. Returns whether the condition came true while that was full. */
        static boolean leaveFullUntil(final BooleanSupplier condition)
        {
            // A first call may allocate.
            boolean isMet = condition.getAsBoolean();
            LockSupport.parkNanos(1);
            long grownNs = System.nanoTime();
            isFull = true;
            while (!isMet && System.nanoTime() - grownNs < LIMIT_NS)
            {
                grownNs = hasGrown ? grownNs : System.nanoTime();
                LockSupport.parkNanos(10_000_000);
                isMet = condition.getAsBoolean();
            }
            empty();
            return isMet;
        }

        /** Without a collection, G1 may still refuse the next allocation. */
        private static void empty()
        {
            rows = null;
            System.gc();
        }

        static void exitAfter(final Executable program)
        {
            try
            {
                program.execute();
                System.exit(0);
            }
            catch (final Throwable thrown)
            {
                rows = null;
                thrown.printStackTrace();
                System.exit(1);
            }
        }
    }

    static final class Member implements StateMachine, NodeListener
    {
        /** It has room for all events, because a listener that lacks memory loses its event. */
        private final List<Object> heard = Collections.synchronizedList(new ArrayList<>(100));
        private final AtomicInteger stopCount = new AtomicInteger();
        private final int httpPort = FreePorts.pick(1)[0];
        private final String members = NodeContext.membersOnFreePorts(1);
        private final Path directory;
        private final String setUp;
        private volatile boolean isBusy;
        private volatile boolean hasHeardFailure;
        private volatile Object state;

        Member(final Path directory, final String setUp) throws IOException
        {
            this.directory = directory;
            this.setUp = setUp;
        }

        public static void main(final String[] args)
        {
            Heap.exitAfter(() -> new Member(Path.of(args[0]), args[1]).run());
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            isBusy = 1 == length;
            while (isBusy && !Heap.isFull)
            {
                LockSupport.parkNanos(1_000_000);
            }
            if (isBusy && setUp.endsWith("state"))
            {
                fillForGood();
            }
            state = isBusy ? new byte[16 * 1024 * 1024] : null;
        }

        /** If another thread meets the full heap first and releases a reserve, the growing state fills it. */
        private void fillForGood()
        {
            final long growthNs = "growing state".equals(setUp) ? 2 * Heap.HOLD_NS : 0;
            Heap.fill();
            for (final long beganNs = System.nanoTime(); System.nanoTime() - beganNs < growthNs; )
            {
                LockSupport.parkNanos(10_000_000);
                Heap.fill(1000);
            }
            Heap.hasGrown = true;
        }

        @Override
        public void onStop()
        {
            stopCount.incrementAndGet();
        }

        @Override
        public void onRoleChange(final RoleChange change)
        {
            heard.add(change.role());
        }

        @Override
        public void onFailure(final Throwable failure)
        {
            heard.add(failure);
            hasHeardFailure = true;
        }

        private NodeContext context(final int groupId)
        {
            final NodeContext context = new NodeContext().memberId(1).members(members).segmentLength(2 << 20)
                .groups("groups".equals(setUp) ? 2 : 1).httpEndpoint("localhost:" + httpPort)
                .dataDirectoryName(directory.resolve("data").toString())
                .aeronDirectoryName(directory.resolve("driver").toString())
                .useAgentInvoker("invoked".equals(setUp))
                .driverMode("embedded".equals(setUp) ? DriverMode.EMBEDDED : DriverMode.INVOKER);
            if ("embedded".equals(setUp))
            {
                context.archiveDirectoryName(directory.resolve("archive").toString());
            }
            return 0 == groupId ? context.stateMachine(this).listener(this) :
                context.stateMachine((header, buffer, offset, length, reply) -> {});
        }

        private void run() throws Exception
        {
            try (UkehiGroups groups = UkehiGroups.launch(this::context))
            {
                final UkehiNode node = groups.group(0);
                if ("invoked".equals(setUp))
                {
                    Thread.ofPlatform().daemon().start(() -> invoke(node));
                }
                node.awaitLeader(TIMEOUT);
                node.client().submit(new byte[0]).get();
                assertEquals(200, liveness());
                final CompletableFuture<CommandResult> first = node.submit(new byte[1]);
                await(() -> isBusy);
                final List<CompletableFuture<?>> later = List.of(
                    node.submit(new byte[0]), node.query(new byte[0]), node.members(),
                    node.client().submit(new byte[0]));
                assertTrue(setUp.endsWith("state") ?
                    Heap.leaveFullUntil(() -> hasHeardFailure & first.isDone() & later.get(0).isDone()) :
                    Heap.holdUntil(() -> !node.isLeader() & node.isStopped()), "stopped with a full heap");

                await(() -> heard.getLast() instanceof Throwable);
                assertSame(node.failure(), heard.getLast());
                assertEquals(MemberState.STOPPED, heard.get(heard.size() - 2));
                assertEquals(CommandOutcome.UNKNOWN, first.getNow(null).outcome());
                await(90, () -> later.stream().allMatch(CompletableFuture::isDone));
                assertEquals(1, stopCount.get());
                assertTrue(node.isStopped());
                assertFalse(node.health().isLive());
                assertNotNull(groups.failure());
                assertEquals(503, liveness());
            }
            // The ports and the directory are free again. This member may replay the log, and must not fill the heap.
            UkehiGroups.launch(new Member(directory, setUp.endsWith("state") ? "plain" : setUp)::context).close();
        }

        private static void invoke(final UkehiNode node)
        {
            while (!node.isStopped())
            {
                node.invoke();
                LockSupport.parkNanos(100_000);
            }
        }

        private int liveness() throws IOException
        {
            final HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://localhost:" + httpPort + "/health/live").toURL().openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout((int)TIMEOUT.toMillis());
            connection.setRequestProperty("Connection", "close");
            return connection.getResponseCode();
        }
    }

    static final class Client
    {
        public static void main(final String[] args)
        {
            Heap.exitAfter(() -> run(args[0]));
        }

        private static void run(final String endpoints) throws Exception
        {
            final List<Throwable> errors = new CopyOnWriteArrayList<>();
            try (AsyncClient client =
                AsyncClient.connect(new ClientContext().endpoints(endpoints).errorHandler(errors::add)))
            {
                client.submit(new byte[0]).get();
                final List<CompletableFuture<?>> calls = new ArrayList<>();
                for (int i = 0; i < 100; i++)
                {
                    calls.add(client.submit(new byte[1]));
                    calls.add(client.query(ReadConsistency.LINEARIZABLE, new byte[0]));
                }
                assertTrue(Heap.holdUntil(client::isClosed), "closed with a full heap");

                await(() -> calls.stream().allMatch(CompletableFuture::isDone));
                final Throwable last = assertThrows(ExecutionException.class, calls.get(198)::get).getCause();
                assertInstanceOf(OutcomeUnknownException.class, last);
                assertInstanceOf(OutOfMemoryError.class, last.getCause());
                await(() -> errors.contains(last.getCause()));
                assertSame(last.getCause(),
                    assertThrows(ExecutionException.class, client.submit(new byte[0])::get).getCause().getCause());
            }
        }
    }

    /** A client that its program polls. The threads behind it must survive, or be replaced. */
    static final class PolledClient
    {
        public static void main(final String[] args)
        {
            Heap.exitAfter(() -> run(args[0], args[1]));
        }

        private static void run(final String endpoints, final String driverName)
        {
            final ClientContext context = new ClientContext().endpoints(endpoints);
            try (UkehiClient client =
                UkehiClient.connect(driverName.isEmpty() ? context : context.aeronDirectoryName(driverName)))
            {
                client.request(new byte[0]);
                final List<Thread> watchers = watchers();
                assertEquals(driverName.isEmpty() ? 0 : 1, watchers.size());
                Heap.holdUntil(() -> true);
                client.request(new byte[0]);
                assertEquals(watchers, watchers());
            }
        }

        private static List<Thread> watchers()
        {
            return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> "ukehi-client-ipc".equals(thread.getName())).toList();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGoOnWithAPolledClientWhenTheHeapHasRoomAgain(final boolean isByIpc) throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final String driverName = cluster.awaitLeader().context().aeronDirectoryName();
            Child.run(0, jvm("G1").program(
                PolledClient.class, isByIpc ? "1=ipc" : cluster.endpoints(), isByIpc ? driverName : ""));
        }
    }

    @ParameterizedTest
    @CsvSource({"plain, G1", "plain, Parallel", "embedded, G1", "invoked, G1", "groups, G1"})
    void shouldStopAndTellEverybodyWhenTheHeapIsFull(final String setUp, final String collector) throws Exception
    {
        Child.run(0, jvm(collector).program(Member.class, directory, setUp));
    }

    @ParameterizedTest
    @CsvSource({"state, G1", "growing state, G1"})
    void shouldTellEverybodyWhenTheStateHasFilledTheHeapForGood(final String setUp, final String collector)
        throws Exception
    {
        Child.run(0, jvm(collector).program(Member.class, directory, setUp));
    }

    @Test
    void shouldCloseAClientAndEndItsCallsWhenTheHeapIsFull() throws Exception
    {
        // The replies come one by one, so that some come while the heap is full.
        final StateMachine slow = (header, buffer, offset, length, reply) ->
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100L * length));
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(context -> context.stateMachine(slow).applyLimit(1)).start().awaitLeader();
            Child.run(0, jvm("G1").program(Client.class, cluster.endpoints()));
        }
    }

    /** A part of a launch that fills the heap for good, while the launcher waits for it without an allocation. */
    static final class Launch
    {
        public static void main(final String[] args)
        {
            Heap.exitAfter(() ->
            {
                final CompletableFuture<Void> future = SideTask.run("launch", Throwable::printStackTrace, Launch::fail);
                assertTrue(Heap.leaveFullUntil(future::isCompletedExceptionally));
            });
        }

        private static void fail()
        {
            final OutOfMemoryError error = new OutOfMemoryError();
            do
            {
                LockSupport.parkNanos(10_000_000);
            }
            while (!Heap.isFull);
            Heap.fill();
            Heap.hasGrown = true;
            throw error;
        }
    }

    @Test
    void shouldEndAPartOfALaunchWhenItHasFilledTheHeapForGood() throws Exception
    {
        Child.run(0, jvm("G1").program(Launch.class));
    }

    private static Jvm jvm(final String collector)
    {
        // After many vain collections, G1's overhead limit may refuse the test an allocation in an emptied heap.
        return Jvm.brief(
            "-Xmx160m", "-XX:MaxDirectMemorySize=512m", "-XX:+Use" + collector + "GC",
            "-XX:" + ("G1".equals(collector) ? "-" : "+") + "UseGCOverheadLimit");
    }
}
