package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP endpoint of running members. */
@Timeout(120)
class NodeHttpTest
{
    @TempDir
    private Path directory;

    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void close()
    {
        client.close();
    }

    private TestCluster cluster(final int size) throws IOException
    {
        return new TestCluster(directory, size).settings(context -> context.httpEndpoint("localhost"));
    }

    /** The endpoint has the number of the client port. */
    private HttpResponse<String> ask(final TestCluster cluster, final int id, final String path) throws Exception
    {
        final String port = cluster.address(id).replaceAll(".*:", "");
        return client.send(
            HttpRequest.newBuilder(URI.create("http://localhost:" + port + path)).build(),
            HttpResponse.BodyHandlers.ofString());
    }

    private static double value(final String metrics, final String name)
    {
        final Matcher line = Pattern.compile("(?m)^" + Pattern.quote(name) + " (\\S+)$").matcher(metrics);
        assertTrue(line.find(), () -> name + " is not in\n" + metrics);
        return Double.parseDouble(line.group(1));
    }

    @Test
    @Tag("long")
    void shouldServeWhatAMemberCounts() throws Exception
    {
        try (TestCluster cluster = cluster(3).start())
        {
            final UkehiNode leader = cluster.awaitLeader();
            for (int i = 0; i < 20; i++)
            {
                TestCluster.put(leader, "key" + i, "value");
            }
            final long index = leader.counter(NodeCounters.Kind.COMMIT_INDEX);
            Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
            String digest = null;
            for (int id = 1; id <= 3; id++)
            {
                final boolean isLeader = id == leader.context().memberId();
                assertEquals("ok\n", ask(cluster, id, "/health/ready").body());
                final String status = ask(cluster, id, "/status").body();
                assertTrue(status.contains("\"memberId\":" + id + ","), status);
                assertTrue(status.contains("\"role\":\"" + (isLeader ? "leader" : "follower") + "\""), status);
                final String found = status.replaceAll(".*\"stateDigest\":\"([0-9a-f]{16})\".*", "$1");
                assertTrue(null == digest || digest.equals(found), "members have applied the same");
                digest = found;

                final String metrics = ask(cluster, id, "/metrics").body();
                assertEquals(isLeader ? 1 : 0, value(metrics, "ukehi_role{role=\"leader\"}"));
                assertEquals(leader.term(), value(metrics, "ukehi_term"));
                assertEquals(leader.context().memberId(), value(metrics, "ukehi_leader_id"));
                assertTrue(value(metrics, "ukehi_applied_index") >= index);
                assertTrue(value(metrics, "ukehi_force_duration_seconds_count") > 0);
                assertTrue(value(metrics, "ukehi_disk_used_bytes") >= leader.context().segmentLength());
                assertTrue(value(metrics, "ukehi_disk_free_bytes") <= value(metrics, "ukehi_disk_size_bytes"));
                assertTrue(value(metrics, "ukehi_shared_memory_used_bytes") > 0);
                assertEquals(DriverMode.INVOKER == leader.context().driverMode() ? 0 : 1,
                    value(metrics, "ukehi_udp_offload_lost{cause=\"driver_mode\"}"));
                if (isLeader)
                {
                    assertTrue(value(metrics, "ukehi_commit_duration_seconds_count") >= 20);
                    assertTrue(value(metrics, "ukehi_commit_duration_seconds_sum") > 0);
                }
            }
        }
    }

    @Tag("long")
    @Test
    void shouldNotBeReadyWhenThereIsNoLeader() throws Exception
    {
        try (TestCluster cluster = cluster(3).start())
        {
            final int leaderId = cluster.awaitLeader().context().memberId();
            final int otherId = 1 == leaderId ? 2 : 1;
            cluster.stop(6 - leaderId - otherId);
            cluster.stop(leaderId);
            Await.await(() -> cluster.node(otherId).leaderId() < 0);
            assertEquals(200, ask(cluster, otherId, "/health/live").statusCode());
            assertEquals(503, ask(cluster, otherId, "/health/ready").statusCode());
        }
    }

    @Test
    void shouldRunWithoutItsEndpointWhenThePortIsTaken() throws Exception
    {
        final TestCluster cluster = cluster(1);
        final int port = Integer.parseInt(cluster.address(1).replaceAll(".*:", ""));
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            cluster)
        {
            assertEquals(
                CommandOutcome.COMMITTED, TestCluster.put(cluster.start().awaitLeader(), "key", "value").outcome());
            assertEquals(1, cluster.errors().size());
            assertTrue(cluster.errors().getFirst().getMessage().contains("localhost:" + taken.getLocalPort()));
        }
    }

    @Test
    void shouldListenNowhereWhenNothingIsSet() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            cluster.awaitLeader();
            final int port = cluster.node(1).context().ownAddress().clientPort();
            // Fails if the port is taken.
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
    }
}
