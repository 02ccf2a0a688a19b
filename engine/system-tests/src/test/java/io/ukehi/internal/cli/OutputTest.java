package io.ukehi.internal.cli;

import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvTransaction;
import io.ukehi.node.UkehiNode;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code --output json}, {@code export} and {@code import}, with a member. */
@Timeout(120)
class OutputTest
{
    /** They print events, a script or what another program prints, or they are for other commands. */
    private static final Set<String> WITHOUT_RESULT = Set.of(
        "ukehi", "node", "dev", "lock", "wal", "generate-completion", "help", "export", "replay", "bridge", "gateway",
        "relay");

    @TempDir
    private Path directory;

    private final LocalMembers local = new LocalMembers(1);
    private final String endpoint = local.endpoints();
    private UkehiNode node;
    private byte[] printed;
    private String complaint;

    @BeforeEach
    void launch()
    {
        node = UkehiNode.launch(local.context(1, directory));
    }

    @AfterEach
    void close()
    {
        node.close();
    }

    private int run(final byte[] input, final String... args)
    {
        final Tool.Result result = Tool.apart(input, args);
        printed = result.bytes();
        complaint = result.complaint();
        return result.code();
    }

    /** The object that a command prints. */
    private JSONObject json(final int code, final String... args)
    {
        final List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("--output", "json"));
        assertEquals(code, run(new byte[0], all.toArray(new String[0])), () -> new String(printed, UTF_8));
        final String text = new String(printed, UTF_8);
        assertEquals(1, text.lines().count(), text);
        return new JSONObject(text);
    }

    @Test
    void shouldHaveTheOptionWhenACommandPrintsAResult()
    {
        final List<String> without = new ArrayList<>();
        collect(RootCommand.commandLine(), without);
        assertEquals(List.of(), without);
    }

    private static void collect(final CommandLine command, final List<String> without)
    {
        final boolean isIt = WITHOUT_RESULT.contains(command.getCommandName()) ||
            command.getCommandSpec().optionsMap().containsKey("--output");
        if (!isIt)
        {
            without.add(command.getCommandName());
        }
        command.getSubcommands().values().forEach(subcommand -> collect(subcommand, without));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"export", "scan --format json"})
    void shouldMoveAKeyWithItsRemainingTime(final String command)
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoint)))
        {
            final KvClient store = new KvClient(client);
            final byte[] voucher = "voucher".getBytes(UTF_8);
            store.put("lasting", "1");
            store.put("longest", "2", KvTransaction.MAX_TTL_NS);
            store.put("voucher", "50", TimeUnit.DAYS.toNanos(30));
            store.acquire("lock", KvCodec.MAX_LEASE_NS);
            final long expiryNs = store.expiryNs(voucher);

            assertEquals(0, run(new byte[0], (command + " -e " + endpoint).split(" ")));
            String said = complaint;
            List.of("lasting", "longest", "voucher").forEach(store::delete);
            assertEquals(0, run(printed, "import", "-e", endpoint), complaint);
            said += complaint;

            assertEquals("50", store.get("voucher"));
            assertEquals(expiryNs, store.expiryNs(voucher), (double)TimeUnit.HOURS.toNanos(1));
            assertEquals("2", store.get("longest"));
            assertEquals(0, store.expiryNs("lasting".getBytes(UTF_8)));
            assertTrue(said.contains("has left out 1 lock"), said);
        }
    }

    @Tag("long")
    @Test
    void shouldPrintObjectsWhenAskedForJson()
    {
        final String[] where = {"-e", endpoint};
        final long version = json(0, "put", "key", "\"value\"", where[0], where[1]).getLong("version");
        assertTrue(version > 0);
        assertEquals(Map.of("key", "key", "value", "\"value\""),
            json(0, "get", "key", where[0], where[1]).toMap());
        assertEquals(version, json(0, "scan", where[0], where[1]).getLong("version"));
        assertTrue(!json(1, "cas", "key", "new", "--absent", where[0], where[1]).getBoolean("isStored"));
        assertTrue(json(0, "cas", "key", "new", "--expect", "\"value\"", where[0], where[1]).getBoolean("isStored"));
        assertTrue(json(0, "get", "key", "--ttl", where[0], where[1]).isNull("ttlMs"));
        assertTrue(json(0, "txn", "--put", "other", "1", "--delete", "none", where[0], where[1]).getBoolean("isDone"));
        assertEquals("other has a value",
            json(1, "txn", "--if-absent", "other", "--delete", "other", where[0], where[1]).getString("reason"));
        assertTrue(json(0, "delete", "other", where[0], where[1]).getBoolean("isRemoved"));
        assertTrue(json(0, "snapshot", "1", where[0], where[1]).getLong("snapshotIndex") > version);
        final JSONObject status = json(0, "status", where[0], where[1]);
        assertEquals(1, status.getInt("leaderId"));
        final JSONObject member = status.getJSONArray("members").getJSONObject(0);
        assertEquals("leader", member.getString("role"));
        assertTrue(member.getLong("appliedIndex") > version);
        assertEquals("voter", json(0, "members", where[0], where[1]).getJSONArray("members").getJSONObject(0)
            .getString("state"));
        assertTrue(json(0, "delete", "key", where[0], where[1]).getBoolean("isRemoved"));
        assertTrue(!json(1, "delete", "key", where[0], where[1]).getBoolean("isRemoved"));
        final JSONObject log = json(0, "wal", "verify", directory.toString());
        assertTrue(log.getBoolean("isSound"));
        assertEquals(1, log.getInt("memberId"));
        node.close();
        assertTrue(!json(0, "recover-quorum", directory.toString()).getBoolean("isChanged"));
    }

    @Tag("long")
    @Test
    void shouldLoseNothingWhenExportedAndImported()
    {
        final byte[][] keys = {{0}, {(byte)0xFF, 1}, "tab\tline\n\"\\ \u00e4\ud83d\ude00".getBytes(UTF_8), {'z'}};
        final byte[][] values = {{}, {(byte)0x80}, "\u0000\u007f\u2028".getBytes(UTF_8), new byte[100_000]};
        final byte[] before;
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoint)))
        {
            final KvClient store = new KvClient(client);
            for (int i = 0; i < keys.length; i++)
            {
                store.put(keys[i], values[i]);
            }
            for (int i = 0; i < 1_000; i++)
            {
                store.put("many/" + i, "value " + i);
            }
            store.acquire("lock", 1_000_000_000_000L);
            assertEquals(0, run(new byte[0], "export", "-e", endpoint));
            before = printed;
            assertEquals(1_004, new String(before, UTF_8).lines().count());
            for (int i = 0; i < 500; i++)
            {
                store.delete("many/" + 2 * i);
                store.put("many/" + (2 * i + 1), "another one");
            }
            store.delete(keys[0]);

            assertEquals(0, run(before, "import", "-e", endpoint), () -> new String(printed, UTF_8));
            assertEquals("stored 1004 values", new String(printed, UTF_8).strip());
            for (int i = 0; i < keys.length; i++)
            {
                assertArrayEquals(values[i], store.get(keys[i]));
            }
            assertEquals(0, run(new byte[0], "export", "-e", endpoint));
            assertArrayEquals(before, printed);

            // A later line wins, as if each were put alone; a line that is none names itself.
            final String lines = "{\"key\":\"a\",\"value\":\"1\"}\n\n{\"key\":\"a\",\"value\":\"2\"}\n";
            assertEquals(0, run(lines.getBytes(UTF_8), "import", "-e", endpoint));
            assertEquals("2", store.get("a"));
            assertNotEquals(0, run((lines + "{\"key\":\"b\"}").getBytes(UTF_8), "import", "-e", endpoint));
            assertTrue(complaint.contains("line 4 is not as"), complaint);
            assertNotEquals(0, run("{\"key\":\"lock\",\"value\":\"\"}".getBytes(UTF_8), "import", "-e", endpoint));
            assertTrue(complaint.contains("line 1: there is a lock"), complaint);
        }
    }

    /** What an import prints as its result or its failure. An apostrophe stands for a quotation mark. */
    private String imported(final int code, final String lines, final Charset charset)
    {
        assertEquals(code, run(lines.replace('\'', '"').getBytes(charset), "import", "-e", endpoint),
            () -> lines + complaint);
        return (new String(printed, UTF_8) + complaint).strip();
    }

    @Test
    @Tag("long")
    void shouldImportJoinedFilesInEachEncodingOfUnicode()
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoint)))
        {
            for (final String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"))
            {
                // In UTF-16 these letters have the bytes of line ends.
                final String value = name + "\u010a\u0d0a\ud83d\ude00";
                assertEquals("stored 3 values", imported(0, "\ufeff{'key':'a','value':'1'}\ufeff{'key':'b','value':'" +
                    value + "'}\r\n\r\n{'key':'c','value':'','ttl':-1}", Charset.forName(name)));
                assertEquals(value, new KvClient(client).get("b"));
            }
        }
    }

    @Test
    void shouldImportTimeLimitsInTheOrderOfTheLines()
    {
        imported(0, "{'key':'a','value':'1','ttlMs':3600000}{'key':'a','value':'2'}\n" +
            "{'key':'b','value':'1'}\n{'key':'b','value':'2','ttlMs':3600000}", UTF_8);
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoint)))
        {
            final KvClient store = new KvClient(client);
            assertEquals("22", store.get("a") + store.get("b"));
            assertEquals(0, store.expiryNs("a".getBytes(UTF_8)));
            assertNotEquals(0, store.expiryNs("b".getBytes(UTF_8)));
        }
    }

    @Test
    void shouldImportWithOneCommandWhenAKeyExists()
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoint)))
        {
            final KvClient store = new KvClient(client);
            store.put("a", "old");
            store.put("b", "old");
            imported(0, "{'key':'a','value':'1'}\n{'key':'b','value':'2','ttlMs':3600000}", UTF_8);
            assertEquals("12", store.get("a") + store.get("b"));
            assertEquals(1, store.getEntry(new byte[]{'b'}).version() - store.getEntry(new byte[]{'a'}).version());
        }
    }

    /** These rows are too long for a transaction, and a few of them fill a page of the export. */
    @Test
    @Tag("long")
    void shouldImportAndExportWhenKeysAndValuesAreTheLongest()
    {
        final StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 10; i++)
        {
            lines.append("{\"key\":\"" + i + "k".repeat(KvCodec.MAX_KEY_LENGTH - 1) + "\",\"value\":\"" +
                Integer.toString(i).repeat(KvCodec.MAX_VALUE_LENGTH) + "\"}\n");
        }
        assertEquals("stored 10 values", imported(0, lines.toString(), UTF_8));
        assertTrue(lines.toString().equals(shown("export")));
    }

    @Test
    void shouldRefuseToImportWhatItWouldStoreWrongly()
    {
        Map.of(
            "{'key':'a','value':'1'} and more", "text outside",
            "{'key':'a','value':'1'}\0{'key':'b','value':'1'}", "zero byte",
            "{'key':'YQ==','create_revision':2,'mod_revision':2,'version':1,'value':'MQ=='}", "etcd",
            "{'header':{},'kvs':[]}", "etcd",
            "{'key':'a','flags':0,'value':'MQ=='}", "Consul",
            "[", "array",
            "{'db':0,'key':'a','ttl':60,'type':'string','value':'1'}", "ttlMs",
            "{'key':'a','value':'1','ttlMs':0}", "ttlMs",
            "{'key':'a','value':'1','ttlMs':1.5}", "ttlMs").forEach((line, cause) ->
            {
                final String said = imported(1, "\r\n" + line, UTF_8);
                assertTrue(said.contains("line 2 ") && said.contains(cause) && said.contains(" 0 values"), said);
            });
    }

    @Test
    void shouldSayHowMuchIsImportedWhenALineHasAnotherEncoding()
    {
        final StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 5_000; i++)
        {
            lines.append("{'key':'").append(i).append("','value':''}\n");
        }
        final String said = imported(1, lines + "{'key':'city','value':'Z\u00fcrich'}", StandardCharsets.ISO_8859_1);
        assertEquals(0, run(new byte[0], "export", "-e", endpoint));
        assertTrue(said.contains("line 5001 is not in UTF-8"), said);
        assertTrue(said.contains(" " + new String(printed, UTF_8).lines().count() + " values are stored"), said);
    }

    private String shown(final String command)
    {
        assertEquals(0, run(new byte[0], (command + " -e " + endpoint).split(" ")));
        return new String(printed, UTF_8);
    }

    @Test
    @Tag("long")
    void shouldEscapeControlCharactersOnlyForATerminal()
    {
        final String value = "\u001b[2J\u009b\r\u00fc\\\t\r\n";
        final String escaped = "\\x1b[2J\\u009b\\x0d\u00fc\\\t\r\n";
        assertEquals(0, run(value.getBytes(UTF_8), "put", "a", "-", "-e", endpoint));
        assertEquals(0, run(new byte[]{'x', (byte)0x9B}, "put", "b", "-", "-e", endpoint));
        assertEquals(value + "\n", shown("get a"));
        assertEquals("a\t" + value + "\n", shown("scan a"));
        System.setProperty("io.ukehi.terminal", "true");
        try
        {
            assertEquals(escaped + "\n", shown("get a"));
            assertEquals("a\t" + escaped + "\nb\tx\\x9b\n", shown("scan"));
            assertEquals(value, shown("get a --raw"));
            final String exported = shown("export a");
            assertEquals(-1, exported.indexOf(0x9B));
            assertEquals(value, new JSONObject(exported).getString("value"));
        }
        finally
        {
            System.clearProperty("io.ukehi.terminal");
        }
    }
}
