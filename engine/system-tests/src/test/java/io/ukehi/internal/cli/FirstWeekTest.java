package io.ukehi.internal.cli;

import static io.ukehi.BusyHost.ignoringDelays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.StorageException;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiGroups;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator sees of a single member. */
@Timeout(120)
class FirstWeekTest
{
    @TempDir
    private Path directory;

    private final int[] ports = FreePorts.pick(4);
    private final String endpoints = "1=localhost:" + ports[1];
    private final List<Throwable> errors = Collections.synchronizedList(new ArrayList<>());

    private UkehiNode launch(final StateMachine stateMachine)
    {
        final UkehiNode node = UkehiNode.launch(new NodeContext()
            .memberId(1)
            .members("1=localhost:" + ports[0] + ":" + ports[1])
            .segmentLength(2 * 1024 * 1024)
            .dataDirectoryName(directory.toString())
            .errorHandler(ignoringDelays(errors::add))
            .stateMachine(stateMachine));
        Await.await(node::isLeader);
        return node;
    }

    @Test
    void shouldNotDoubtANewMember()
    {
        try (UkehiNode node = launch(new KvStateMachine()))
        {
            assertTrue(Tool.run(0, "status", "-e", endpoints, "--output", "json").contains("\"doubtfulTo\":0,"));
            assertEquals(0, node.counter(NodeCounters.Kind.DOUBTFUL_TO));
        }
    }

    private NodeContext memberIn(final Path data, final int groups)
    {
        return new NodeContext().memberId(1).members("1=localhost:" + ports[0] + ":" + ports[1]).groups(groups)
            .segmentLength(2 << 20).dataDirectory(data).stateMachine(KvStateMachine.oneOf(groups));
    }

    private static FileStorage claim(final Path data, final int groupId, final int memberId)
    {
        final FileStorage storage = FileStorage.open(data);
        IdentityFile.claim(storage, 1, groupId, memberId, 55);
        return storage;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRefuseADirectoryThatWasCopiedOneLevelTooDeep(final int groups) throws IOException
    {
        final Path nested = directory.resolve("data");
        claim(nested, 1 == groups ? 0 : IdentityFile.ofGroups(groups), 1).close();
        Files.createDirectory(directory.resolve("lost+found"));
        final String refusal = assertThrows(StorageException.class,
            () -> UkehiGroups.launch(id -> memberIn(directory, groups)).close()).getMessage();
        assertTrue(refusal.contains(nested + " has the data of this member"), refusal);
        assertFalse(Files.exists(directory.resolve(IdentityFile.FILE_NAME)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"another member", "in use", "other files"})
    void shouldOnlyWarnWhenTheDirectoryMayBeShared(final String reason) throws IOException
    {
        final Path nested = directory.resolve("data");
        try (FileStorage other = claim(nested, 0, "another member".equals(reason) ? 2 : 1))
        {
            if (!"in use".equals(reason))
            {
                CloseHelper.close(other);
            }
            if ("other files".equals(reason))
            {
                Files.createFile(directory.resolve("pom.xml"));
            }
            UkehiNode.launch(memberIn(directory, 1).errorHandler(ignoringDelays(errors::add))).close();
        }
        assertEquals(1, errors.stream()
            .filter(error -> error.getMessage().contains(nested + " has the data of a member")).count());
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"put k v", "import"})
    void shouldSayWhetherAValueMayBeStored(final String command)
    {
        final String line = "{\"key\":\"k\",\"value\":\"v\"}";
        final String[] arguments = (command + " -e " + endpoints + " --timeout 2").split(" ");
        Tool.feed(line, 1, arguments);
        // The command is committed, and the member ends before it replies.
        try (UkehiNode node = launch((header, buffer, offset, length, reply) -> Integer.parseInt("a test")))
        {
            Tool.feed(line, 4, arguments);
            assertNotNull(node.failure());
        }
    }

    @Test
    void shouldNotMixTheDatabasesOfRedis()
    {
        final String line = "{\"db\":%d,\"key\":\"k\",\"ttl\":-1,\"type\":\"string\",\"value\":\"v\",\"size\":1}\n";
        assertTrue(Tool.feed(line.formatted(0) + line.formatted(1), 1, "import", "-e", endpoints)
            .matches("(?s).*line 2 .* another database of Redis.* 0 values are stored.*"));
    }

    @Test
    void shouldNameTheRemedyForAnIndentedFile()
    {
        assertTrue(Tool.feed("{\n  \"key\": \"k\"\n}", 1, "import", "-e", endpoints).contains("jq -c ."));
    }

    @Test
    void shouldSayWhatAnImportLeavesOut()
    {
        try (UkehiNode node = launch(new KvStateMachine()))
        {
            final String said = Tool.feed("""
                {"key":"a","value":"1","version":7,"owner":null}
                {"key":"b","value":"2","expiry":1800000000}
                {"key":"c","value":"3","lock":true}""", 0, "import", "-e", endpoints);
            assertTrue(said.contains("has ignored \"expiry\" (first in line 2). ") && node.isLeader(), said);
            assertTrue(said.contains("has left out 1 lock,") && said.contains("stored 2 values"), said);
        }
    }

    @Test
    void shouldCountALoneMemberThatHasHadNoClientYet()
    {
        try (UkehiNode node = launch(new KvStateMachine()))
        {
            assertTrue(Tool.run(0, "status", "--wait", "30", "-e", node.context().members()).contains("date: 1 of 1"));
        }
    }

    private static boolean isOwnAddress(final String host)
    {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(host, 0)))
        {
            return socket.isBound();
        }
        catch (final SocketException ignore)
        {
            return false;
        }
    }

    @Test
    void shouldAnswerFromTheAddressAtWhichItWasAsked()
    {
        assumeTrue(isOwnAddress("127.0.0.2"), "this system has only one loopback address");
        final int[] ports = FreePorts.pick(2);
        final NodeContext context = new NodeContext().memberId(1).members("1=127.0.0.2:" + ports[0] + ":" + ports[1])
            .listenHost("0.0.0.0").securityDirectoryName("off")
            .dataDirectory(directory).segmentLength(2 << 20).stateMachine(new KvStateMachine());
        try (UkehiNode node = UkehiNode.launch(context))
        {
            Tool.run(0, "put", "k", "v", "-e", "1=127.0.0.2:" + ports[1]);
            assertEquals("v\n", Tool.run(0, "get", "k", "-e", "1=127.0.0.1:" + ports[1]));
            assertThrows(BindException.class, () -> new DatagramSocket(node.context().ownAddress().clientPort()));
        }
    }

    @Test
    @Tag("long")
    void shouldStartDespiteTheSegmentsOfAnEarlierCopyAndSalvageWithTheSnapshot() throws IOException
    {
        final Path data = directory.resolve("data");
        final Supplier<NodeContext> settings = () -> new NodeContext().memberId(1).dataDirectory(data)
            .members("1=localhost:" + ports[0] + ":" + ports[1])
            .segmentLength(2 << 20).snapshotEntries(20).snapshotTailEntries(1).snapshotLogPercent(0)
            .stateMachine(new KvStateMachine());
        final Path first = data.resolve("wal-00000000.seg");
        final byte[] earlier;
        final byte[] earlierVote;
        try (UkehiNode node = UkehiNode.launch(settings.get());
            UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoints)))
        {
            earlier = Files.readAllBytes(first);
            earlierVote = Files.readAllBytes(data.resolve("hard-state"));
            // The log ends early in its third segment, however long the snapshots take to free the first two.
            IntStream.range(0, 80).forEach(i -> new KvClient(client).put("large", "x".repeat(60_000)));
            while (Files.exists(data.resolve("wal-00000001.seg")))
            {
                new KvClient(client).put("small", "x");
                awaitSnapshot(node);
            }
            new KvClient(client).put("last", "value");
        }
        Files.write(first, earlier);
        final String advice = "left over from an earlier copy";
        final String refusal = assertThrows(RuntimeException.class,
            () -> UkehiNode.launch(settings.get().corruptionPolicy(CorruptionPolicy.REFUSE_START))).getMessage();
        assertTrue(refusal.contains(advice), refusal);
        final Path saved = directory.resolve("saved");
        assertTrue(Tool.run(1, "wal", "salvage", data.toString(), saved.toString()).contains(advice));

        try (UkehiNode node = UkehiNode.launch(settings.get().errorHandler(ignoringDelays(errors::add))))
        {
            assertEquals("value\n", Tool.run(0, "get", "last", "-e", endpoints));
            awaitSnapshot(node);
            assertNull(node.failure());
        }
        assertTrue(errors.getFirst().getMessage().contains(advice) && Files.notExists(first), errors::toString);
        Tool.run(0, "wal", "salvage", data.toString(), saved.toString());
        try (UkehiNode node = UkehiNode.launch(settings.get().dataDirectory(saved)))
        {
            assertEquals("value\n", Tool.run(0, "get", "last", "-e", endpoints));
            assertNull(node.failure());
        }

        // Damage to an entry or to the header leaves a hole. Even a member that is alone must then be told to go on.
        for (final int offset : new int[]{100_000, 24})
        {
            flipInOldestSegment(data, offset);
            final Path shortened = directory.resolve("shortened-" + offset);
            final String report = Tool.run(0, "wal", "salvage", data.toString(), shortened.toString());
            assertTrue(report.contains("starts in doubt"), report);
            assertEquals(Long.MAX_VALUE, WalReader.inspect(shortened).doubt().doubtfulTo());
            Tool.run(0, "recover-quorum", "--yes", shortened.toString());
            try (UkehiNode node = UkehiNode.launch(settings.get().dataDirectory(shortened)))
            {
                assertEquals(60_001, Tool.run(0, "get", "large", "-e", endpoints).length());
                assertNull(node.failure());
            }
        }

        Files.write(data.resolve("hard-state"), earlierVote);
        assertTrue(Tool.run(1, "wal", "salvage", data.toString(), directory.resolve("mixed").toString())
            .contains("files from different times"));
    }

    @Test
    void shouldSayWhatIsWrongWithTheFileOfABackup() throws IOException
    {
        assertTrue(Tool.run(2, "backup", directory + "/missing/", "-e", endpoints).contains("name a file in it"));
        final Path packed = Files.write(directory.resolve("backup.gz"), new byte[]{0x1f, (byte)0x8b, 8, 0});
        assertTrue(Tool.run(1, "backup", "--check", packed.toString()).contains("unpack it with gunzip"));
    }

    private static void awaitSnapshot(final UkehiNode node)
    {
        final long applied = node.counter(NodeCounters.Kind.APPLIED_INDEX);
        node.takeSnapshot();
        Await.await(() -> node.counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= applied);
    }

    private static void flipInOldestSegment(final Path data, final int offset) throws IOException
    {
        try (Stream<Path> files = Files.list(data))
        {
            final Path oldest = files.filter(file -> file.getFileName().toString().startsWith("wal-"))
                .sorted().findFirst().orElseThrow();
            final byte[] bytes = Files.readAllBytes(oldest);
            bytes[offset] ^= 1;
            Files.write(oldest, bytes);
        }
    }

    @Test
    void shouldRunPlainCommandsAsPicocliWould()
    {
        for (final String other : List.of("put k", "put k -v", "get k v", "get -h", "status -e", "-e x status", "scan",
            "get k -e a -e b", "get -- -e k"))
        {
            assertNull(QuickStart.parse(other.split(" ")), other);
        }
        assertNotNull(QuickStart.parse("put", "-e", endpoints, "k", "-"));
        try (UkehiNode node = launch(new KvStateMachine()))
        {
            Tool.feed("v", 0, "put", "-e", endpoints, "k", "-");
            assertEquals("v\n", Tool.run(0, "get", "k", "-e", endpoints));
            assertEquals(Tool.run(4, "get", "", "-e", endpoints, "--timeout", "5"),
                Tool.run(4, "get", "", "-e", endpoints));
            assertTrue(Tool.run(0, "status", "-e", endpoints).contains(" leader ") && node.isLeader());
        }
    }

    @Test
    void shouldDropRandomDatagramsWithoutAnError() throws Exception
    {
        try (UkehiNode node = launch(new KvStateMachine()); DatagramSocket socket = new DatagramSocket())
        {
            final Random random = new Random(39);
            for (int i = 0; i < 5_000; i++)
            {
                final byte[] bytes = new byte[random.nextInt(0 == i % 3 ? 1500 : 64)];
                random.nextBytes(bytes);
                // Many other protocols begin with small numbers, which look like Aeron's version and types.
                for (int at = 1; at < Math.min(bytes.length, 8) && i % 4 > 1; at++)
                {
                    bytes[at] = 6 == at ? (byte)random.nextInt(8) : 5 == at ? bytes[at] : 0;
                }
                socket.send(new DatagramPacket(bytes, bytes.length, InetAddress.getLoopbackAddress(), ports[i % 2]));
                LockSupport.parkNanos(0 == i % 20 ? 1_000_000 : 0);
            }
            Tool.run(0, "put", "k", "v", "-e", endpoints, "--timeout", "30");
            assertTrue(node.isLeader());
        }
        assertEquals(List.of(), errors);
    }

    @Tag("long")
    @Test
    void shouldMakeNoBackupWithoutALeader()
    {
        final String token = "a token of a test";
        try (UkehiNode node = UkehiNode.launch(new NodeContext()
            .memberId(1)
            .members("1=localhost:" + ports[0] + ":" + ports[1] + ",2=localhost:" + ports[2] + ":" + ports[3])
            .segmentLength(2 * 1024 * 1024)
            .dataDirectoryName(directory.resolve("node").toString())
            .httpEndpoint("localhost")
            .httpToken(token)
            .stateMachine(new KvStateMachine())))
        {
            final String file = directory.resolve("backup").toString();
            // The members' own list will do as endpoints.
            assertTrue(Tool.run(1, "backup", file, "-e", node.context().members(), "--token", token, "--timeout", "2")
                .contains("add --stale"));
            assertTrue(Tool.run(1, "backup", file, "-e", endpoints, "--token", token, "--stale")
                .contains("nothing to back up"));
            assertFalse(node.isLeader());
        }
    }
}
