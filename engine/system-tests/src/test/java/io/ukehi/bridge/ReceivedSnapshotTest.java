package io.ukehi.bridge;

import io.ukehi.bridge.BridgedCluster.Client;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A member whose service runs gets the leader's snapshot. */
@Tag("long")
@Timeout(90)
class ReceivedSnapshotTest
{
    private static final int MESSAGES = 820;
    private static final UnaryOperator<NodeContext> SHORT_LOG =
        context -> context.snapshotEntries(200).snapshotTailEntries(0).snapshotLagEntries(0).snapshotRetention(1);

    @TempDir
    Path directory;
    private BridgedCluster cluster;

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    /** Returns the id of the member that was away, when it has stopped or has all messages. */
    private int returnFarBehind(final UnaryOperator<ServiceBridge> options)
    {
        cluster = new BridgedCluster(directory, 3);
        cluster.options = options;
        cluster.start(SHORT_LOG);
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        final int leader = cluster.awaitLeader();
        final int away = leader % 3 + 1;
        cluster.nodes[away].close();
        IntStream.range(0, MESSAGES).forEach(i -> client.send("cancel 1 " + "x".repeat(10_000)));
        cluster.await(() -> IntStream.rangeClosed(1, 3).allMatch(id -> id == away ||
            MESSAGES == cluster.services[id].messageCount &&
            cluster.nodes[id].counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= 400));
        start(away);
        return away;
    }

    private void start(final int id)
    {
        cluster.start(id, SHORT_LOG);
        cluster.await(() -> cluster.nodes[id].isStopped() ||
            null != cluster.services[id] && MESSAGES == cluster.services[id].messageCount);
    }

    @Test
    void shouldStopAndLoadTheSnapshotAtTheNextStart()
    {
        final int id = returnFarBehind(bridge -> bridge);
        final Throwable failure = cluster.nodes[id].failure();
        assertNotNull(failure);
        assertTrue(failure.getMessage().startsWith("the member has stored the leader's snapshot"), failure::toString);
        assertEquals(0, cluster.services[id].messageCount);
        cluster.await(() -> 1 == cluster.terminationCount.get());

        cluster.nodes[id].close();
        start(id);
        assertNull(cluster.nodes[id].failure());
    }

    @Test
    void shouldReplaceTheServiceWhenThatIsChosen()
    {
        final int id = returnFarBehind(ServiceBridge::replaceServiceInProcess);
        assertNull(cluster.nodes[id].failure());
        assertTrue(cluster.nodes[id].counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= 400);
    }
}
