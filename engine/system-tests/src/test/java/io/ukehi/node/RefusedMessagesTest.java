package io.ukehi.node;

import static io.ukehi.internal.raft.Messages.heartbeat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.node.assembly.NodeParts;
import io.ukehi.internal.node.monitoring.LimitedReports;
import io.ukehi.internal.os.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A message that the consensus algorithm refuses reaches the operator. */
@Timeout(60)
class RefusedMessagesTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldReportAndCountWhenThereAreTwoLeadersOfOneTermInAFloodOfOtherRefusals() throws Exception
    {
        final String endpoint = "localhost:" + FreePorts.pick();
        final TestCluster cluster = new TestCluster(directory, 1);
        final NodeContext context = cluster.context(1).httpEndpoint(endpoint);
        context.conclude();
        try (NodeParts parts = new NodeParts(context, null).launch(); HttpClient http = HttpClient.newHttpClient())
        {
            Await.await(() -> NodeRole.LEADER.value() == parts.counters.get(NodeCounters.Kind.ROLE));
            parts.agent.execute(replica ->
            {
                for (int i = 0; i < 100; i++)
                {
                    replica.raft().step(heartbeat(3, -1, 1, 0));
                }
                replica.raft().step(heartbeat(2, replica.raft().term(), 1, 0));
            });
            Await.await(() -> 101 == parts.counters.get(NodeCounters.Kind.DROP_COUNT));

            final List<Throwable> errors = cluster.errors();
            assertEquals(LimitedReports.BURST + 1, errors.size());
            assertTrue(errors.getLast().getMessage().startsWith(
                "member 1 has refused a message of member 2: two leaders of one term. "), errors.toString());
            final String metrics = http.send(
                HttpRequest.newBuilder(URI.create("http://" + endpoint + "/metrics")).build(),
                HttpResponse.BodyHandlers.ofString()).body();
            assertTrue(metrics.contains("ukehi_messages_refused_total{reason=\"two leaders of one term\"} 1.0"));
            assertTrue(metrics.contains("{reason=\"invalid term or sender\"} 100.0"));
        }
    }
}
