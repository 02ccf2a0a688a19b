package io.ukehi.internal.cli;

import static io.ukehi.BusyHost.ignoringDelays;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.internal.archive.Archive;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Blocks;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.ConfigurationException;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for an archive, with embedded members that write one. */
@Timeout(120)
class ArchiveCommandsTest
{
    @TempDir
    private Path root;
    private final LocalMembers local = new LocalMembers(1);
    private final String members = local.members();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private UkehiGroups groups;
    private String printed;

    @AfterEach
    void close()
    {
        CloseHelper.close(groups);
        groups = null;
    }

    private String archive()
    {
        return root.resolve("archive").toString();
    }

    private void launch(final String directory, final int groupCount, final UnaryOperator<NodeContext> settings)
    {
        groups = UkehiGroups.launch(id -> settings.apply(local.context(1, root.resolve(directory))
            .groups(groupCount)
            .archiveDirectoryName(archive())
            .httpEndpoint("localhost")
            .errorHandler(ignoringDelays(errors::add))
            .stateMachine(KvStateMachine.oneOf(groupCount))));
    }

    /** A busy machine can make any command slow. */
    private int run(final String... args)
    {
        final Tool.Result result = Tool.type("", args);
        printed = result.printed();
        return result.code();
    }

    /** Returns the index of the command. */
    private long put(final int group, final String key, final String value)
    {
        final UnsafeBuffer keyBytes = new UnsafeBuffer(key.getBytes(UTF_8));
        final UnsafeBuffer valueBytes = new UnsafeBuffer(value.getBytes(UTF_8));
        final UnsafeBuffer command = new UnsafeBuffer(new byte[valueBytes.capacity() + 1024]);
        final int length =
            KvCodec.encodePut(command, 0, keyBytes, 0, keyBytes.capacity(), valueBytes, 0, valueBytes.capacity());

        return groups.group(group).submit(command, 0, length).join().index();
    }

    private JSONObject status()
    {
        run("status", "-e", local.endpoints(), "--output", "json");

        return new JSONObject(printed).getJSONArray("members").optJSONObject(0, new JSONObject());
    }

    private List<Path> files(final String ending) throws IOException
    {
        try (Stream<Path> files = Files.walk(Path.of(archive())))
        {
            return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
        }
    }

    @Test
    void shouldArchiveEachGroupUpToItsLastCommandWhenTheMemberStops() throws IOException
    {
        launch("data", 2, context -> context);
        put(0, "a", "1");
        put(1, "b", "1");
        final long index = put(1, "b", "2");
        close();

        assertEquals(0, run("archive", archive(), "--output", "json"), () -> printed);
        final List<JSONObject> histories = printed.lines().map(JSONObject::new).toList();
        assertEquals(2, histories.size());
        assertTrue(histories.getLast().getJSONArray("spans").getJSONObject(0).getLong("lastIndex") >= index);
        assertEquals(List.of(), errors);

        final Path file = files(".seg").getLast();
        Files.write(file, new byte[1], StandardOpenOption.APPEND);
        assertEquals(0, run("archive", archive(), "--quick"), () -> printed);
        assertEquals(1, run("archive", archive()));
        assertTrue(printed.contains(file + " is damaged"), printed);

        IoUtil.delete(Path.of(archive(), "group-1-of-2").toFile(), false);
        assertEquals(1, run("archive", archive()));
        assertTrue(printed.contains("no history of the groups [1]"), printed);
    }

    private int restore(final String directory, final String... more)
    {
        return run(Stream.concat(Stream.of("restore", archive(), "--members", members, "--member", "1", "--directory",
            root.resolve(directory).toString()), Stream.of(more)).toArray(String[]::new));
    }

    private String get(final int group, final String key)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[1024]);
        final int length = KvCodec.encodeGet(command, 0, new UnsafeBuffer(key.getBytes(UTF_8)), 0, key.length());
        final byte[] bytes = groups.group(group).submit(command, 0, length).join().reply();
        final KvReplyDecoder reply = new KvReplyDecoder();
        assertTrue(reply.wrap(new UnsafeBuffer(bytes), 0, bytes.length));

        return new String(bytes, reply.valueOffset(), reply.valueLength(), UTF_8);
    }

    /** Cluster time may differ from the wall clock a little. */
    private static String pause() throws InterruptedException
    {
        Thread.sleep(200);
        final Instant now = Instant.now();
        Thread.sleep(200);

        return now.toString();
    }

    @Tag("long")
    @Test
    void shouldRestoreAllGroupsToATimeAndBeginAnotherHistory() throws Exception
    {
        launch("data", 2, context -> context.clusterId(77));
        put(0, "a", "good");
        put(1, "b", "good");
        final String time = pause();
        put(0, "a", "bad");
        put(1, "b", "bad");
        close();
        final List<Path> files = files(".seg");

        assertEquals(1, restore("new", "--to", "3"));
        assertTrue(printed.contains("each group has its own indexes"), printed);
        assertEquals(0, restore("new", "--to", time, "--to", "1=latest"), () -> printed);
        assertTrue(printed.matches("(?s).*last command is entry .*agood.*bbad.*begins with the state.*"), printed);
        launch("new", 2, context -> context.clusterId(77));
        assertEquals(List.of("good", "bad"), List.of(get(0, "a"), get(1, "b")));
        close();

        assertEquals(List.of(), errors);
        assertEquals(0, run("archive", archive()), () -> printed);
        assertTrue(files(".seg").containsAll(files));
        assertEquals(0, restore("third", "--to", time, "--dry-run"), () -> printed);
    }

    private List<String> valuesOfReplay(final String... more)
    {
        assertEquals(0, run(Stream.concat(Stream.of("replay", archive(), "--key", "a"), Stream.of(more))
            .toArray(String[]::new)), () -> printed);
        return printed.lines().filter(line -> line.startsWith("{"))
            .map(line -> (String)new JSONObject(line).query("/rows/0/value")).toList();
    }

    private List<JSONObject> histories()
    {
        assertEquals(0, run("archive", archive(), "--output", "json"), () -> printed);
        return printed.lines().map(JSONObject::new).toList();
    }

    private static String identityOf(final JSONObject history)
    {
        return Path.of(history.getString("history")).getFileName().toString();
    }

    @Tag("long")
    @Test
    void shouldFollowOneLineThroughTwoRestores() throws Exception
    {
        launch("data", 1, context -> context);
        final long index = put(0, "a", "good");
        put(0, "a", "bad");
        final String undone = pause();
        put(0, "a", "worse");
        close();
        assertEquals(0, restore("second", "--to", "" + index), () -> printed);
        assertTrue(printed.matches("(?s).*last command is entry .*agood.*first command left out is .*abad.*"), printed);
        launch("second", 1, context -> context);
        final long secondIndex = put(0, "a", "second");
        put(0, "a", "bad again");
        close();

        assertEquals(1, restore("third", "--to", undone));
        assertTrue(printed.contains("histories of several clusters"), printed);
        assertEquals(0, restore("third", "--to", "" + secondIndex, "--cluster", identityOf(histories().getLast())));
        launch("third", 1, context -> context);
        put(0, "a", "third");
        close();

        final List<JSONObject> tree = histories();
        assertEquals(List.of(true, true, false), tree.stream().map(one -> one.getBoolean("isGivenUp")).toList());
        assertEquals(identityOf(tree.get(0)), tree.get(1).getString("parent"));
        assertEquals(identityOf(tree.get(1)), tree.get(2).getString("parent"));
        assertEquals(secondIndex, tree.get(2).getLong("parentIndex"));
        assertEquals(List.of("good", "second", "third"), valuesOfReplay());
        assertTrue(printed.contains("continues " + identityOf(tree.get(0)) + " after entry " + index), printed);
        assertEquals(List.of("good", "bad", "worse"), valuesOfReplay("--cluster", identityOf(tree.get(0))));
        assertEquals(List.of(), errors);
    }

    /** Gives a stopped member a block of puts of the key "a". Returns the index of the first. */
    private long appendBlock(final String directory, final String... values)
    {
        final Path path = root.resolve(directory);
        final UnsafeBuffer command = new UnsafeBuffer(new byte[1024]);
        final List<byte[]> bodies = Stream.of(values).map(value -> Arrays.copyOf(command.byteArray(), KvCodec.encodePut(
            command, 0, new UnsafeBuffer("a".getBytes(UTF_8)), 0, 1, new UnsafeBuffer(value.getBytes(UTF_8)), 0,
            value.length()))).toList();
        final LogConfig config = new LogConfig().logId(WalReader.inspect(path).identity().logId());
        try (FileStorage storage = FileStorage.open(path);
            SegmentedLog log = SegmentedLog.open(storage, config, () -> 0))
        {
            final long index = log.append(EntryType.COMMAND, log.lastTerm(), log.lastToken() + 1,
                log.lastClusterTimeNs(), Blocks.of(EntryType.COMMAND, -1, 1, 0, bodies));
            log.onCommit(index + 1);
            return index;
        }
    }

    private List<JSONObject> dump(final String directory)
    {
        assertEquals(0, run("wal", "dump", root.resolve(directory).toString(), "--json"), () -> printed);
        return printed.lines().map(JSONObject::new).toList();
    }

    @Test
    void shouldDumpSalvageAndReplayEachCommandOfABlock()
    {
        launch("data", 1, context -> context.archiveDirectoryName(null));
        put(0, "a", "0");
        close();
        final long index = appendBlock("data", "1", "two", "3");

        final List<JSONObject> entries = dump("data");
        assertEquals(index + 2, entries.size());
        for (int i = 0; i < 3; i++)
        {
            final JSONObject entry = entries.get((int)index - 1 + i);
            final byte[] payload = Base64.getDecoder().decode(entry.getString("payload"));
            assertEquals(index + i, entry.getLong("index"));
            assertEquals(Long.decode(entries.get((int)index - 2).getString("token")) + 1 + i,
                Long.decode(entry.getString("token")));
            assertEquals(1 + i, new UnsafeBuffer(payload).getLong(Long.BYTES), "its own correlation id");
            assertTrue(new String(payload, UTF_8).endsWith(List.of("a1", "atwo", "a3").get(i)));
        }

        assertEquals(0, run("wal", "salvage", root + "/data", root + "/copy"), () -> printed);
        assertEquals(entries.toString(), dump("copy").toString());
        try (WalReader data = WalReader.open(root.resolve("data"));
            WalReader copy = WalReader.open(root.resolve("copy")))
        {
            assertEquals(data.report().lastIndex(), copy.report().lastIndex());
            assertTrue(data.tail().isSame(copy.tail()), "the same frames as the other members have");
        }

        assertEquals(0, run("replay", root + "/data", "--table", "1"), () -> printed);
        assertTrue(printed.contains("\"value\":\"two\""), "the recorded commit index ends the replay: " + printed);
    }

    @Test
    void shouldRestoreTwiceIntoTheMiddleOfABlock()
    {
        launch("data", 1, context -> context);
        put(0, "a", "0");
        close();
        final long index = appendBlock("data", "1", "2", "3", "bad", "worse");
        launch("data", 1, context -> context);
        put(0, "b", "later");
        close();
        final String first = identityOf(histories().getFirst());
        assertEquals(List.of("2", "3"), valuesOfReplay("--from", "" + (index + 1), "--to", "" + (index + 2)));

        assertEquals(0, restore("second", "--to", "" + (index + 2)), () -> printed);
        assertTrue(printed.matches("(?s).*last command is entry .*a3.*first command left out is .*abad.*"), printed);
        assertTrue(printed.contains("leaves out 3 commands"), printed);
        launch("second", 1, context -> context);
        put(0, "a", "second");
        close();
        assertEquals(index + 2, histories().getLast().getLong("parentIndex"));
        assertEquals(List.of("0", "1", "2", "3", "second"), valuesOfReplay());

        assertEquals(0, restore("third", "--to", "" + (index + 1)), () -> printed);
        launch("third", 1, context -> context);
        put(0, "a", "third");
        close();
        assertEquals(3, histories().size());
        assertEquals(List.of("0", "1", "2", "third"), valuesOfReplay());
        assertEquals(List.of("0", "1", "2", "3", "bad", "worse"), valuesOfReplay("--cluster", first));
        assertEquals(List.of(), errors);
    }

    @Tag("long")
    @Test
    void shouldRestoreAMemberAfterTheOthersHaveStarted() throws IOException
    {
        launch("data", 1, context -> context);
        put(0, "a", "good");
        close();
        assertEquals(0, restore("early", "--to", "latest", "--output", "json"), () -> printed);
        final JSONObject first = new JSONObject(printed.lines().toList().getLast());
        launch("early", 1, context -> context);
        put(0, "a", "new");
        final long term = groups.group(0).term();
        close();
        // A late restore must not count the terms of its own cluster, or it would wait for the clock to pass them.
        final List<JSONObject> tree = histories();
        final Path original = Path.of(tree.getFirst().getString("history"));
        final long own = HexFormat.fromHexDigitsToLong(identityOf(tree.getLast()));
        assertEquals(term, Archive.newestTermBeside(original, identity -> false));
        assertTrue(Archive.newestTermBeside(original, identity -> identity == own) < Terms.FIRST_TIMED);

        assertEquals(0, restore("late", "--to", "" + first.getLong("index"),
            "--identity", first.getString("clusterIdentity")), () -> printed);
        launch("late", 1, context -> context.archiveDirectoryName(null));
        assertEquals("good", get(0, "a"));
        // Each restore takes its term from the clock, and the election adds one.
        final long lateTerm = groups.group(0).term();
        assertTrue(lateTerm >= term && lateTerm <= Terms.at(System.currentTimeMillis()) + 1, lateTerm + ", " + term);
    }

    @Tag("long")
    @Test
    void shouldLeaveTheArchiveAloneInARehearsal() throws IOException
    {
        launch("data", 1, context -> context);
        put(0, "a", "real");
        close();
        final List<Path> files = files("");

        assertEquals(0, restore("test", "--to", "latest", "--rehearsal"), () -> printed);
        launch("test", 1, context -> context);
        assertEquals("real", get(0, "a"));
        put(0, "a", "test");
        assertEquals(0, run("status", "-e", local.endpoints()));
        assertTrue(printed.contains("a rehearsal"), printed);
        close();
        assertEquals(0, run("recover-quorum", "--alone", "--yes", root.resolve("test").toString()), () -> printed);
        launch("test", 1, context -> context);
        put(0, "a", "recovered");
        close();
        assertEquals(files, files(""));
        assertEquals(List.of(), errors);
    }

    @Tag("long")
    @Test
    void shouldContinueTheLineAfterARecoveryOfTheQuorum()
    {
        launch("data", 1, context -> context);
        put(0, "a", "before");
        close();
        assertEquals(0, run("recover-quorum", "--alone", "--yes", root.resolve("data").toString()), () -> printed);
        assertEquals(0, run("wal", "verify", root.resolve("data").toString()), () -> printed);
        launch("data", 1, context -> context);
        put(0, "a", "after");
        close();

        assertEquals(identityOf(histories().getFirst()), histories().getLast().getString("parent"));
        assertEquals(List.of("before", "after"), valuesOfReplay());
        assertEquals(List.of(), errors);
    }

    @Tag("long")
    @Test
    void shouldRestoreAnUndoneEntryOnlyForThoseWhoNameItsHistory() throws IOException
    {
        launch("data", 1, context -> context);
        final String good = Long.toString(put(0, "a", "good"));
        final String undone = Long.toString(IntStream.range(0, 10).mapToLong(i -> put(0, "a", "bad")).max().orElse(0));
        close();
        final String old = identityOf(histories().getFirst());
        assertEquals(1, restore("new", "--to", good, "--identity", old));
        assertTrue(printed.contains("use --cluster"), printed);
        assertEquals(1, restore("new", "--to", "latest", "--to", good));
        assertTrue(printed.contains("follows another --to"), printed);
        assertEquals(0, restore("new", "--to", good), () -> printed);
        launch("new", 1, context -> context);
        put(0, "a", "better");
        close();

        assertEquals(1, restore("again", "--to", undone, "--dry-run"));
        assertTrue(printed.contains("has undone entry " + undone) && printed.contains("--cluster " + old), printed);
        assertEquals(0, restore("again", "--to", undone, "--dry-run", "--cluster", old), () -> printed);
        assertEquals(0, restore("again", "--to", good, "--dry-run"), () -> printed);
    }

    @Tag("long")
    @Test
    void shouldRestoreFromAnOlderStateWhenTheNearestSnapshotIsDamaged() throws IOException
    {
        launch("data", 1, context -> context);
        put(0, "a", "first");
        assertEquals(0, run("snapshot", "1", "-e", local.endpoints()), () -> printed);
        Await.await(() -> 0 == run("archive", archive(), "--quick") && printed.contains(" 1 snapshots"));
        put(0, "b", "second");
        close();
        final Path snapshot = files(".backup").getFirst();
        Files.write(snapshot, Arrays.copyOf(Files.readAllBytes(snapshot), 100));

        assertEquals(0, restore("new", "--to", "latest"), () -> printed);
        assertTrue(printed.contains("begins at an older state") && printed.contains(snapshot.toString()), printed);
        launch("new", 1, context -> context);
        assertEquals(List.of("first", "second"), List.of(get(0, "a"), get(0, "b")));
    }

    private void purgeTheLogWithoutAnArchive()
    {
        launch("data", 1, context -> context.archiveDirectoryName(null).snapshotEntries(5).snapshotTailEntries(0)
            .snapshotLagEntries(0).snapshotLogPercent(0));
        while (groups.group(0).counter(NodeCounters.Kind.FIRST_INDEX) <= 1)
        {
            put(0, "long", "x".repeat(200_000));
        }
        close();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldReportAGapOnlyIfANewArchiveBeginsAfterEntriesOfItsOutage(final int snapshotCount) throws IOException
    {
        purgeTheLogWithoutAnArchive();
        Files.createFile(Path.of(archive()));
        launch("data", 1, context -> context);
        final long index = put(0, "a", "during the outage");
        if (snapshotCount > 0)
        {
            assertEquals(0, run("snapshot", "1", "-e", local.endpoints()), () -> printed);
            Await.await(() -> groups.group(0).counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= index);
        }
        Await.await(() -> !status().isNull("archiveProblem"));
        Files.delete(Path.of(archive()));
        Await.await(() -> status().optLong("archivedIndex") >= index);

        assertEquals(snapshotCount, status().getLong("archiveGapCount"), errors::toString);
    }

    @Tag("long")
    @Test
    void shouldRestoreFromASnapshotForAClusterThatAMemberCanJoin() throws Exception
    {
        purgeTheLogWithoutAnArchive();
        launch("data", 1, context -> context);
        put(0, "a", "first");
        Await.await(() -> status().optLong("archivedIndex") > 0);
        assertEquals(0, status().getLong("archiveGapCount"));
        assertEquals(0, run("rules-version", "hold", "-e", local.endpoints()), () -> printed);
        final long index = put(0, "a", "good");
        put(0, "a", "bad");
        close();

        assertEquals(0, run("replay", archive(), "--key", "a"), () -> printed);
        assertEquals(List.of("first", "good", "bad"), printed.lines().filter(line -> line.startsWith("{"))
            .map(line -> new JSONObject(line).query("/rows/0/value")).toList());
        for (final String path : List.of(archive(), root.resolve("data").toString()))
        {
            assertEquals(0, run("replay", path, "--table", "1", "--to", Long.toString(index)), () -> printed);
            assertTrue(printed.startsWith("{\"table\":1,\"key\":\"a\",\"value\":\"good\"}\n" +
                "{\"table\":1,\"key\":\"long\",\"value\":\"xx"), path);
        }
        assertEquals(0, run("replay", files(".backup").getFirst().toString(), "--table", "1"), () -> printed);
        assertTrue(printed.contains("\"key\":\"long\""));

        final String first = files(".backup").getFirst().getParent().getFileName().toString();
        assertEquals(1, restore("new", "--to", "1"));
        assertTrue(printed.matches("(?s).*index 1 is not covered.*covers entries \\d+ to .*"), printed);
        assertEquals(0, restore("new", "--to", Long.toString(index), "--dry-run"));
        assertFalse(Files.exists(root.resolve("new")));
        assertEquals(0, restore("new", "--to", Long.toString(index), "--output", "json"), () -> printed);
        final String identity = new JSONObject(printed.lines().toList().getLast()).getString("clusterIdentity");
        assertEquals(1, restore("other", "--to", "latest", "--identity", identity));
        assertTrue(printed.contains("had other entries"), printed);
        assertEquals(1, run("restore", archive(), "--members", members.replace("localhost", "127.0.0.1"),
            "--member", "1", "--directory", root + "/other", "--to", Long.toString(index), "--identity", identity));
        assertTrue(printed.contains("the same text for --members"), printed);
        assertEquals(0, restore("other", "--to", Long.toString(index), "--identity", identity), () -> printed);

        assertOnlyIdentity(identity, root.resolve("new"));
        launch("new", 1, context -> context);
        assertEquals(List.of("good", "x".repeat(200_000)), List.of(get(0, "a"), get(0, "long")));
        final long term = groups.group(0).term();
        assertTrue(term > Terms.SKIPPED);
        Await.await(() -> 1 == groups.group(0).counter(NodeCounters.Kind.RULES_VERSION_HELD));
        final long lastIndex = put(0, "a", "wrong again");
        Await.await(() -> status().optLong("archivedIndex") >= lastIndex);
        close();

        // A second restore to the same moment must not repeat the fencing tokens of the first.
        assertEquals(0, restore("again", "--to", Long.toString(index), "--cluster", first), () -> printed);
        launch("again", 1, context -> context);
        put(0, "a", "again");
        assertTrue(groups.group(0).term() > term + Terms.skipAfter(term));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldRefuseTheTimeOfTheCrashAfterARestoreAndSayWhatLatestLeavesOut() throws Exception
    {
        launch("first", 1, context -> context);
        final long placed = put(0, "a", "placed");
        put(0, "a", "paid");
        close();
        final String crash = pause();
        assertEquals(0, restore("second", "--to", Long.toString(placed)), () -> printed);
        launch("second", 1, context -> context);
        put(0, "other", "command");
        close();

        final String first = identityOf(histories().getFirst());
        assertEquals(1, run("replay", archive(), "--to", crash));
        assertTrue(printed.contains("is not known"), printed);
        assertEquals(1, restore("third", "--to", crash));
        assertTrue(printed.contains("--cluster " + first + " --to "), printed);

        assertEquals(0, restore("third", "--to", "latest", "--dry-run"), () -> printed);
        final String options = printed.replaceFirst("(?s).*leaves out 1 command of \\S+: .*? use ([^\n]+).*", "$1");
        assertEquals(List.of("placed", "paid"), valuesOfReplay(options.split(" ")));
        assertTrue(printed.contains("leaves out 1 command of "), printed);
    }

    @Test
    void shouldTakeOffForNoArchiveAndRefuseOn()
    {
        launch("first", 1, context -> context.archiveDirectoryName("Off"));
        put(0, "a", "1");
        assertFalse(status().has("archivedIndex"));
        close();
        assertThrows(ConfigurationException.class, () -> launch("first", 1, on -> on.archiveDirectoryName("on")));
    }

    /** A member that joins learns the identity from whichever configuration it gets first. */
    private static void assertOnlyIdentity(final String identity, final Path directory)
    {
        try (WalReader log = WalReader.open(directory))
        {
            final List<String> identities = new ArrayList<>();
            while (log.next())
            {
                final DirectBuffer payload = log.entry().payload();
                if (EntryType.CONFIGURATION == log.entry().type())
                {
                    identities.add(Output.hex(Configuration.decode(payload, 0, payload.capacity()).identity()));
                }
            }
            assertEquals(Set.of(identity), Set.copyOf(identities));
        }
    }

    @Test
    void shouldFindAWordOfAKey()
    {
        launch("data", 1, context -> context);
        Stream.of("order/4711", "order/47110", "4711", "x4711").forEach(key -> put(0, key, "v"));
        close();

        assertEquals(1, run("replay", archive(), "--from", "2100-01-01 0:00", "--to", "2101-01-01 0:00"));
        assertEquals(0, run("replay", archive(), "--key", "4711", "--from", "2001-1-1 0:00", "--to", "2100-1-1 0:00"));
        assertTrue(printed.contains("the replay begins there") && printed.contains("the replay ends there"), printed);
        assertEquals(List.of("order/4711", "4711"), printed.lines().filter(line -> line.startsWith("{"))
            .map(line -> new JSONObject(line).query("/rows/0/key")).toList());
        assertEquals(0, run("replay", archive(), "--table", "1", "--to", "2100-01-01"), () -> printed);
        assertTrue(printed.contains("x4711") && printed.matches("(?s).*Entry \\d+ is of \\d{4}-.*"), printed);
        assertEquals(1, run("replay", archive(), "--to", "1", "--quiet"));
        assertTrue(printed.contains("No check was compared"), printed);
    }

    @Test
    void shouldRestoreNothingWhenAFileIsDamagedOrMissing() throws IOException
    {
        for (int i = 0; i < 3; i++)
        {
            launch("data", 1, context -> context);
            put(0, "a", "b");
            close();
        }
        final List<Path> files = files(".seg");
        Files.write(files.get(1), new byte[1], StandardOpenOption.APPEND);
        assertEquals(1, restore("new", "--to", "latest"));
        assertTrue(printed.contains(files.get(1) + " is damaged"), printed);

        Files.delete(files.get(1));
        assertEquals(1, restore("new", "--to", "latest"));
        assertTrue(printed.contains("are missing, between " + files.get(0) + " and " + files.get(2)), printed);
        assertFalse(printed.contains("write latest"), printed);
        assertEquals(1, restore("new"));
        assertTrue(printed.contains("add --to"), printed);
        assertFalse(Files.exists(root.resolve("new")));
    }

    @Tag("long")
    @Test
    void shouldShowTheLagAndGoOnWhileTheArchiveCannotBeWritten() throws IOException
    {
        Files.createFile(Path.of(archive()));
        launch("data", 1, context -> context);
        final long index = put(0, "a", "1");
        Await.await(() -> status().optLong("archiveLagSeconds") >= 2);
        assertEquals(0, run("status", "-e", local.endpoints()));
        assertTrue(printed.contains(" s behind. It fails: " + archive() + " is in the way"), printed);
        assertTrue(groups.group(0).metrics().stream()
            .anyMatch(metric -> "ukehi_archive_lag_seconds".equals(metric.name()) && metric.value() >= 2));

        Files.delete(Path.of(archive()));
        Await.await(() -> status().optLong("archivedIndex") >= index && status().isNull("archiveProblem"));
        assertEquals(1, errors.size(), errors::toString);
    }
}
