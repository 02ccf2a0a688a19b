package io.ukehi.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.bridge.BridgedCluster.Client;
import io.ukehi.internal.cli.Tool;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a service can tell from Aeron Cluster only across leaders and restarts. */
@Timeout(90)
class LeaderDecisionsTest
{
    private static final String TOKEN = "a token of a test";

    @TempDir
    Path directory;
    private BridgedCluster cluster;

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    private Client start(final int size, final UnaryOperator<NodeContext> settings)
    {
        cluster = new BridgedCluster(directory, size);
        IntStream.rangeClosed(1, size).forEach(id -> cluster.start(id, settings));
        cluster.gateway(cluster.gatewayContext(0));
        return cluster.connect(cluster.toGateway());
    }

    private void awaitEvents(final int id, final String... events)
    {
        cluster.await(() -> null != cluster.services[id] && cluster.services[id].events.size() >= events.length);
        assertEquals(List.of(events), cluster.services[id].events);
    }

    private void restart(final int id)
    {
        cluster.nodes[id].close();
        cluster.services[id] = null;
        cluster.start(id, context -> context);
    }

    @Test
    @Tag("long")
    void shouldReplayTheLeadersTimersOnceAndEndAllSessionsAtARestart()
    {
        final Client client = start(1, context -> context);
        client.send("as-leader timer 7 1");
        client.send("local-timer");
        cluster.await(() -> cluster.services[1].events.containsAll(List.of("timer 7", "timer 1")));
        final List<String> expected = new ArrayList<>(cluster.services[1].events);
        restart(1);
        cluster.await(client.cluster::isClosed);
        assertEquals("CLOSED TIMEOUT", client.received.getLast());

        // The replay has set timer 1 to an earlier deadline than this one.
        cluster.connect(cluster.toGateway()).send("timer 2 301");
        Collections.addAll(expected, "close 1 TIMEOUT", "open 2", "timer 2");
        awaitEvents(1, expected.toArray(String[]::new));
    }

    @Tag("long")
    @Test
    void shouldRunNoCommandBeforeARestartOfAllMembersHasEndedTheSessions()
    {
        final Client client = start(3, context -> context);
        client.send("timer 7 1");
        IntStream.rangeClosed(1, 3).forEach(id -> awaitEvents(id, "open 1", "timer 7"));
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.nodes[id].close());
        client.send("echo meanwhile");

        Arrays.fill(cluster.services, null);
        cluster.start(context -> context);
        // The program's own commands reach a new leader sooner than the gateway's.
        cluster.await(() ->
        {
            IntStream.rangeClosed(1, 3).forEach(id -> cluster.nodes[id].submit("early".getBytes()));
            return client.cluster.isClosed();
        });
        final List<String> events = List.copyOf(cluster.services[cluster.awaitLeader()].events);
        assertEquals(List.of("open 1", "timer 7", "close 1 TIMEOUT"), events.stream().limit(3).toList());
        assertFalse(client.received.contains("echo meanwhile"));
    }

    @Tag("long")
    @Test
    void shouldKeepSessionsAndPendingTimersWhenOnlyTheLeaderIsLost()
    {
        final Client client = start(3, context -> context);
        Stream.of("timer 7 1500", "echo").forEach(client::send);
        cluster.await(() -> client.received.contains("echo"));
        final int leader = cluster.awaitLeader();
        cluster.nodes[leader].close();
        awaitEvents(leader % 3 + 1, "open 1", "timer 7");
        restart(leader);
        awaitEvents(leader, "open 1", "timer 7");
    }

    @Test
    @Tag("long")
    void shouldKeepATimerThatTheServiceMovesWhileItsDecisionIsInFlight()
    {
        start(1, context -> context.applyLimit(1));
        // The last two commands wait for the first, and so are in the log before the leader decides.
        Stream.of("sleep 200", "due 7", "timer 7 300").forEach(text -> cluster.nodes[1].submit(text.getBytes()));
        cluster.await(() -> cluster.services[1].messageCount == 3);
        cluster.nodes[1].submit("timer 8 600".getBytes());
        cluster.await(() -> cluster.services[1].events.contains("timer 8"));
        assertEquals(List.of("timer 7", "timer 7", "timer 8"),
            cluster.services[1].events.stream().filter(event -> event.startsWith("timer")).toList());
    }

    @Tag("long")
    @Test
    void shouldTakeNoSnapshotUnlessAskedAndKeepALongOneOffTheHeap()
    {
        final Client client = start(1, context -> context);
        final String line = "keep " + "x".repeat(4000);
        IntStream.range(0, 11_000).forEach(i -> client.send(line));
        cluster.await(() -> 11_000 == cluster.services[1].messageCount);
        assertEquals(0, cluster.nodes[1].counter(NodeCounters.Kind.SNAPSHOT_INDEX));

        cluster.nodes[1].takeSnapshot();
        cluster.await(() -> cluster.nodes[1].counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
        assertTrue(cluster.nodes[1].counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 11_000);
        restart(1);
        cluster.awaitLeader();
        assertEquals(11_000, Collections.frequency(cluster.services[1].events, line));
        assertEquals(1, cluster.services[1].threads.size());
        // Only names are read, because the node renames and deletes segments meanwhile.
        assertTrue(Stream.of(directory.resolve("node-1").toFile().list()).noneMatch(name -> name.startsWith(".spool")));
    }

    @Test
    void shouldDeliverAndReplayAMessageOfTheLeaderThatIsLongerThanAnEntry()
    {
        final Client client = start(1, context -> context.maxCommandLength(4096));
        Stream.of("as-leader big-self 15000", "self x").forEach(client::send);
        awaitEvents(1, "open 1", "own " + "y".repeat(15_000), "own x");
        restart(1);
        awaitEvents(1, "open 1", "own " + "y".repeat(15_000), "own x", "close 1 TIMEOUT");
    }

    @Test
    void shouldOnlyWarnAtTheLimitOfTimersBecauseAnExceptionMightHitOneMember()
    {
        final Client client = start(1, context -> context.timerLimit(1));
        Stream.of("timer 1 3600000", "timer 2 3600000", "timer 3 1").forEach(client::send);
        awaitEvents(1, "open 1", "timer 3");
        assertEquals(1, cluster.errors.size(), cluster.errors::toString);
        assertTrue(cluster.hasError("the service's timers may exhaust the heap"));
    }

    @Test
    @Tag("long")
    void shouldRunTheTerminationHookOnlyWhenTheNodeStopsByItself()
    {
        start(1, context -> context);
        restart(1);
        cluster.awaitLeader();
        assertEquals(0, cluster.terminationCount.get());
        // The service fails an assertion for a message that it does not know.
        cluster.connect(cluster.toGateway()).send("unknown");
        cluster.await(() -> 1 == cluster.terminationCount.get());
    }

    @Tag("long")
    @Test
    void shouldNotRestartFromTheSnapshotOfABackup()
    {
        start(1, context -> context.httpEndpoint("localhost").httpToken(TOKEN));
        cluster.nodes[1].submit("keep a".getBytes());
        cluster.await(() -> cluster.services[1].events.contains("keep a"));
        cluster.services[1].snapshotFault = forgetful -> forgetful.offer(new UnsafeBuffer(new byte[Integer.BYTES]));
        backUp();
        backUp();

        restart(1);
        cluster.awaitLeader();
        assertTrue(cluster.services[1].events.contains("keep a"));
        assertEquals(0, cluster.nodes[1].counter(NodeCounters.Kind.SNAPSHOT_INDEX));
    }

    @Tag("long")
    @Test
    void shouldRemoveTheSnapshotOfABackupAndKeepTheOneThatIsAskedFor()
    {
        start(1, context -> context.httpEndpoint("localhost").httpToken(TOKEN));
        backUp();
        cluster.await(() -> Stream.of(directory.resolve("node-1/snapshot").toFile().list())
            .noneMatch(name -> name.startsWith("snapshot-")));

        cluster.nodes[1].takeSnapshot();
        cluster.await(() -> cluster.nodes[1].counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
        backUp();
    }

    private void backUp()
    {
        final String file = directory.resolve("backup").toString();
        Tool.run(0, "backup", file, "-e", cluster.members, "--token", TOKEN);
        Tool.run(0, "backup", "--check", file);
    }
}
