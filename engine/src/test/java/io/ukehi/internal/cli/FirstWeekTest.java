package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator sees of a single member. */
@Tag("cluster")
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
            .errorHandler(errors::add)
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
            assertTrue(Tool.run(1, "backup", file, "-e", endpoints, "--token", token, "--timeout", "2")
                .contains("add --stale"));
            assertTrue(Tool.run(1, "backup", file, "-e", endpoints, "--token", token, "--stale")
                .contains("nothing to back up"));
            assertFalse(node.isLeader());
        }
    }
}
