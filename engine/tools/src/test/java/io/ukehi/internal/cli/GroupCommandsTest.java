package io.ukehi.internal.cli;

import static io.ukehi.BusyHost.ignoringDelays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.StorageException;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiGroups;
import io.ukehi.partition.GroupClients;
import io.ukehi.partition.KeyRouter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that talk to members with several groups. On the ring of two, the key "a" is in group 0 and "b" in 1. */
@Timeout(120)
class GroupCommandsTest
{
    private static final String TOKEN = "a token of a test";

    @TempDir
    private Path directory;

    private final int[] ports = FreePorts.pick(2);
    private final String members = "1=localhost:" + ports[0] + ":" + ports[1];
    private final String endpoints = "1=localhost:" + ports[1];
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private UkehiGroups groups;

    private void start(final String name, final int count, final int onlyId)
    {
        groups = UkehiGroups.launch(groupId -> new NodeContext()
            .groups(count)
            .groupId(onlyId)
            .memberId(1)
            .members(members)
            .segmentLength(2 * 1024 * 1024)
            .dataDirectoryName(directory.resolve(name).toString())
            .httpEndpoint("localhost")
            .httpToken(TOKEN)
            .errorHandler(ignoringDelays(error -> errors.add(error.getMessage())))
            .stateMachine(new KvStateMachine()));
    }

    @BeforeEach
    void start()
    {
        start("node", 2, 0);
    }

    @AfterEach
    void stop()
    {
        groups.close();
    }

    private String run(final int expectedCode, final String command, final String... arguments)
    {
        final List<String> all = new ArrayList<>(List.of(command, "-e", endpoints, "--timeout", "30"));
        all.addAll(List.of(arguments));
        return Tool.run(expectedCode, all.toArray(String[]::new));
    }

    @Tag("long")
    @Test
    void shouldFindTheGroupOfAKey()
    {
        run(0, "put", "b", "1");
        run(0, "put", "a", "2", "--groups", "2");
        assertEquals("1\n", run(0, "get", "b", "--groups", "2"));
        assertEquals("2\n", run(0, "get", "a"));
        assertEquals("b\t1\n", run(0, "scan", "--group", "1"));
        assertEquals("a\t2\n", run(0, "scan", "--group", "0"));
        run(0, "txn", "--if-value", "b", "1", "--put", "b", "3");
        assertTrue(run(4, "txn", "--put", "b", "1", "--put", "a", "1").contains(
            "these keys are in different groups, 1 and 0: a command is about keys of one group"));
        try (GroupClients clients = GroupClients.connect(id -> context()))
        {
            assertEquals("3", clients.router(KvClient::new).route("b").get("b"));
        }
    }

    @Tag("long")
    @Test
    void shouldWriteNoKeyIntoAGroupInWhichNoClientLooks()
    {
        final String refusal = "clients look for this key in group 1";
        assertTrue(run(1, "put", "b", "1", "--group", "0").contains(refusal));
        assertTrue(run(4, "cas", "b", "1", "--absent", "--group", "0").contains(refusal));
        assertTrue(run(4, "txn", "--put", "a", "1", "--put", "b", "1", "--group", "0").contains(refusal));
        assertTrue(run(1, "lock", "--group", "0", "b", "--", "true").contains(refusal));
        assertTrue(Tool.feed("{\"key\":\"b\",\"value\":\"1\"}\n", 1, "import", "-e", endpoints, "--group", "0")
            .contains(refusal));
        assertEquals("", run(0, "scan"));
        run(0, "put", "b", "1", "--group", "1");

        // A key that is in the wrong group can be read and deleted there.
        try (UkehiClient client = UkehiClient.connect(context().groups(2).groupId(0)))
        {
            new KvClient(client).put("b", "stray");
        }
        assertEquals("stray\n", run(0, "get", "b", "--group", "0"));
        run(0, "delete", "b", "--group", "0");
        assertEquals("b\t1\n", run(0, "scan"));
    }

    private ClientContext context()
    {
        return new ClientContext().embeddedDriver(true).endpoints(endpoints);
    }

    @Tag("long")
    @Test
    void shouldRefuseAWrongNumberOfGroups()
    {
        assertTrue(run(1, "put", "b", "1", "--groups", "1").contains("each member has 2 groups and not 1"));
        assertTrue(run(1, "put", "b", "1", "--groups", "8").contains("each member has 2 groups and not 8"));
        assertTrue(run(1, "status", "--groups", "3").contains("each member has 2 groups and not 3"));
        assertTrue(run(1, "scan", "--group", "2").contains("there is no group 2"));
        assertTrue(run(1, "members").contains("each member has 2 groups: choose one with --group, from 0 to 1"));
        assertTrue(assertThrows(UkehiClientException.class, () -> GroupClients.connect(id -> context().groups(3)))
            .getMessage().startsWith("each member has 2 groups and not 3"));
        assertEquals("", run(0, "scan"));
    }

    @Tag("long")
    @Test
    void shouldFindTheOnlyGroupByItsId()
    {
        groups.close();
        start("five", 1, 5);
        run(0, "put", "b", "1", "--group", "5");
        assertEquals("b\t1\n", run(0, "scan", "--group", "5", "--groups", "1"));
        assertTrue(run(0, "status", "--group", "5").contains(" leader "));
    }

    @Tag("long")
    @Test
    void shouldImportScanExportAndDeleteInAllGroups()
    {
        final String lines = IntStream.range(100, 400).mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"v\"}\n")
            .collect(Collectors.joining());
        Tool.feed(lines, 0, "import", "-e", endpoints, "--timeout", "30");
        assertEquals(lines, run(0, "export"));
        for (int i = 100; i < 106; i++)
        {
            assertEquals("v\n", run(0, "get", "k" + i));
        }
        assertTrue(run(0, "scan", "k2", "--limit", "2").startsWith("k200\tv\nk201\tv\nukehi: these are the first 2"));
        run(2, "delete", "--prefix", "");
        assertEquals("removed 100 keys\n", run(0, "delete", "--prefix", "k2"));
        run(1, "delete", "--prefix", "k2");
        try (UkehiClient client = UkehiClient.connect(context()))
        {
            new KvClient(client).acquire("a", TimeUnit.MINUTES.toNanos(1));
            assertEquals("removed 200 keys, and left 1 locks\n", run(0, "delete", "--all"));
        }
        assertEquals("", run(0, "export"));
    }

    @Tag("long")
    @Test
    void shouldEmptyOnlyTheGroupOfTheSetting()
    {
        System.setProperty(ClientContext.GROUP_ID_PROP_NAME, "1");
        try
        {
            run(0, "put", "a", "1");
            run(0, "put", "b", "1");
            assertEquals(2, run(0, "export").lines().count());
            run(0, "delete", "--all");
        }
        finally
        {
            System.clearProperty(ClientContext.GROUP_ID_PROP_NAME);
        }
        assertEquals("a\t1\n", run(0, "scan"));
    }

    @Tag("long")
    @Test
    void shouldKeepAKeyThatIsWrittenWhileOthersAreDeleted() throws Exception
    {
        try (GroupClients clients = GroupClients.connect(id -> context()))
        {
            final KeyRouter<KvClient> stores = clients.router(KvClient::new);
            stores.route("a").put("a", "old");
            final CompletableFuture<String> deleted = CompletableFuture.supplyAsync(() -> run(0, "delete", "--all"));
            Await.await(120, () -> null == stores.route("a").get("a") || deleted.isDone());
            stores.route("b").put("b", "new");
            deleted.get();
            assertEquals("new", stores.route("b").get("b"));
        }
    }

    @Tag("long")
    @Test
    void shouldFollowAllGroups() throws Exception
    {
        assertTrue(run(1, "tail", "--from", "1").contains("choose one with --group"));
        for (final List<String> command : List.of(List.of("tail"), List.of("watch", "--prefix", "")))
        {
            final List<String> all = new ArrayList<>(command);
            all.addAll(List.of("--count", "20", "-e", endpoints, "--timeout", "30"));
            final CompletableFuture<String> printed =
                CompletableFuture.supplyAsync(() -> Tool.run(0, all.toArray(String[]::new)));
            try (GroupClients clients = GroupClients.connect(id -> context()))
            {
                final KeyRouter<KvClient> stores = clients.router(KvClient::new);
                while (!printed.isDone())
                {
                    List.of("a", "b").forEach(key -> stores.route(key).put(key, "1"));
                    Thread.sleep(100);
                }
            }
            assertEquals(Set.of("0 a", "1 b"), printed.get().lines().map(line -> line.replaceAll(
                "^(\\d)\t.*\tput\t(.)\t1$", "$1 $2")).collect(Collectors.toSet()));
        }
    }

    @Tag("long")
    @Test
    void shouldPrintTheStatusOfAllGroups()
    {
        run(0, "put", "a", "1");
        run(0, "put", "b", "1");
        final String all = run(0, "status");
        assertTrue(all.startsWith("group 0\n") && all.contains("\ngroup 1\n"), all);
        assertEquals(2, all.split(" leader ").length - 1, all);
        assertEquals(2, all.split("\nstore 0.0 MiB of \\d+ MiB \\(0 %\\)").length - 1, all);
        final String json = run(0, "status", "--output", "json");
        assertTrue(json.startsWith("{\"groupId\":0,") && json.contains("\n{\"groupId\":1,"), json);
        assertTrue(json.contains("\"stateSize\":" + (2 + KvStateMachine.ENTRY_OVERHEAD) + ","), json);
        assertEquals(1, run(0, "status", "--group", "1").split(" leader ").length - 1);
        assertTrue(run(0, "top", "--count", "1").contains("\ngroup 1\n"));
    }

    @Tag("long")
    @Test
    void shouldBackUpAndRestoreAllGroups() throws Exception
    {
        // Group 0 has never had a command.
        run(0, "put", "b", "1");
        final Path file = directory.resolve("all.backup");
        run(0, "backup", file.toString(), "--token", TOKEN);
        assertEquals(2, Tool.run(0, "backup", "--check", file.toString()).lines().count());
        groups.close();
        final String[] restore = {"restore", file.toString(), "--members", members, "--member", "1", "--directory",
            directory.resolve("restored").toString()};
        Tool.run(0, restore);
        assertThrows(StorageException.class, () -> start("restored", 1, 0));
        start("restored", 2, 0);
        run(0, "put", "a", "2");
        assertEquals("a\t2\nb\t1\n", run(0, "scan"));

        final byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, (int)BackupFile.verify(file).getLast().offset()));
        Tool.run(1, "backup", "--check", file.toString());
    }

    @Tag("long")
    @Test
    void shouldNotBeginALostGroupAnewInSilence() throws Exception
    {
        run(0, "put", "b", "1");
        groups.close();
        final Path lost = directory.resolve("node/group-1");
        Files.move(lost, directory.resolve("elsewhere"));
        assertTrue(assertThrows(StorageException.class, this::start).getMessage().startsWith(
            "the directory of group 1 is missing"));
        assertEquals(List.of(), errors);
        Files.createDirectory(lost);
        start();
        assertTrue(errors.getFirst().contains("group-1 has no data"), errors.toString());
    }

    @Tag("long")
    @Test
    void shouldKeepToTheNamedClusterAlsoOverHttp()
    {
        run(0, "put", "a", "1");
        run(0, "put", "b", "1");
        final String own = run(0, "status").lines().filter(line -> line.startsWith("cluster "))
            .map(line -> line.substring("cluster ".length())).collect(Collectors.joining(","));
        final Path file = directory.resolve("all.backup");
        try
        {
            System.setProperty(ClientContext.CLUSTER_IDENTITY_PROP_NAME, "0123456789abcdef");
            assertTrue(run(1, "status").contains("names another cluster, 0123456789abcdef"));
            assertTrue(run(1, "backup", file.toString(), "--token", TOKEN).contains(
                "no member that answers over HTTP belongs to cluster 0123456789abcdef"));
            assertFalse(Files.exists(file));

            System.setProperty(ClientContext.CLUSTER_IDENTITY_PROP_NAME, "abc");
            assertTrue(run(1, "status").contains("16 hexadecimal digits"));

            System.setProperty(ClientContext.CLUSTER_IDENTITY_PROP_NAME, own);
            run(0, "status");
            run(0, "backup", file.toString(), "--token", TOKEN);
        }
        finally
        {
            System.clearProperty(ClientContext.CLUSTER_IDENTITY_PROP_NAME);
        }
    }

    @Tag("long")
    @Test
    void shouldKnowTheSettingsOfThisMachinesMember() throws Exception
    {
        final Path config = Files.writeString(directory.resolve("node.properties"),
            "ukehi.member.id=1\nukehi.members=" + members + "\nukehi.http.token=@" +
            Files.writeString(directory.resolve("token"), TOKEN + "\n"));
        System.setProperty("ukehi.config", config.toString());
        try
        {
            assertTrue(DevCommand.examples().stream().allMatch(line -> line.endsWith(ClusterOptions.DEV_ENDPOINTS)));
            Tool.run(0, "put", "b", "1", "--timeout", "30");
            Tool.run(0, "backup", directory.resolve("daily.backup").toString(), "--timeout", "30");
        }
        finally
        {
            System.clearProperty("ukehi.config");
        }
        assertEquals("1\n", run(0, "get", "b"));
    }
}
