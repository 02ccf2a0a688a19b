package io.ukehi.node;

import io.ukehi.Await;
import io.ukehi.internal.node.monitoring.EventThread;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.raft.MemberState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.BusyHost.ignoringDelays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a service needs of its node: events, logs and health. */
@Timeout(120)
class NodeInServiceTest implements NodeListener, System.Logger
{
    private final List<Object> events = new CopyOnWriteArrayList<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Set<String> threads = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
    @TempDir
    private Path directory;

    private NodeContext context(final int count)
    {
        return new NodeContext().memberId(1).members(NodeContext.membersOnFreePorts(count)).dataDirectory(directory)
            .segmentLength(2 << 20).stateMachine(new KvStateMachine()).listener(this).logger(this);
    }

    private List<String> linesWith(final String text)
    {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    @Test
    void shouldTellListenerAndLoggerOnThreadsOfTheirOwn() throws Exception
    {
        final NodeContext context = context(1);
        final UkehiNode node = UkehiNode.launch(context);
        try (node)
        {
            node.submit(new byte[1]).get();
            assertEquals(new NodeHealth(true, true, ""), node.health());
            node.takeSnapshot();
            Await.await(() -> events.contains(node.counter(NodeCounters.Kind.SNAPSHOT_INDEX)));
        }
        assertEquals(new NodeHealth(false, false, "the member has stopped"), node.health());
        assertEquals(List.of(new Membership(context.memberAddresses(), List.of())),
            events.stream().filter(Membership.class::isInstance).toList());
        assertTrue(events.contains(new RoleChange(MemberState.LEADER, node.term(), 1)), events::toString);
        assertEquals(new RoleChange(MemberState.STOPPED, node.term(), -1), events.getLast());
        assertEquals(List.of("INFO member 1: leads in term " + node.term()), linesWith("leads"));
        assertEquals(Set.of("ukehi-node-1-listener", "ukehi-node-1-logger"), threads);
        assertEquals(List.of(), linesWith("leadership"), "no operator has asked, and no member could take over");
    }

    @Test
    void shouldLogTheAbsoluteDirectoryOnlyWhenItHasNoData() throws Exception
    {
        final Path relative = Path.of("").toAbsolutePath().relativize(directory);
        final String members = NodeContext.membersOnFreePorts(1);
        for (int start = 0; start < 2; start++)
        {
            try (UkehiNode node = UkehiNode.launch(context(1).members(members).dataDirectory(relative)))
            {
                node.submit(new byte[1]).get();
            }
        }
        assertEquals(List.of("INFO member 1: finds no data in " + relative.toAbsolutePath() +
            ", and starts with an empty state"), linesWith("finds no data"));
    }

    @Test
    void shouldBeLiveButNotReadyWithoutAMajority()
    {
        try (UkehiNode node = UkehiNode.launch(context(3)))
        {
            Await.await(() -> events.stream().anyMatch(RoleChange.class::isInstance));
            final NodeHealth health = node.health();
            assertTrue(health.isLive() && !health.isReady() && !health.reason().isEmpty(), health::toString);
        }
    }

    @Tag("long")
    @Test
    void shouldLogWhyALeaderHandsOver() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 2).settings(context -> context.logger(this)))
        {
            final UkehiNode leader = cluster.start().awaitLeader();
            final int id = leader.context().memberId();
            TestCluster.put(leader, "a", "1");
            leader.transferLeadership(id).get();
            cluster.stop(id);
            assertEquals(List.of("INFO member " + id + ": operator's request: transfer leadership " + id,
                "INFO member " + id + ": hands over leadership, because it is closing"), linesWith("leadership"));
        }
    }

    @Test
    void shouldWarnOfAGroupThatHasLostItsData() throws Exception
    {
        final String members = NodeContext.membersOnFreePorts(1);
        UkehiGroups.launch(id -> context(1).members(members).groups(2)).close();
        final Path lost = directory.resolve("group-1");
        IoUtil.delete(lost.toFile(), false);
        Files.createDirectory(lost);
        UkehiGroups.launch(id -> context(1).members(members).groups(2)).close();
        assertEquals(1, linesWith("WARNING the directory " + lost + " has no data").size(), lines::toString);
    }

    /** The node reports a listener that takes a second, so waiting for itself or for the other one shows as errors. */
    @Test
    void shouldLetTheListenersOfAllGroupsCloseTheGroupsWithoutWaitingForThemselves() throws Exception
    {
        final String members = NodeContext.membersOnFreePorts(1);
        final CompletableFuture<UkehiGroups> launched = new CompletableFuture<>();
        final List<Thread> closers = new CopyOnWriteArrayList<>();
        final Phaser bothHaveClosed = new Phaser(2);
        final NodeListener closing = new NodeListener()
        {
            @Override
            public void onRoleChange(final RoleChange change)
            {
                if (MemberState.STOPPED == change.role())
                {
                    launched.join().close();
                    closers.add(Thread.currentThread());
                    bothHaveClosed.arriveAndAwaitAdvance();
                }
            }
        };
        try (UkehiGroups groups = UkehiGroups.launch(id -> context(1).members(members).groups(2).listener(closing)))
        {
            launched.complete(groups);
            groups.group(0).close();
            Await.await(() -> 2 == closers.size() && closers.stream().noneMatch(Thread::isAlive));
        }
        assertEquals(List.of(), linesWith("takes more than a second"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAFailureOnceAndLetAListenerCloseTheNode(final boolean hasHandler) throws Exception
    {
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        final CompletableFuture<UkehiNode> launched = new CompletableFuture<>();
        final CompletableFuture<NodeHealth> closed = new CompletableFuture<>();
        final NodeContext context = context(1).stateMachine((header, buffer, offset, length, reply) ->
        {
            throw new ArithmeticException("of a test");
        }).listener(new NodeListener()
        {
            @Override
            public void onFailure(final Throwable failure)
            {
                final NodeHealth health = launched.join().health();
                launched.join().close();
                closed.complete(health);
            }
        });
        try (UkehiNode node =
            UkehiNode.launch(hasHandler ? context.errorHandler(ignoringDelays(errors::add)) : context))
        {
            launched.complete(node);
            node.submit(new byte[1]);
            assertFalse(closed.get().isLive());
            Await.await(() -> events.getLast() == node.failure());
            assertEquals(hasHandler ? List.of(node.failure()) : List.of(), errors);
        }
        assertEquals(hasHandler ? 0 : 1, linesWith("ERROR").size(), lines::toString);
    }

    @Test
    void shouldServeWhileAListenerIsStuck() throws Exception
    {
        final CompletableFuture<Void> released = new CompletableFuture<>();
        try (UkehiNode node = UkehiNode.launch(context(1).listener(new NodeListener()
        {
            @Override
            public void onRoleChange(final RoleChange change)
            {
                released.join();
            }
        })))
        {
            assertEquals(CommandOutcome.COMMITTED, node.submit(new byte[1]).get().outcome());
            Await.await(() -> events.contains(new RoleChange(MemberState.LEADER, node.term(), 1)));
            released.complete(null);
        }
    }

    /** A full pipe blocks the logger and the error handler alike. */
    @Test
    @Tag("long")
    void shouldServeWhileTheLoggerAndTheErrorHandlerAreStuck() throws Exception
    {
        written = new CompletableFuture<>();
        try (UkehiNode node = UkehiNode.launch(context(1).errorHandler(error -> written.join())))
        {
            node.submit(new byte[1]).get();
            Thread.sleep(Duration.ofNanos(EventThread.SLOW_NS).plusMillis(100));
            node.takeSnapshot();
            Await.await(() -> events.contains(node.counter(NodeCounters.Kind.SNAPSHOT_INDEX)));
            assertEquals(CommandOutcome.COMMITTED, node.submit(new byte[1]).get().outcome());
            written.complete(null);
        }
    }

    @Test
    void shouldWarnOfAMisspeltPropertyAndCountNoError()
    {
        System.setProperty("ukehi.witnes.required", "true");
        try (UkehiNode node = UkehiNode.launch(context(1)))
        {
            assertTrue(node.metrics().stream().noneMatch(metric -> "ukehi_errors_total".equals(metric.name())));
        }
        finally
        {
            System.clearProperty("ukehi.witnes.required");
        }
        assertEquals(List.of("WARNING Ukehi ignores the system property ukehi.witnes.required: there is no such " +
            "setting; the nearest is ukehi.witness.required"), linesWith("witnes."));
    }

    @Test
    void shouldNotCallAPropertyOfOurOwnToolsIgnored()
    {
        System.setProperty("ukehi.bench.defaults", "true");
        try
        {
            UkehiNode.launch(context(1)).close();
        }
        finally
        {
            System.clearProperty("ukehi.bench.defaults");
        }
        assertEquals(List.of(), linesWith("ukehi.bench.defaults"));
    }

    private void add(final Object event)
    {
        threads.add(Thread.currentThread().getName());
        events.add(event);
    }

    @Override
    public void onRoleChange(final RoleChange change)
    {
        add(change);
    }

    @Override
    public void onMembers(final Membership members)
    {
        add(members);
    }

    @Override
    public void onSnapshot(final long index)
    {
        add(index);
    }

    @Override
    public void onFailure(final Throwable failure)
    {
        add(failure);
    }

    @Override
    public String getName()
    {
        return "test";
    }

    @Override
    public boolean isLoggable(final System.Logger.Level level)
    {
        return true;
    }

    @Override
    public void log(
        final System.Logger.Level level, final ResourceBundle bundle, final String text, final Throwable thrown)
    {
        threads.add(Thread.currentThread().getName());
        written.join();
        lines.add(level + " " + text);
    }

    @Override
    public void log(
        final System.Logger.Level level, final ResourceBundle bundle, final String format, final Object... values)
    {
        throw new UnsupportedOperationException("a text of the node is no format");
    }
}
