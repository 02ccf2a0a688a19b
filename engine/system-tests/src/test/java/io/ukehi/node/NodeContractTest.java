package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Breaks each rule that {@code io.ukehi.node} sets for a program. The node names the rule, or takes no harm. */
@Tag("long")
@Timeout(60)
class NodeContractTest
{
    private static final byte[] COMMAND = {7};
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String WAIT_RULE = "only the same thread can complete";

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final Semaphore gate = new Semaphore(0);
    private final String members = NodeContext.membersOnFreePorts(1);
    private volatile UkehiNode node;
    private volatile Runnable onCommand = () -> {};
    private volatile Runnable onOutcome = () -> {};
    private volatile Runnable onError = () -> {};
    private volatile Runnable onStop = () -> {};
    @TempDir
    private Path directory;

    static Stream<Arguments> rulesOfCallbacks()
    {
        return Stream.of(
            inCallback("never waits for a command", WAIT_RULE, node -> node.submit(COMMAND).get()),
            inCallback("never waits for a query", WAIT_RULE, node -> node.query(COMMAND).join()),
            inCallback("never waits for the members", WAIT_RULE, node -> node.members().get(1, TimeUnit.HOURS)),
            inCallback("never waits for a derived future", WAIT_RULE,
                node -> node.submit(COMMAND).thenApply(CommandResult::index).join()),
            inCallback("cannot ask for the health", "ask from another one", UkehiNode::health),
            inCallback("cannot close the node", "close it with another thread", UkehiNode::close),
            row("a callback does not read the metrics", test ->
                assertNull(test.launch().thrownInCallback(() -> test.node.metrics()))),
            row("a callback does not wait for another thread", NodeContractTest::waitForOtherThread),
            row("a callback waits only for a future that ends otherwise", NodeContractTest::waitWithOtherEnd),
            row("a future's callback never waits", NodeContractTest::waitInCallbackOfFuture),
            row("an error handler cannot close the node", NodeContractTest::closeInErrorHandler),
            row("a callback cannot close the groups", NodeContractTest::closeGroupsInCallback),
            row("a state machine submits no command in a replay", NodeContractTest::submitInReplay),
            row("a command listener does not throw", NodeContractTest::throwInCommandListener),
            row("a listener takes no longer than a second", NodeContractTest::blockInListener),
            row("a failed node's onStop returns", NodeContractTest::blockInOnStop));
    }

    static Stream<Arguments> rulesOfCalls()
    {
        return Stream.of(
            row("only a node without a thread is invoked", test ->
                assertNames("runs on its own thread", test.launch().node::invoke)),
            row("a callback does not invoke the node", test -> assertNames("must not invoke it",
                test.launchInvoked().thrownInCallback(() -> test.node.invoke()))),
            row("only one thread invokes the node", test -> assertNames("let one thread do that", test.launchInvoked()
                .thrownInCallback(() -> CompletableFuture.runAsync(test.node::invoke).join()))),
            row("the invoking thread does not wait for a leader", NodeContractTest::awaitLeaderAsInvoker),
            row("only the leader takes commands", NodeContractTest::submitToFollower),
            row("a closed node takes no calls", NodeContractTest::callClosedNode),
            row("a command's bytes are used again at once", NodeContractTest::reuseBytes));
    }

    static Stream<Arguments> rulesOfLaunches()
    {
        return Stream.of(
            row("a context launches only one node", test ->
                assertNames("create a new one for each node", () -> UkehiNode.launch(test.launch().node.context()))),
            row("a directory has only one node", test -> assertNames("in use",
                () -> UkehiNode.launch(test.launch().context().members(NodeContext.membersOnFreePorts(1))))),
            row("only UkehiGroups launches groups", test ->
                assertNames("UkehiGroups launches several", () -> UkehiNode.launch(test.context().groups(2)))),
            row("each group has its own context", test ->
            {
                final NodeContext one = test.context().groups(2);
                assertNames("create a new one for each node", () -> test.launchGroups(id -> one));
            }),
            row("the groups do not differ in their protection", NodeContractTest::protectOneGroup));
    }

    @ParameterizedTest
    @MethodSource({"rulesOfCallbacks", "rulesOfCalls", "rulesOfLaunches"})
    void shouldNameTheRuleOrTakeNoHarmWhenAProgramBreaksIt(final ThrowingConsumer<NodeContractTest> slip)
        throws Throwable
    {
        slip.accept(this);
        if (null != node)
        {
            assertTrue(node.submit(COMMAND).get(10, TimeUnit.SECONDS).isCommitted());
        }
    }

    @AfterEach
    void close()
    {
        gate.release(100);
        CloseHelper.closeAll(open.reversed());
    }

    private static Arguments row(final String rule, final ThrowingConsumer<NodeContractTest> slip)
    {
        return argumentSet(rule, slip);
    }

    private static Arguments inCallback(final String rule, final String words, final ThrowingConsumer<UkehiNode> call)
    {
        return row("a callback " + rule,
            test -> assertNames(words, test.launch().thrownInCallback(() -> call.accept(test.node))));
    }

    private static void assertNames(final String words, final Executable call)
    {
        assertNames(words, assertThrows(Exception.class, call));
    }

    private static void assertNames(final String words, final Throwable thrown)
    {
        assertTrue(String.valueOf(thrown).contains(words), () -> "no \"" + words + "\" in " + thrown);
    }

    private void awaitReport(final String words)
    {
        await(() -> errors.stream().anyMatch(error -> error.toString().contains(words)));
    }

    private static Throwable thrownBy(final Executable call)
    {
        try
        {
            call.execute();
            return null;
        }
        catch (final Throwable thrown)
        {
            return thrown;
        }
    }

    private NodeContext context()
    {
        return new NodeContext().memberId(1).members(members).segmentLength(2 << 20)
            .dataDirectoryName(directory.resolve("data").toString())
            .commandListener((correlationId, outcome, index, token, reply, offset, length) -> onOutcome.run())
            .stateMachine(new Echo())
            .errorHandler(error ->
            {
                errors.add(error);
                onError.run();
            });
    }

    private final class Echo implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            onCommand.run();
            reply.put(buffer, offset, length);
        }

        @Override
        public void onStop()
        {
            onStop.run();
        }
    }

    private NodeContractTest launch() throws Exception
    {
        return launch(context());
    }

    private NodeContractTest launch(final NodeContext context) throws Exception
    {
        node = UkehiNode.launch(context);
        open.add(node);
        node.awaitLeader(TIMEOUT);
        return this;
    }

    private NodeContractTest launchInvoked() throws Exception
    {
        node = UkehiNode.launch(context().useAgentInvoker(true));
        open.add(node);
        final UkehiNode invoked = node;
        Thread.ofPlatform().daemon().start(() -> await(60, () -> 0 == invoked.invoke() && invoked.isStopped()));
        node.awaitLeader(TIMEOUT);
        return this;
    }

    private UkehiGroups launchGroups(final IntFunction<NodeContext> contexts) throws Exception
    {
        final UkehiGroups groups = UkehiGroups.launch(contexts);
        open.add(groups);
        node = groups.group(0);
        node.awaitLeader(TIMEOUT);
        return groups;
    }

    private void offer()
    {
        assertTrue(node.offer(new UnsafeBuffer(COMMAND), 0, COMMAND.length) > 0);
    }

    /** Makes the call in the command listener. Returns null if it throws nothing. */
    private Throwable thrownInCallback(final Executable call) throws Exception
    {
        final CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        onOutcome = () -> thrown.complete(thrownBy(call));
        offer();
        return thrown.get(10, TimeUnit.SECONDS);
    }

    private void submitInReplay() throws Exception
    {
        launch();
        onCommand = () ->
        {
            onCommand = () -> {};
            node.submit(COMMAND);
        };
        node.submit(COMMAND).get();
        node.close();
        assertEquals(List.of(), errors);

        onCommand = () ->
        {
            onCommand = () -> {};
            gate.acquireUninterruptibly();
            node.submit(COMMAND);
        };
        node = UkehiNode.launch(context());
        open.add(node);
        gate.release();
        await(() -> errors.toString().contains("submits a command while the node replays"));
    }

    private void waitForOtherThread() throws Exception
    {
        final CompletableFuture<CommandResult> done = launch().node.submit(COMMAND);
        done.get();
        assertNull(thrownInCallback(() -> done.thenApplyAsync(
            CommandResult::index, CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)).join()));
    }

    private void waitWithOtherEnd() throws Exception
    {
        final TimeUnit ms = TimeUnit.MILLISECONDS;
        assertNull(launch().thrownInCallback(() ->
        {
            assertNull(node.submit(COMMAND).completeOnTimeout(null, 20, ms).join());
            assertNull(node.query(COMMAND).orTimeout(20, ms).exceptionally(timeout -> null).get());
            assertNull(node.submit(COMMAND).applyToEither(
                new CompletableFuture<CommandResult>().completeOnTimeout(null, 20, ms), result -> result).join());
        }));
    }

    private void waitInCallbackOfFuture() throws Exception
    {
        assertNull(launch().thrownInCallback(() -> node.submit(COMMAND).thenRun(() -> node.query(COMMAND).join())));
        awaitReport(WAIT_RULE);
    }

    private void closeInErrorHandler() throws Exception
    {
        final CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        launch();
        onError = () -> thrown.complete(thrownBy(node::close));
        throwInListenerOfOffer();
        assertNames("close it with another thread", thrown.get(10, TimeUnit.SECONDS));
    }

    private void closeGroupsInCallback() throws Exception
    {
        final UkehiGroups groups = launchGroups(id -> context().groups(2));
        assertNames("close it with another thread", thrownInCallback(groups::close));
        assertFalse(groups.group(1).isStopped());
    }

    private void throwInListenerOfOffer()
    {
        onOutcome = () ->
        {
            throw new StackOverflowError("of the listener");
        };
        offer();
    }

    private void throwInCommandListener() throws Exception
    {
        launch().throwInListenerOfOffer();
        awaitReport("of the listener");
    }

    /** No event follows the one at which the listener blocks. */
    private void blockInListener() throws Exception
    {
        launch(context().listener(new NodeListener()
        {
            @Override
            public void onRoleChange(final RoleChange change)
            {
                gate.acquireUninterruptibly();
            }
        }));
        awaitReport("takes more than a second for an event (at ");
    }

    private void blockInOnStop() throws Exception
    {
        launch();
        onStop = gate::acquireUninterruptibly;
        onCommand = () ->
        {
            throw new IllegalStateException("a bug");
        };
        offer();
        await(gate::hasQueuedThreads);
        assertFalse(node.isLeader());
        assertFalse(node.health().isLive());
        node = null;
    }

    private void awaitLeaderAsInvoker()
    {
        try (UkehiNode alone =
            UkehiNode.launch(context().members(NodeContext.membersOnFreePorts(3)).useAgentInvoker(true)))
        {
            alone.invoke();
            assertNames("the thread that runs the node cannot wait", () -> alone.awaitLeader(TIMEOUT));
        }
    }

    private void submitToFollower() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 2).start())
        {
            final UkehiNode follower = cluster.node(3 - cluster.awaitLeader().context().memberId());
            assertEquals(CommandOutcome.NOT_LEADER, TestCluster.put(follower, "a", "1").outcome());
            assertNull(TestCluster.get(cluster.awaitLeader(), "a"));
        }
    }

    private void callClosedNode() throws Exception
    {
        final UkehiNode closed = launch().node;
        closed.close();
        assertEquals(UkehiNode.CLOSED, closed.offer(new UnsafeBuffer(COMMAND), 0, 1));
        final Throwable refusal = assertThrows(ExecutionException.class, closed.submit(COMMAND)::get).getCause();
        assertEquals(UkehiNode.CLOSED, ((RefusedCommandException)refusal).code());
        assertFalse(closed.query(COMMAND).getNow(null).isAnswered());
        assertFalse(closed.members().getNow(null).isSuccess());
        assertFalse(closed.health().isLive());
        assertFalse(closed.metrics().isEmpty());
        assertNames("the node has stopped", closed::client);
        launch();
    }

    private void reuseBytes() throws Exception
    {
        final CompletableFuture<CompletableFuture<CommandResult>> submitted = new CompletableFuture<>();
        assertNull(launch().thrownInCallback(() ->
        {
            final byte[] bytes = COMMAND.clone();
            submitted.complete(node.submit(bytes));
            bytes[0]++;
        }));
        assertArrayEquals(COMMAND, submitted.get().get().reply());
    }

    private void protectOneGroup()
    {
        final String token = "0123456789abcdef0123456789";
        assertNames("ukehi.http.token is set for group 1, but not for group 0",
            () -> launchGroups(id -> 0 == id ? context().groups(2) : context().groups(2).httpToken(token)));
    }
}
