package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.kv.KvClient;
import io.ukehi.log.StorageException;
import io.ukehi.partition.GroupClients;
import io.ukehi.partition.KeyRouter;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Several groups in each member. */
@Timeout(120)
class UkehiGroupsTest
{
    private static final int KEYS = 40;

    @TempDir
    private Path directory;

    private static void write(final KeyRouter<KvClient> stores, final String value)
    {
        for (int i = 0; i < KEYS; i++)
        {
            stores.route("key " + i).put("key " + i, value + i);
        }
    }

    private static void assertHolds(final KeyRouter<KvClient> stores, final String value)
    {
        for (int i = 0; i < KEYS; i++)
        {
            assertEquals(value + i, stores.route("key " + i).get("key " + i));
        }
    }

    @Tag("long")
    @Test
    void shouldServeAllGroupsWhenALeaderStops() throws Exception
    {
        try (GroupsCluster cluster = new GroupsCluster(directory, 3, 2).start())
        {
            // Each group has a leader of its own, on another machine.
            Await.await(() -> 1 == cluster.leaderOf(0) && 2 == cluster.leaderOf(1));
            try (GroupClients clients = cluster.connect())
            {
                final KeyRouter<KvClient> stores = clients.router(KvClient::new);
                write(stores, "a");
                cluster.stop(2);
                write(stores, "b");
                assertHolds(stores, "b");
                assertNotEquals(2, cluster.leaderOf(1));
                cluster.start(2);
                Await.await(() -> 2 == cluster.leaderOf(1));
                assertHolds(stores, "b");
                assertEquals(KEYS, new KvClient(clients.client(0)).scan("key ", 2 * KEYS).size() +
                    new KvClient(clients.client(1)).scan("key ", 2 * KEYS).size());
            }
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Tag("long")
    @Test
    void shouldFindTheKeysInTheSameGroupsWhenItStartsAgain() throws Exception
    {
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, 3).start())
        {
            for (int start = 0; start < 2; start++)
            {
                try (GroupClients clients = cluster.connect())
                {
                    final KeyRouter<KvClient> stores = clients.router(KvClient::new);
                    if (0 == start)
                    {
                        write(stores, "a");
                    }
                    assertHolds(stores, "a");
                    for (int groupId = 0; groupId < 3; groupId++)
                    {
                        assertTrue(new KvClient(clients.client(groupId)).scan("key ", KEYS).size() > 0);
                    }
                }
                cluster.stop(1);
                cluster.start(1);
            }
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Tag("long")
    @Test
    void shouldSleepWhileThereIsNothingToDo() throws Exception
    {
        try (GroupsCluster cluster = new GroupsCluster(directory, 3, 2).start())
        {
            for (int groupId = 0; groupId < 2; groupId++)
            {
                assertTrue(TestCluster.put(cluster.awaitLeader(groupId), "a", "1").isCommitted());
            }
            for (int id = 1; id <= cluster.size(); id++)
            {
                final UkehiGroups member = cluster.member(id);
                Await.await(() -> WaitingNodeTest.cyclesOf(member.group(0)) < WaitingNodeTest.MAX_CYCLES);
                Await.await(() -> WaitingNodeTest.cyclesOf(member.group(1)) < WaitingNodeTest.MAX_CYCLES);
            }
            assertEquals(List.of(), cluster.errors());
        }
    }

    /** As systemd does when the last session of a user ends. */
    @Tag("long")
    @Test
    void shouldTakeNewClientsAfterItsSharedMemoryWasRemoved() throws Exception
    {
        final File files = directory.resolve("driver").toFile();
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, 2)
            .settings(context -> context.aeronDirectoryName(files.toString())).start())
        {
            cluster.awaitLeader(0);
            cluster.awaitLeader(1);
            IoUtil.delete(files, false);
            Await.await(files::exists);
            try (GroupClients clients = cluster.connect())
            {
                final KeyRouter<KvClient> stores = clients.router(KvClient::new);
                write(stores, "a");
                assertHolds(stores, "a");
            }
            assertEquals(2, cluster.errors().size(), () -> cluster.errors().toString());
            cluster.errors().forEach(error ->
                assertTrue(error.getMessage().contains("somebody has removed its files"), error::toString));
        }
    }

    private String refusal(final int groupCount) throws Exception
    {
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, groupCount))
        {
            return assertThrows(StorageException.class, () -> cluster.start(1)).getMessage();
        }
    }

    @Test
    void shouldRefuseAnotherNumberOfGroups() throws Exception
    {
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, 2).start())
        {
            TestCluster.put(cluster.awaitLeader(0), "a", "1");
        }
        assertTrue(refusal(3).startsWith("the data directory has 2 groups and not 3. "));
        assertTrue(refusal(1).startsWith("the data directory has 2 groups and not 1. "));
        try (TestCluster alone = new TestCluster(directory, 1))
        {
            assertTrue(assertThrows(StorageException.class, alone::start).getMessage().startsWith(
                "the data directory has 2 groups and not 1. "));
        }
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, 2).start())
        {
            assertEquals("1", TestCluster.get(cluster.awaitLeader(0), "a"));
        }
    }

    /** What a node alone has written is the only group of its member. */
    @Test
    void shouldOpenTheDirectoryOfANodeAsItsOnlyGroup() throws Exception
    {
        try (TestCluster alone = new TestCluster(directory, 1).start())
        {
            TestCluster.put(alone.awaitLeader(), "a", "1");
        }
        final Set<Path> files = filesOf(directory.resolve("node-1"));
        assertTrue(refusal(2).startsWith("the data directory has 1 group and not 2. "));
        assertEquals(files, filesOf(directory.resolve("node-1")));
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, 1).start())
        {
            assertEquals("1", TestCluster.get(cluster.awaitLeader(0), "a"));
        }
        try (TestCluster alone = new TestCluster(directory, 1).start())
        {
            assertEquals("1", TestCluster.get(alone.awaitLeader(), "a"));
        }
    }

    private static Set<Path> filesOf(final Path path) throws Exception
    {
        try (var files = Files.list(path))
        {
            return new HashSet<>(files.toList());
        }
    }

    @Test
    @Tag("long")
    void shouldGoOnWithTheOtherGroupsWhenTheDiskOfOneFails() throws Exception
    {
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, 2)
            .settings(context -> context.httpEndpoint("localhost")).start())
        {
            final UkehiGroups member = cluster.member(1);
            final UkehiNode failing = cluster.awaitLeader(1);
            assertEquals("ok\n", ask(cluster, "/health/live"));
            // The log has its next files already, and then finds no directory for more.
            Files.move(cluster.data(1).resolve("group-1"), cluster.data(1).resolve("gone"));
            final String value = "v".repeat(3000);
            while (!failing.isStopped())
            {
                failing.submit(TestCluster.putCommand("a", value), 0, TestCluster.putCommand("a", value).capacity());
                Await.await(() -> failing.isStopped() || 0 == failing.counter(NodeCounters.Kind.PENDING_COUNT));
            }
            assertInstanceOf(StorageException.class, member.failure());
            assertTrue(cluster.errors().contains(member.failure()));
            assertEquals("group 1: the member has stopped\n", ask(cluster, "/health/live"));
            assertNull(member.group(0).failure());
            assertTrue(TestCluster.put(cluster.awaitLeader(0), "a", "1").isCommitted());
        }
    }

    private static String ask(final GroupsCluster cluster, final String path) throws Exception
    {
        try (HttpClient client = HttpClient.newHttpClient())
        {
            return client.send(
                HttpRequest.newBuilder(URI.create("http://localhost:" + cluster.clientPort(1) + path)).build(),
                HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    @Tag("long")
    @Test
    void shouldServeEachGroupOverHttp() throws Exception
    {
        try (GroupsCluster cluster = new GroupsCluster(directory, 1, 2)
            .settings(context -> context.httpEndpoint("localhost")).start())
        {
            TestCluster.put(cluster.awaitLeader(1), "a", "1");
            cluster.awaitLeader(0);
            Await.await(() -> isReady(cluster));
            assertTrue(ask(cluster, "/status").contains("\"groups\":2"));
            assertTrue(ask(cluster, "/groups/1/status").contains("\"groupId\":1,"));
            assertEquals("the member has 2 groups\n", ask(cluster, "/groups/2/status"));
            final String metrics = ask(cluster, "/metrics");
            assertTrue(metrics.contains("\nukehi_term{group=\"0\"} "), metrics);
            assertTrue(metrics.contains("\nukehi_term{group=\"1\"} "), metrics);
            assertEquals(1, metrics.split("# TYPE ukehi_term ").length - 1);
            assertTrue(ask(cluster, "/groups/1/overview").contains("\\\"groupId\\\":1,"));
        }
    }

    private static boolean isReady(final GroupsCluster cluster)
    {
        try
        {
            return "ok\n".equals(ask(cluster, "/health/ready"));
        }
        catch (final Exception ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldRefuseToLaunchOneNodeOfSeveralGroups() throws Exception
    {
        final GroupsCluster cluster = new GroupsCluster(directory, 1, 2);
        assertTrue(assertThrows(ConfigurationException.class, () -> UkehiNode.launch(cluster.context(1))).getMessage()
            .contains("ukehi.groups = 2: must be 1 for a program that launches one node"));
    }
}
