package io.ukehi.internal.replica;

import io.ukehi.client.MemberStatus;
import io.ukehi.client.SenderStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.cli.offline.ArchiveCommand;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Settlement;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.replay.ArchiveReader;
import io.ukehi.replay.Replay;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A log of 0.8.0 with blocks and a branch opens whole, and so do its archive and its backup. */
@Timeout(60)
class ReleasedBlocksTest extends ReleasedData
{
    private static final long BRANCH_INDEX = 514;
    private static final long LOCK_INDEX = 1026;
    private static final int PUTS_OF_EACH_WAY = 300;

    /** The version of each key, which is the index of its put. */
    private Map<String, Long> versions;

    private record Frame(long index, int type, int count, ByteBuffer payload)
    {
    }

    @BeforeEach
    void unpack() throws IOException
    {
        copy("9e71488ef-blocks", "blocks");
        versions = Files.readAllLines(directory.resolve("versions")).stream().map(line -> line.split(" "))
            .collect(toMap(words -> words[0], words -> Long.valueOf(words[1])));
        assertEquals(5 * PUTS_OF_EACH_WAY, versions.size());
    }

    /** The other tests would also pass with data that lacks these formats. */
    @ParameterizedTest
    @ValueSource(strings = {"store", "archive"})
    void shouldHaveLongBlocksOfEachTypeABranchAndAnAbandonedSession(final String source) throws IOException
    {
        final List<Frame> frames = frames(source);
        assertEquals(reportedIndex("last"), frames.stream().mapToInt(Frame::count).sum());
        assertEquals(
            Set.of(EntryType.COMMAND, EntryType.SESSION_COMMAND, EntryType.KEYED_COMMAND, EntryType.NUMBERED_COMMAND,
            EntryType.NEXT_NUMBER_COMMAND),
            frames.stream().filter(frame -> frame.count >= 20).map(Frame::type).collect(toSet()));
        assertEquals(Map.of(BRANCH_INDEX, position("kept").history() ^ position("branched").history()),
            frames.stream().filter(frame -> EntryType.NO_OP == frame.type && 24 == frame.payload.limit())
            .collect(toMap(Frame::index, frame -> frame.payload.getLong(16))));
        assertEquals(1, frames.stream()
            .filter(frame -> EntryType.SESSION_CLOSE == frame.type && 9 == frame.payload.limit()).count());
    }

    @ParameterizedTest
    @CsvSource({"store, last", "archive, last", "archive, backup", "store.backup, backup"})
    void shouldReplayToTheSameDigestAndReplies(final String source, final String state) throws IOException
    {
        try (Replay replay = Replay.of(directory.resolve(source)).to(Long.toString(reportedIndex(state))))
        {
            replay.load(new KvStateMachine());
            assertEquals(reportedDigest(state), replay.stateDigest());
            assertEquals(0, replay.otherRepliesIndex());
            assertTrue("store.backup".equals(source) || replay.checkedIndex() > BRANCH_INDEX);
        }
    }

    @Test
    void shouldKeepAllKeysRepliesAndNumbersAndGoOnWithHigherTokens() throws IOException
    {
        try (UkehiNode node = UkehiNode.launch(moved("store", new KvStateMachine())))
        {
            assertKeys(reportedIndex("last"), node);
            for (final int i : new int[]{1, 150, PUTS_OF_EACH_WAY})
            {
                assertEquals(versions.get("keyed/" + i), assertInstanceOf(
                    Settlement.Applied.class, node.client().settle(RequestKey.of("put-" + i)).join()).index());
            }
            try (UkehiClient client = UkehiClient.connect(clientOf(node)))
            {
                assertEquals(Map.of("numbered", 2L * PUTS_OF_EACH_WAY, "next", (long)PUTS_OF_EACH_WAY),
                    client.senders(Duration.ofSeconds(30)).stream()
                    .collect(toMap(SenderStatus::name, SenderStatus::lastApplied)));
                assertTrue(FencingToken.isBefore(Long.parseLong(reported("lock")[1]),
                    new KvClient(client).acquire("door", Duration.ofSeconds(5).toNanos()).token()));
            }
        }
    }

    /** The member starts from a snapshot that is newer than the branch, so it knows the branch only from there. */
    @Test
    void shouldTellOnlyTheSubscriberThatHasSeenLostCommands() throws IOException
    {
        try (UkehiNode node = UkehiNode.launch(moved("store", new KvStateMachine())))
        {
            awaitReady(node);
            assertEquals(versions.get("embedded/101"), firstIndexFrom(position("kept"), node));
            assertEquals(LOCK_INDEX, firstIndexFrom(position("branched"), node));
            assertThrows(OtherHistoryException.class, () -> firstIndexFrom(position("lost"), node));
        }
    }

    @Test
    void shouldTellOnlyTheReaderOfTheArchiveThatHasSeenLostCommands() throws IOException
    {
        assertEquals(0, new CommandLine(new ArchiveCommand()).execute(directory.resolve("archive").toString()));
        assertTrue(archivedIndexesFrom(position("kept"))
            .containsAll(versions.values().stream().filter(index -> index > BRANCH_INDEX).toList()));
        assertEquals(LOCK_INDEX, archivedIndexesFrom(position("branched")).getFirst());
        assertThrows(OtherHistoryException.class, () -> archivedIndexesFrom(position("lost")));
    }

    @Test
    @Tag("long")
    void shouldRestoreTheBackup() throws IOException
    {
        final long index = reportedIndex("backup");
        assertEquals(reportedDigest("backup"), assertRestored(restorePair("store.backup"), index).stateDigest());
    }

    @Test
    @Tag("long")
    void shouldRestoreTheArchiveToAnEntryWithinABlock() throws IOException
    {
        final long index = versions.get("keyed/250");
        assertTrue(frames("archive").stream().anyMatch(it -> it.index < index && index < it.index + it.count - 1));
        assertRestored(restorePair("archive", "--to", Long.toString(index)), index);
    }

    /** Returns the status at the restored entry. */
    private MemberStatus assertRestored(final String members, final long index)
    {
        try (UkehiNode first = launch(1, members, new KvStateMachine()))
        {
            final MemberStatus status = statusAfter(index, first);
            assertEquals(index, status.appliedIndex());
            try (UkehiNode second = launch(2, members, new KvStateMachine()))
            {
                assertKeys(index, second);
            }
            return status;
        }
    }

    /** Asserts that the store has exactly the keys that were put up to an index. */
    private void assertKeys(final long index, final UkehiNode node)
    {
        awaitReady(node);
        try (UkehiClient client = UkehiClient.connect(clientOf(node)))
        {
            assertEquals(
                versions.keySet().stream().filter(key -> versions.get(key) <= index).sorted()
                .map(key -> List.of(key, "x".repeat(Integer.parseInt(key.split("/")[1]) % 19), versions.get(key)))
                .toList(),
                new KvClient(client).scan("", 2 * versions.size()).stream().filter(entry -> !entry.isLock())
                .map(entry -> List.of(entry.keyText(), entry.valueText(), entry.version())).toList());
        }
    }

    private static long firstIndexFrom(final Position position, final UkehiNode node)
    {
        final List<Long> indexes = new ArrayList<>();
        final LogListener listener = (header, buffer, offset, length) -> indexes.add(header.index());
        try (LogSubscriber subscriber = LogSubscriber.from(clientOf(node), position))
        {
            while (indexes.isEmpty())
            {
                assertTrue(subscriber.poll(listener, Duration.ofSeconds(30)));
            }
        }
        return indexes.getFirst();
    }

    private List<Long> archivedIndexesFrom(final Position position)
    {
        final List<Long> indexes = new ArrayList<>();
        ArchiveReader.commands(directory.resolve("archive"), new KvStateMachine(), position,
            (header, buffer, offset, length, next) -> indexes.add(header.index()));
        return indexes;
    }

    /** Reads the segments as the manual specifies their version 3, because the product's readers will change. */
    private List<Frame> frames(final String source) throws IOException
    {
        final List<Frame> frames = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory.resolve(source)))
        {
            for (final Path file : files.filter(path -> path.toString().endsWith(".seg")).toList())
            {
                final ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
                int at = 4096;
                while (at < bytes.limit() && 0 != bytes.getInt(at))
                {
                    frames.add(new Frame(bytes.getLong(at + 16), bytes.get(at + 40), 1 + (bytes.getInt(at + 40) >>> 8),
                        bytes.slice(at + 48, bytes.getInt(at) - 48).order(ByteOrder.LITTLE_ENDIAN)));
                    at += BitUtil.align(bytes.getInt(at), 8);
                }
            }
        }
        return frames;
    }

    private Position position(final String name) throws IOException
    {
        return Position.parse(reported(name)[1]);
    }

    private long reportedIndex(final String state) throws IOException
    {
        return Long.parseLong(reported(state)[1]);
    }

    private long reportedDigest(final String state) throws IOException
    {
        return Long.parseUnsignedLong(reported(state)[2], 16);
    }

    private String[] reported(final String name) throws IOException
    {
        return Files.readAllLines(directory.resolve("reported")).stream().map(line -> line.split(" "))
            .filter(words -> name.equals(words[0])).findFirst().orElseThrow();
    }
}
