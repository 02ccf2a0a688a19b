package io.ukehi.node;

import io.aeron.Aeron;
import io.aeron.exceptions.RegistrationException;
import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A program with one member in it, which does something to that member once, from one of its callbacks or from
 * elsewhere: in this process, or as a process of its own, which exits with {@link #EXIT_CODE} if it does that itself.
 */
final class Embedder implements StateMachine, AutoCloseable
{
    static final int EXIT_CODE = 7;
    private static final int BLOCK_MS = 300;
    private static final long REFUSAL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    /** Where something is done. */
    enum Place
    {
        ON_START, ON_COMMAND, ON_QUERY, ON_SESSION_OPENED, ON_SESSION_CLOSED, ON_ROLE_CHANGE, ON_TAKE_SNAPSHOT,
        SNAPSHOT_TASK, ON_LOAD_SNAPSHOT, SNAPSHOT_LOADER, STATE_DIGEST, ON_STOP,
        COMMAND_LISTENER, COMMAND_FUTURE, QUERY_FUTURE, ADMIN_FUTURE, ERROR_HANDLER, ERROR_HANDLER_OF_DRIVER,
        ELSEWHERE;

        boolean isInStateMachine()
        {
            return ordinal() <= ON_STOP.ordinal();
        }

        /** Perhaps before the program has the node: the thread that launches one that is invoked calls these. */
        boolean isInLaunch()
        {
            return ON_START == this || ON_LOAD_SNAPSHOT == this;
        }
    }

    /** What is done. */
    enum Act
    {
        INTERRUPT, CLOSE, THROW, BLOCK, EXIT
    }

    /** What is thrown on purpose. */
    static final class Thrown extends RuntimeException
    {
        private static final long serialVersionUID = 1;
    }

    private final Place place;
    private final Act act;
    private final boolean isInvoked;
    private final Path directory;
    private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    private final CountDownLatch launched = new CountDownLatch(1);
    private final CountDownLatch acted = new CountDownLatch(1);
    private volatile CountDownLatch attached = new CountDownLatch(0);
    private volatile boolean isArmed;
    private volatile boolean isErrorWanted;
    private volatile boolean isInterruptSeen;
    private volatile Throwable refusal;
    private volatile UkehiNode node;
    private Thread application;
    private String clientEndpoint;
    private long count;

    Embedder(final Place place, final Act act, final boolean isInvoked, final Path directory)
    {
        this.place = place;
        this.act = act;
        this.isInvoked = isInvoked;
        this.directory = directory;
    }

    /** Launches the member, with a state that comes out of a snapshot where that matters. */
    Embedder launch() throws Exception
    {
        if (Place.ON_LOAD_SNAPSHOT == place || Place.SNAPSHOT_LOADER == place)
        {
            open();
            live();
            node.close();
            count = 0;
        }
        isArmed = true;
        open();
        launched.countDown();
        return this;
    }

    private void open() throws Exception
    {
        final int[] ports = FreePorts.pick(2);
        clientEndpoint = "1=localhost:" + ports[1];
        node = UkehiNode.launch(new NodeContext()
            .memberId(1)
            .members("1=localhost:" + ports[0] + ":" + ports[1])
            .dataDirectoryName(directory.resolve("data").toString())
            .aeronDirectoryName(aeronDirectory(directory).toString())
            .segmentLength(2 * 1024 * 1024)
            .driverMode(isInvoked ? DriverMode.INVOKER : DriverMode.EMBEDDED)
            .useAgentInvoker(isInvoked)
            .stateMachine(this)
            .commandListener(this::onEnded)
            .errorHandler(this::onError));
        if (isInvoked)
        {
            final UkehiNode invoked = node;
            application = new Thread(() -> invoke(invoked), "application");
            application.setDaemon(true);
            application.start();
        }
    }

    static Path aeronDirectory(final Path directory)
    {
        return directory.resolve("aeron");
    }

    private void invoke(final UkehiNode invoked)
    {
        while (MemberState.STOPPED != invoked.state())
        {
            invoked.invoke();
            isInterruptSeen |= Thread.interrupted();
            LockSupport.parkNanos(20_000);
        }
    }

    UkehiNode node()
    {
        return node;
    }

    /** Whether a thread of the application finds the interrupt that was meant for it. */
    boolean isInterruptSeen()
    {
        return isInterruptSeen;
    }

    /** What a callback was told that wanted to close the member. */
    Throwable refusal()
    {
        return refusal;
    }

    /** What was reported and not done on purpose. */
    List<Throwable> errors()
    {
        return errors.stream()
            .filter(error -> !(error instanceof Thrown || error instanceof SlowCommandException)).toList();
    }

    boolean isActed()
    {
        return 0 == acted.getCount();
    }

    /** Uses what a member offers, so that all callbacks are called; throws if it does not answer. */
    void live() throws Exception
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
        Await.await(() -> MemberState.LEADER == node.state() || null != node.failure());
        isErrorWanted = true;
        node.offer(command, 0, 8);
        // What hangs on a future runs on this thread if the future is done already: so the first command waits.
        attached = new CountDownLatch(1);
        final CompletableFuture<?> first = node.submit(command, 0, 8).thenRun(() -> at(Place.COMMAND_FUTURE));
        final CompletableFuture<?> second =
            node.query(ReadConsistency.LINEARIZABLE, command, 0, 8).thenRun(() -> at(Place.QUERY_FUTURE));
        final CompletableFuture<?> third = node.members().thenRun(() -> at(Place.ADMIN_FUTURE));
        attached.countDown();
        for (final CompletableFuture<?> future : List.of(first, second, third))
        {
            future.handle((result, thrown) -> result).get(20, TimeUnit.SECONDS);
        }
        final long index = node.counter(NodeCounters.Kind.APPLIED_INDEX);
        node.takeSnapshot();
        Await.await(
            () -> node.counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= index || null != node.failure());
        if (null == node.failure())
        {
            visit();
        }
    }

    /** As a client, and as a program that wants something of the media driver that makes no sense. */
    private void visit()
    {
        if (Place.ON_SESSION_OPENED == place || Place.ON_SESSION_CLOSED == place)
        {
            visitAsClient();
        }
        if (Place.ERROR_HANDLER_OF_DRIVER == place)
        {
            try (Aeron aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(node.context().aeronDirectoryName()).errorHandler(error -> {})))
            {
                aeron.addPublication("aeron:udp?endpoint=localhost:1|mtu=3", 1).close();
            }
            catch (final RegistrationException ignore)
            {
                // The driver has reported it, too.
            }
        }
        if (Place.ELSEWHERE == place)
        {
            at(Place.ELSEWHERE);
        }
    }

    private void visitAsClient()
    {
        final ClientContext context = new ClientContext().endpoints(clientEndpoint).embeddedDriver(true);
        if (Act.THROW != act)
        {
            UkehiClient.connect(context).close();
            return;
        }
        try
        {
            UkehiClient.connect(context.connectTimeoutNs(REFUSAL_TIMEOUT_NS)).close();
        }
        catch (final ClientTimeoutException ignore)
        {
            // The member has ended.
        }
    }

    private void at(final Place here)
    {
        if (here != place || !isArmed)
        {
            return;
        }
        isArmed = false;
        acted.countDown();
        switch (act)
        {
            case INTERRUPT -> interrupt();
            case CLOSE -> closeNode();
            case THROW -> throw new Thrown();
            case BLOCK -> block();
            case EXIT -> System.exit(EXIT_CODE);
        }
    }

    private void interrupt()
    {
        if (Place.ELSEWHERE != place)
        {
            Thread.currentThread().interrupt();
            return;
        }
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread == application || thread.getName().startsWith("ukehi-node-1"))
            .forEach(Thread::interrupt);
    }

    private void closeNode()
    {
        try
        {
            launched.await();
            node.close();
        }
        catch (final IllegalStateException | InterruptedException ex)
        {
            refusal = ex;
        }
    }

    private void block()
    {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BLOCK_MS));
    }

    private void onEnded(
        final long correlationId,
        final CommandOutcome outcome,
        final long index,
        final long token,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
        at(Place.COMMAND_LISTENER);
        if (isErrorWanted)
        {
            isErrorWanted = false;
            throw new Thrown();
        }
    }

    private void onError(final Throwable error)
    {
        if (error instanceof Thrown)
        {
            at(Place.ERROR_HANDLER);
        }
        else if (String.valueOf(error.getMessage()).contains("mtu"))
        {
            at(Place.ERROR_HANDLER_OF_DRIVER);
            return;
        }
        errors.add(error);
    }

    @Override
    public void onStart()
    {
        at(Place.ON_START);
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        try
        {
            attached.await();
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        at(Place.ON_COMMAND);
        count++;
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        at(Place.ON_QUERY);
        reply.buffer(Long.BYTES).putLong(0, count);
        reply.length(Long.BYTES);
        return true;
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        at(Place.ON_SESSION_OPENED);
    }

    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs)
    {
        at(Place.ON_SESSION_CLOSED);
    }

    @Override
    public void onRoleChange(final Role role, final long term)
    {
        at(Place.ON_ROLE_CHANGE);
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        at(Place.ON_TAKE_SNAPSHOT);
        final UnsafeBuffer frozen = new UnsafeBuffer(new byte[Long.BYTES]);
        frozen.putLong(0, count);
        return writer ->
        {
            at(Place.SNAPSHOT_TASK);
            return writer.write(frozen, 0, Long.BYTES);
        };
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return true;
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        at(Place.ON_LOAD_SNAPSHOT);
        return (buffer, offset, length) ->
        {
            at(Place.SNAPSHOT_LOADER);
            count = buffer.getLong(offset);
        };
    }

    @Override
    public long stateDigest()
    {
        // The launch asks too, to learn whether the state is empty. The program has no node yet at that time.
        if (count > 0)
        {
            at(Place.STATE_DIGEST);
        }
        return count + 1;
    }

    @Override
    public void onStop()
    {
        at(Place.ON_STOP);
    }

    @Override
    public void close()
    {
        final UkehiNode open = node;
        if (null != open)
        {
            open.close();
        }
    }

    /** Place, whether the member is invoked, directory. */
    public static void main(final String[] args) throws Exception
    {
        final Embedder embedder =
            new Embedder(Place.valueOf(args[0]), Act.EXIT, Boolean.parseBoolean(args[1]), Path.of(args[2]));
        Runtime.getRuntime().addShutdownHook(new Thread(embedder::close));
        embedder.launch().live();
        embedder.close();
        TimeUnit.SECONDS.sleep(10);
        // The place was not reached, or the process goes on although it was told to end.
        Runtime.getRuntime().halt(1);
    }
}
