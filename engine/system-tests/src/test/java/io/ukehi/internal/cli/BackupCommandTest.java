package io.ukehi.internal.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCommand;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.push.Position;
import io.ukehi.raft.MemberState;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.ukehi.Await.await;
import static io.ukehi.Await.polling;
import static io.ukehi.BusyHost.ignoringDelays;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi backup} and {@code ukehi restore} with running members. */
@Timeout(180)
class BackupCommandTest
{
    private static final long WAIT_S = 180;
    private static final String TOKEN = "a token of a test";
    private static final int KEYS = 300;
    private static final int VALUE_LENGTH = 2_000;

    /** A put, by the index of its entry. */
    private record Put(String key, String value)
    {
    }

    @TempDir
    private Path root;

    private final int[] ports = FreePorts.pick(12);
    private final UkehiNode[] nodes = new UkehiNode[3];
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private String printed;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(nodes);
    }

    /** The old cluster has the first six ports, a new one elsewhere the others. */
    private String members(final int first)
    {
        return IntStream.of(1, 2, 3).mapToObj(id -> id + "=localhost:" + ports[first + id - 1] + ":" +
            ports[first + id + 2]).collect(Collectors.joining(","));
    }

    private String endpoint(final int first, final int id)
    {
        return id + "=localhost:" + ports[first + id + 2];
    }

    private String endpoints(final int first)
    {
        return IntStream.of(1, 2, 3).mapToObj(id -> endpoint(first, id)).collect(Collectors.joining(","));
    }

    private UkehiNode launch(final int id, final String members, final Path directory, final StateMachine state)
    {
        nodes[id - 1] = UkehiNode.launch(new NodeContext()
            .memberId(id)
            .members(members)
            .dataDirectoryName(directory.toString())
            .segmentLength(2 * 1024 * 1024)
            .httpEndpoint("localhost")
            .httpToken(TOKEN)
            .errorHandler(ignoringDelays(errors::add))
            .stateMachine(state));
        return nodes[id - 1];
    }

    private void launchAll(final String members, final Path directory)
    {
        for (int id = 1; id <= 3; id++)
        {
            launch(id, members, directory.resolve("node-" + id), new KvStateMachine());
        }
    }

    private int run(final String... args)
    {
        final Tool.Result result = Tool.type("", args);
        printed = result.printed();
        return result.code();
    }

    private static UkehiClient connect(final String endpoints)
    {
        return UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoints));
    }

    /** Writes until it is interrupted, and records what it was told is written. */
    private Thread write(final NavigableMap<Long, Put> written)
    {
        final String endpoints = endpoints(0);
        final Thread writer = new Thread(() ->
        {
            try (UkehiClient client = connect(endpoints))
            {
                final KvClient store = new KvClient(client);
                for (int i = 0; !Thread.currentThread().isInterrupted(); i++)
                {
                    final Put put = new Put("key" + i % KEYS, i + "-".repeat(VALUE_LENGTH));
                    written.put(store.put(put.key, put.value), put);
                }
            }
        });
        writer.start();
        return writer;
    }

    /** The state after all puts up to an index. */
    private static Map<String, Put> stateAt(final long index, final NavigableMap<Long, Put> written)
    {
        final Map<String, Put> state = new TreeMap<>();
        written.headMap(index, true).values().forEach(put -> state.put(put.key, put));
        return state;
    }

    private Map<String, Put> read(final String endpoints)
    {
        final Map<String, Put> state = new TreeMap<>();
        try (UkehiClient client = connect(endpoints))
        {
            for (final KvEntry entry : new KvClient(client).scan(null, null, new byte[0], 2 * KEYS))
            {
                final String key = new String(entry.key(), UTF_8);
                state.put(key, new Put(key, new String(entry.value(), UTF_8)));
            }
        }
        return state;
    }

    /** A member that has not been heard prevents new cluster limits. */
    @Test
    @Tag("long")
    void shouldKeepTheLimitOfTimersWhenRestoredWithoutAMember() throws Exception
    {
        launchAll(members(0), root.resolve("old"));
        assertEquals(0, run("put", "key", "old", "-e", endpoints(0), "--timeout", "30"), () -> printed);
        await(WAIT_S, () -> nodes[0].counter(NodeCounters.Kind.APPLIED_INDEX) > 1);
        final long limit = nodes[0].counter(NodeCounters.Kind.TIMER_LIMIT);
        assertTrue(limit < Services.MAX_TIMERS);
        final String file = root.resolve("backup").toString();
        assertEquals(0, run("backup", file, "-e", endpoint(0, 1), "--token", TOKEN), () -> printed);
        CloseHelper.closeAll(nodes);

        final Path directory = root.resolve("new");
        assertEquals(0, run("restore", file, "--members", members(6), "--directory", directory.toString()));
        final UkehiNode node = launch(1, members(6), directory.resolve("node-1"), new KvStateMachine());
        await(WAIT_S, () -> node.counter(NodeCounters.Kind.APPLIED_INDEX) > 1 &&
            node.counter(NodeCounters.Kind.TIMER_LIMIT) > 0 && MemberState.RECOVERING != node.state());
        assertEquals(limit, node.counter(NodeCounters.Kind.TIMER_LIMIT));
    }

    @Tag("long")
    @Tag("smoke")
    @Test
    void shouldRestoreTheStateAtItsIndexWhenTakenUnderWrites() throws Exception
    {
        launchAll(members(0), root.resolve("old"));
        final NavigableMap<Long, Put> written = new ConcurrentSkipListMap<>();
        final Thread writer = write(written);
        await(WAIT_S, () -> written.size() > 2 * KEYS);
        final Path[] files = new Path[3];
        final long[] indexes = new long[3];
        for (int id = 1; id <= 3; id++)
        {
            files[id - 1] = root.resolve("backup-" + id);
            final long before = written.lastKey();
            assertEquals(0, run("backup", files[id - 1].toString(), "-e", endpoint(0, id), "--token", TOKEN,
                "--output", "json"), () -> printed);
            final JSONObject told = new JSONObject(printed);
            indexes[id - 1] = told.getLong("index");
            // A follower may not know yet that the last one is committed.
            assertTrue(indexes[id - 1] >= before - KEYS, "it has what was there");
            assertTrue(told.getLong("bytes") > 10 * 32 * 1024, "several chunks");
            assertEquals(endpoint(0, 2).replaceAll("2=localhost:", ""),
                told.getJSONObject("members").getString("2").replaceAll(".*:", ""));
        }
        final long last = written.lastKey();
        await(WAIT_S, () -> written.lastKey() > last + 10);
        writer.interrupt();
        writer.join();
        CloseHelper.closeAll(nodes);

        for (int id = 1; id <= 3; id++)
        {
            final Path directory = root.resolve("new-" + id);
            assertEquals(0, run("restore", files[id - 1].toString(), "--members", members(6), "--directory",
                directory.toString()), () -> printed);
            launchAll(members(6), directory);
            assertEquals(stateAt(indexes[id - 1], written), read(endpoints(6)));
            assertEquals(0, run("put", "key1", "new", "-e", endpoints(6), "--timeout", "30"), () -> printed);
            CloseHelper.closeAll(nodes);
        }
        assertEquals(List.of(), errors.stream().map(Throwable::getMessage)
            .filter(text -> !text.contains(" waits for ")).toList());
    }

    @Tag("long")
    @Test
    void shouldKeepMembersOfTheOldClusterOut() throws Exception
    {
        launchAll(members(0), root.resolve("old"));
        assertEquals(0, run("put", "key", "value", "-e", endpoints(0), "--timeout", "30"), () -> printed);
        final Path file = root.resolve("backup");
        assertEquals(0, run("backup", file.toString(), "-e", endpoints(0), "--token", TOKEN), () -> printed);
        assertEquals(0, run("put", "key", "later", "-e", endpoints(0), "--timeout", "30"), () -> printed);
        await(WAIT_S, () -> Arrays.stream(nodes).allMatch(node -> node.counter(NodeCounters.Kind.APPLIED_INDEX) ==
            nodes[0].counter(NodeCounters.Kind.LAST_INDEX)));
        final String later = root.resolve("later").toString();
        assertEquals(0, run("backup", later, "-e", endpoints(0), "--token", TOKEN), () -> printed);
        CloseHelper.closeAll(nodes);

        // Member by member, as on three machines; but the third one still has its old data.
        final Path first = root.resolve("first");
        assertEquals(0, run("restore", file.toString(), "--members", members(0), "--member", "1", "--directory",
            first.toString(), "--output", "json"), () -> printed);
        final String identity = new JSONObject(printed).getString("clusterIdentity");
        final Path second = root.resolve("second");
        assertRefused("had another state", "restore", later, "--members", members(0), "--member", "2", "--directory",
            second.toString(), "--identity", identity);
        assertEquals(0, run("restore", later, "--members", members(0), "--member", "2", "--identity",
            "0123456789abcdef", "--dry-run"), "a script may make up its own identity");
        assertTrue(printed.contains("restoring the state after entry"), printed);
        assertEquals(0, run("restore", file.toString(), "--members", members(0), "--member", "2", "--directory",
            second.toString(), "--identity", identity), () -> printed);
        final UkehiNode old = launch(3, members(0), root.resolve("old/node-3"), new KvStateMachine());
        launch(1, members(0), first, new KvStateMachine());
        launch(2, members(0), second, new KvStateMachine());
        await(WAIT_S,
            () -> errors.stream().anyMatch(error -> error.getMessage().contains("belongs to cluster " + identity)));
        await(WAIT_S, () -> nodes[0].isLeader() || nodes[1].isLeader());
        assertEquals(-1, old.leaderId());
        assertEquals(1, run("status", "-e", endpoints(0)), () -> printed);
        assertTrue(printed.contains("cluster " + identity + ": member 1, 2"), printed);
        // Its fencing tokens are higher than those that the old cluster gave after the backup.
        assertTrue(nodes[0].term() > 1_000_000 && old.term() < 1_000_000, () -> nodes[0].term() + " " + old.term());
        // A client refuses to choose between two clusters.
        old.close();
        final String endpoints = endpoint(0, 1) + "," + endpoint(0, 2);
        assertEquals(0, run("get", "key", "-e", endpoints, "--timeout", "30"), () -> printed);
        assertEquals("value", printed.strip());
    }

    @Test
    void shouldRefuseAndSayWhyWhenAskedForTheImpossible() throws Exception
    {
        launch(1, endpoint(0, 1).replace("localhost", "localhost:" + ports[0]), root.resolve("node"),
            new KvStateMachine());
        final String file = root.resolve("backup").toString();
        final String[] members = {"--members", members(6)};
        assertEquals(0, run("put", "key", "value", "-e", endpoint(0, 1), "--timeout", "30"), () -> printed);
        assertRefused("needs the token", "backup", file, "-e", endpoint(0, 1), "--token", "");
        assertRefused("token is missing or wrong", "backup", file, "-e", endpoint(0, 1), "--token", "another one");
        assertRefused("no member answers over HTTP", "backup", file, "-e", endpoint(0, 2), "--token", TOKEN);
        assertFalse(Files.exists(Path.of(file)));
        final Path tokenFile = Files.writeString(root.resolve("token"), TOKEN + "\n");
        assertEquals(0, run("backup", file, "-e", endpoint(0, 1), "--token", "@" + tokenFile), () -> printed);
        assertEquals(0, run("backup", "--check", file), () -> printed);

        final Path directory = root.resolve("new");
        final String[] where = {"--directory", directory.toString()};
        assertRefused("must be named once", "restore", file, "--members", members(6) + "," + members(6), where[0],
            where[1]);
        assertRefused("does not name member 4", "restore", file, members[0], members[1], "--member", "4");
        assertRefused("goes with --member", "restore", file, members[0], members[1], "--identity", "4711");
        final byte[] bytes = Files.readAllBytes(Path.of(file));
        final Path partial = Files.write(root.resolve("partial"), Arrays.copyOf(bytes, bytes.length - 1));
        assertRefused("incomplete", "restore", partial.toString(), members[0], members[1], where[0], where[1]);
        assertRefused("incomplete", "backup", "--check", partial.toString());
        bytes[8192 + 40] ^= 1;
        final Path damaged = Files.write(root.resolve("damaged"), bytes);
        assertRefused("damaged", "restore", damaged.toString(), members[0], members[1], where[0], where[1]);
        assertFalse(Files.exists(directory));
        Files.createDirectories(directory.resolve("node-2"));
        Files.writeString(directory.resolve("node-2/mine"), "of somebody else");
        assertRefused("node-2 is not empty", "restore", file, members[0], members[1], where[0], where[1]);
        assertFalse(Files.exists(directory.resolve("node-1")));
    }

    private void assertRefused(final String reason, final String... args)
    {
        assertNotEquals(0, run(args), () -> printed);
        assertTrue(printed.contains(reason), printed);
    }

    @Test
    void shouldSayWhatToDoWhenTheStateMachineHasNoSnapshots() throws Exception
    {
        final StateMachine counting = new StateMachine()
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
                final Reply reply)
            {
                reply.length(0);
            }
        };
        final UkehiNode node = launch(
            1, endpoint(0, 1).replace("localhost", "localhost:" + ports[0]), root.resolve("node"), counting);
        await(WAIT_S, node::isLeader);
        node.submit(new UnsafeBuffer(new byte[8]), 0, 8).get();
        assertRefused("copy its data directory", "backup", root.resolve("backup").toString(), "-e", endpoint(0, 1),
            "--token", TOKEN);
    }

    @Tag("long")
    @Test
    void shouldTellReadersThatTheirPositionsAreFromAnotherHistory() throws Exception
    {
        launchAll(members(0), root.resolve("old"));
        assertEquals(0, run("put", "key", "value", "-e", endpoints(0), "--timeout", "30"), () -> printed);
        final String file = root.resolve("backup").toString();
        assertEquals(0, run("backup", file, "-e", endpoints(0), "--token", TOKEN), () -> printed);
        assertEquals(0, run("tail", "--from", "1", "--count", "1", "--positions", "-e", endpoints(0)), () -> printed);
        final String position = printed.split("\t")[0];
        final List<String> heard = new ArrayList<>();
        final LogListener model = new LogListener()
        {
            @Override
            public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int at, final int length)
            {
                heard.add(new String(KvCommand.read(buffer, at, length).key(), UTF_8));
            }

            @Override
            public void onOtherHistory(final Position stored)
            {
                heard.add("other history");
            }

            @Override
            public SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
            {
                return (buffer, offset, length) -> {};
            }
        };
        try (LogSubscriber live = LogSubscriber.from(
            new ClientContext().embeddedDriver(true).endpoints(endpoints(0)), 1);
            UkehiClient client = connect(endpoints(0)))
        {
            await(WAIT_S, polling(() -> live.poll(model), () -> !heard.isEmpty()));
            CloseHelper.closeAll(nodes);
            assertEquals(0, run("restore", file, "--members", members(0), "--directory", root + "/new"), () -> printed);
            launchAll(members(0), root.resolve("new"));
            await(WAIT_S, polling(() -> client.poll(null), () -> client.leaderId() > 0 && client.term() > 1_000_000));
            new KvClient(client).put("later", "value");
            await(WAIT_S, polling(() -> live.poll(model), () -> heard.contains("later")));
            assertEquals(List.of("key", "other history", "later"), heard);
        }
        for (final String from : List.of(position, "1000"))
        {
            assertNotEquals(0, run("tail", "--from", from, "-e", endpoints(0), "--timeout", "30"));
            assertTrue(printed.contains("is not in this cluster's history"), printed);
            assertNotEquals(0, run("watch", "key", "--from", from, "-e", endpoints(0), "--timeout", "30"));
            assertTrue(printed.contains("is not in this cluster's history"), printed);
        }

        final byte[] earlier = Files.readAllBytes(Path.of(file));
        assertEquals(0, run("backup", file, "-e", endpoints(0), "--token", TOKEN), () -> printed);
        final String kept = printed.lines().filter(line -> line.contains("stays as ")).findFirst().orElseThrow();
        assertArrayEquals(earlier, Files.readAllBytes(Path.of(kept.substring(kept.indexOf(file)))));
        assertEquals(0, run("backup", file, "-e", endpoints(0), "--token", TOKEN), () -> printed);
        assertFalse(printed.contains("stays as "), printed);
    }
}
