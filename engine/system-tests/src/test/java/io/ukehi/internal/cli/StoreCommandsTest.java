package io.ukehi.internal.cli;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.StandardOutput;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvLock;
import io.ukehi.node.UkehiNode;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands of the store as people type them, against a real node. */
@Timeout(120)
class StoreCommandsTest
{
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @TempDir
    private static Path directory;

    private static UkehiNode node;
    private static String endpoints;

    private Tool.Result last;

    @BeforeAll
    static void start()
    {
        final LocalMembers local = new LocalMembers(1);
        endpoints = local.endpoints();
        node = UkehiNode.launch(local.context(1, directory.resolve("node")));
    }

    @AfterAll
    static void stop()
    {
        node.close();
    }

    private int run(final String command, final String... arguments)
    {
        final String[] all = new String[arguments.length + 5];
        all[0] = command;
        all[1] = "-e";
        all[2] = endpoints;
        all[3] = "--timeout";
        all[4] = "30";
        System.arraycopy(arguments, 0, all, 5, arguments.length);
        return run(all);
    }

    private int run(final String[] arguments)
    {
        last = Tool.capture(System.in, false, () -> RootCommand.run(arguments));
        return last.code();
    }

    private String printed()
    {
        return last.printed();
    }

    private String complaint()
    {
        return last.complaint();
    }

    private static UkehiClient client()
    {
        return UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoints));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"@pom.xml", "-5", "-1.5e3", "", " blank ", "'quoted'", "schlüssel", "${java.home}", "a,b"})
    void shouldStoreWhatWasTyped(final String value)
    {
        assertEquals(0, run("put", "typed", value), complaint());
        assertEquals(0, run("get", "typed", "--raw"), complaint());
        assertEquals(value, printed());
    }

    @Test
    void shouldPrintCommandsAsTheyWereApplied()
    {
        assertEquals(0, run("put", "tailed", "a\tb"), complaint());
        assertEquals(0, run("delete", "tailed"), complaint());
        assertEquals(0, run("tail", "--from", "1", "--count", "2"), complaint());
        assertEquals(2, printed().lines().count());
        assertTrue(printed().lines().allMatch(line -> line.matches("\\d+\t20[^\t]+Z\t[a-z]+\t.*")), printed());
        assertEquals(0, run("tail", "--from", "1", "--count", "2", "--output", "json"), complaint());
        assertEquals(2, printed().lines().count());
        assertTrue(printed().lines().allMatch(line -> line.matches(
            "\\{\"index\":\\d+,\"time\":\"[^\"]+\",\"operation\":\"[a-z]+\",\"key(Base64)?\":\".*}")), printed());
        assertEquals(2, run("tail", "--from", "-1"));
    }

    @Test
    void shouldSayHowAValueIsTypedThatLooksLikeAnOption()
    {
        assertEquals(2, run("put", "typed", "-urgent"));
        assertTrue(complaint().contains("ukehi put ... -- -urgent"), complaint());
        assertEquals(0, run("put", "typed", "--", "-urgent"), complaint());
        assertEquals(0, run("get", "typed"), complaint());
        assertEquals("-urgent", printed().strip());
    }

    @Test
    @Tag("long")
    void shouldPrintTheChangesOfWatchedKeys()
    {
        final long from;
        try (UkehiClient client = client())
        {
            final UnsafeBuffer watch = new UnsafeBuffer(new byte[8]);
            client.request(watch, 0, KvCodec.encodeWatch(watch, 0), new ExpandableArrayBuffer());
            final KvClient store = new KvClient(client);
            from = store.put("watched-1".getBytes(StandardCharsets.UTF_8), "a\tb".getBytes(StandardCharsets.UTF_8));
            store.put("other", "c");
            store.delete("watched-1");
        }
        final String[] arguments = {"--prefix", "--from", Long.toString(from), "--count", "2", "watched"};
        assertEquals(0, run("watch", arguments), complaint());
        assertEquals("put\twatched-1\ta\\tb delete\twatched-1",
            printed().strip().replaceAll("(?m)^[0-9]+\t", "").replace('\n', ' '));
        assertEquals(0, run("watch", "--positions", "--from", Long.toString(from), "--count", "1", "watched-1"));
        final String position = printed().split("\t")[0];
        assertEquals(0, run("watch", "--positions", "--from", position, "--count=1", "--output=json", "watched-1"));
        assertTrue(printed().matches("\\{\"position\":\"[0-9a-f:]+\",\"revision.*\"delete\".*\n"), printed());
        assertNotEquals(0, run("tail", "--from", position));
        assertTrue(complaint().contains("position of a watch"), complaint());
        assertEquals(0, run("watch", "--output", "json", "--from", Long.toString(from), "--count", "1", "other"));
        assertTrue(printed().matches(
            "\\{\"revision\":[0-9]+,\"operation\":\"put\",\"key\":\"other\",\"value\":\"c\"}\n"), printed());
    }

    @Test
    void shouldStoreStandardInputByteForByte()
    {
        final byte[] value = new byte[300_000];
        for (int i = 0; i < value.length; i++)
        {
            value[i] = (byte)i;
        }
        assertEquals(0, putInput(new ByteArrayInputStream(value)), complaint());
        assertEquals(0, run("get", "big", "--raw"), complaint());
        assertArrayEquals(value, last.bytes());
    }

    /** As {@code yes | ukehi put big -}: what has no end is not waited for. */
    @Test
    void shouldRefuseStandardInputThatIsTooLong()
    {
        final InputStream endless = new InputStream()
        {
            @Override
            public int read()
            {
                return 'y';
            }
        };
        assertEquals(1, putInput(endless));
        assertTrue(complaint().contains("at most " + KvCodec.MAX_VALUE_LENGTH + " bytes"), complaint());
    }

    private int putInput(final InputStream input)
    {
        final InputStream in = System.in;
        System.setIn(input);
        try
        {
            return run("put", "big", "-");
        }
        finally
        {
            System.setIn(in);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "get", "delete"})
    void shouldRefuseAKeyOfAWrongLengthInOneLine(final String command)
    {
        for (final String key : new String[]{"", "k".repeat(KvCodec.MAX_KEY_LENGTH + 1)})
        {
            final boolean isPut = "put".equals(command);
            assertEquals(isPut ? 1 : 4, isPut ? run(command, key, "v") : run(command, key));
            assertEquals(1, complaint().lines().count(), complaint());
            assertTrue(complaint().contains("a key has 1 to 4096 bytes"), complaint());
        }
    }

    @Test
    void shouldNotTakeALockFromItsHolderByStoringAValue()
    {
        try (UkehiClient client = client())
        {
            final KvClient store = new KvClient(client);
            final KvLock lock = store.acquire("held", HOUR_NS);
            assertEquals(1, run("put", "held", "value"));
            assertTrue(complaint().contains("lock"), complaint());
            assertEquals(1, run("txn", "--put", "held", "value"));
            assertEquals(1, run("txn", "--delete", "held"));
            assertEquals(1, run("delete", "held"));
            assertTrue(complaint().contains("ukehi delete --lock"), complaint());
            assertEquals(lock.token(), store.renew(lock, HOUR_NS).token());
            assertEquals(2, run("delete", "--lock", "--prefix", "held"));
            assertEquals(0, run("delete", "--lock", "held"), complaint());
            assertTrue(store.release(store.acquire("held", HOUR_NS)), "a broken lock is free at once");
            assertEquals(0, run("put", "held", "value"), complaint());
            assertEquals(1, run("delete", "--lock", "held"), "a value is no lock");
            assertEquals(0, run("put", "held", "another value"), complaint());
            assertEquals("another value", store.get("held"));
            assertEquals(1, run("lock", "held", "--", "true"));
            assertTrue(complaint().contains("cannot be a lock"), complaint());
        }
    }

    @Tag("long")
    @Test
    void shouldSayThatThereAreMoreKeysThanItPrints()
    {
        try (UkehiClient client = client())
        {
            final KvClient store = new KvClient(client);
            for (int i = 0; i < 250; i++)
            {
                store.put("many-%03d".formatted(i), Integer.toString(i));
            }
        }
        assertEquals(0, run("scan", "many-"), complaint());
        assertEquals(100, printed().lines().count());
        assertTrue(complaint().contains("there are more") && complaint().contains("--limit 0"), complaint());

        assertEquals(0, run("scan", "many-", "--limit", "0"));
        assertEquals(250, printed().lines().distinct().count());
        assertEquals("many-249\t249", printed().lines().reduce((first, second) -> second).orElseThrow());
        assertEquals("", complaint());

        assertEquals(0, run("scan", "many-", "--limit", "250"));
        assertEquals(250, printed().lines().distinct().count());
        assertEquals("", complaint());

        assertEquals(0, run("scan", "many-", "--limit", "201"));
        assertEquals(201, printed().lines().distinct().count());
        assertTrue(complaint().contains("there are more"), complaint());
    }

    @Test
    @Tag("long")
    void shouldPrintKeysAndValuesThatCanBeToldApart()
    {
        try (UkehiClient client = client())
        {
            final KvClient store = new KvClient(client);
            store.put("odd-1", "plain");
            store.put("odd-2\n", "a\tb\\\"");
            store.put("odd-3".getBytes(StandardCharsets.UTF_8), new byte[]{'a', (byte)0xFF});
        }
        assertEquals(0, run("scan", "odd-1"));
        assertEquals("odd-1\tplain\n", printed());
        assertEquals("", complaint());

        assertEquals(0, run("scan", "odd-"));
        assertTrue(complaint().contains("--format json"), complaint());

        assertEquals(0, run("scan", "odd-", "--format", "escaped"));
        assertEquals("odd-1\tplain\nodd-2\\n\ta\\tb\\\\\"\nodd-3\ta\\xff\n", printed());

        assertEquals(0, run("scan", "odd-", "--format", "json"));
        final String[] lines = printed().replaceAll("\"version\":[0-9]+", "\"version\":N").split("\n");
        assertEquals("{\"key\":\"odd-1\",\"value\":\"plain\",\"version\":N}", lines[0]);
        assertEquals("{\"key\":\"odd-2\\u000a\",\"value\":\"a\\u0009b\\\\\\\"\",\"version\":N}", lines[1]);
        assertEquals("{\"key\":\"odd-3\",\"valueBase64\":\"Yf8=\",\"version\":N}", lines[2]);
        assertEquals(3, lines.length);
    }

    @Test
    void shouldChangeAllKeysOrNoneWhenThereAreConditions()
    {
        assertEquals(0, run("put", "txn-a", "100"));
        assertEquals(0, run("txn", "--if-value", "txn-a", "100", "--if-absent", "txn-b",
            "--put", "txn-a", "70", "--put", "txn-b", "30"));
        assertTrue(printed().startsWith("done, version "), printed());
        final String version = printed().replaceAll("\\D", "");
        assertEquals(1, run("txn", "--if-version", "txn-a", version, "--if-absent", "txn-b", "--delete", "txn-a"));
        assertEquals("nothing changed: txn-b has a value\n", printed());
        assertEquals(0, run("scan", "txn-"));
        assertEquals("txn-a\t70\ntxn-b\t30\n", printed());
        assertEquals(0, run("txn", "--if-version", "txn-a", version, "--delete", "txn-a", "--delete", "txn-b"));
        assertEquals(1, run("get", "txn-a"));
        assertEquals(2, run("txn", "--if-absent", "txn-a"));
        assertTrue(complaint().contains("--put KEY VALUE"), complaint());
        assertEquals(2, run("txn", "--put", "txn-a", "1", "--delete", "txn-a"));
        assertTrue(complaint().contains("two operations for the key txn-a"), complaint());
        assertEquals(2, run("txn", "--if-version", "txn-a", "last", "--delete", "txn-a"));
    }

    @Test
    @Tag("long")
    void shouldRemoveAKeyAfterItsTimeToLive()
    {
        for (final String time : List.of("30", "0s", "-5s", "soon", "4000d"))
        {
            assertEquals(2, run("put", "ttl-long", "1", "--ttl", time), time);
            assertTrue(complaint().contains("'" + time + "' is no time from 1ms to 3650d"), complaint());
        }
        assertEquals(2, run("put", "ttl-long", "1", "--ttl", "1M"));
        assertTrue(complaint().contains("months"), complaint());
        assertEquals(0, run("put", "ttl-long", "1", "--ttl", "1 H"));
        assertEquals(0, run("get", "ttl-long", "--ttl"));
        final int seconds = Integer.parseInt(printed().replace("s\n", ""));
        assertTrue(seconds > 3000 && seconds <= 3601, "seconds " + seconds);
        assertEquals(0, run("put", "ttl-short", "1", "--ttl", "1ms"));
        Await.await(120, () -> 0 != run("get", "ttl-short"));
        assertEquals(0, run("export", "ttl-"));
        assertTrue(printed().matches("\\{\"key\":\"ttl-long\",\"value\":\"1\",\"ttlMs\":3\\d{6}}\n"), printed());
        assertEquals(0, run("put", "ttl-long", "2"));
        assertEquals(0, run("get", "ttl-long", "--ttl"));
        assertEquals("never\n", printed());
    }

    @Tag("long")
    @Test
    void shouldTellAMissingValueFromAClusterThatCannotBeAsked() throws IOException
    {
        assertEquals(1, run("get", "nothing"));
        assertEquals(1, run("delete", "nothing"));
        assertEquals(1, run("cas", "nothing", "value", "--expect", "another"));
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getByName("localhost")))
        {
            final String nobody = "1=localhost:" + silent.getLocalPort();
            assertEquals(4, run(new String[]{"get", "nothing", "-e", nobody, "--timeout", "1"}));
            assertEquals(4, run(new String[]{"delete", "nothing", "-e", nobody, "--timeout", "1"}));
            assertEquals(4, run(new String[]{
                "cas", "nothing", "value", "--expect", "another", "-e", nobody, "--timeout", "1"}));
            assertEquals(1, run(new String[]{"put", "nothing", "value", "-e", nobody, "--timeout", "1"}));
        }
    }

    /** As {@code ukehi scan > /dev/full}. */
    @Test
    void shouldFailWhenItsOutputCannotBeWritten()
    {
        final StandardOutput full = refusing("No space left on device");
        assertEquals(0, full.exitCode(0, 4));
        printLine(full);
        last = Tool.capture(System.in, false, () -> full.exitCode(0, 4));
        assertEquals(4, last.code());
        assertEquals(3, full.exitCode(3, 4));
        assertTrue(complaint().contains("No space left on device"), complaint());
    }

    /** As {@code ukehi scan | head -1}, in a script that ends when a part of a pipe fails. */
    @Test
    void shouldNotFailWhenItsReaderHasSeenEnough()
    {
        final StandardOutput closed = refusing("Broken pipe");
        printLine(closed);
        assertEquals(0, closed.exitCode(0, 4));
    }

    private static StandardOutput refusing(final String reason)
    {
        return new StandardOutput(new OutputStream()
        {
            @Override
            public void write(final int b) throws IOException
            {
                throw new IOException(reason);
            }
        });
    }

    private static void printLine(final OutputStream output)
    {
        new PrintStream(output, true, StandardCharsets.UTF_8).println("key\tvalue");
    }
}
