package io.ukehi.internal.replica;

import io.ukehi.Await;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.archive.Archive;
import io.ukehi.internal.archive.Entries;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.cli.offline.ArchiveCommand;
import io.ukehi.internal.cli.offline.RestoreCommand;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.raft.ClockRecord;
import io.ukehi.internal.replica.ReleasedHistoryTest.Command;
import io.ukehi.internal.replica.ReleasedHistoryTest.Divide;
import io.ukehi.internal.replica.ReleasedHistoryTest.Order;
import io.ukehi.internal.replica.ReleasedHistoryTest.Shop;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.replay.Replay;
import io.ukehi.replay.ReplayStep;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

import static io.ukehi.internal.replica.ReleasedHistoryTest.order;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A member that 0.6.0 has restored opens whole, and so does the archive with both of its histories.
 * <p>
 * The date does not matter: an outage expires no request key, and no member here gets the archive to prune.
 */
@Timeout(60)
class ReleasedTimelinesTest extends ReleasedData
{
    private static final long FIRST_CLUSTER = 0x4686_4eb8_0b74_eedaL;
    private static final long RESTORED_CLUSTER = 0x026f_703b_5e50_4a57L;
    private static final long BRANCH_INDEX = 94;
    private static final long BRANCH_TIME_NS = 1_798_800_114_585_830_295L;
    private static final long RESTART_TIME_NS = 1_798_800_147_383_440_663L;
    private static final long SNAPSHOT_INDEX = 161;
    private static final int FIRST_ORDERS = 80;
    private static final int ORDERS = 160;
    private static final long IDS = 5_000_000_000_000_000L;
    private static final long ID_JUMP = 500_000_000_000L;

    private Path archive;

    @BeforeEach
    void unpack() throws IOException
    {
        copy("e752b585", "timelines");
        archive = directory.resolve("archive");
    }

    /** The snapshot counts the restore in key 2 of table -4. Without that row, the ids after it would jump again. */
    @Test
    void shouldKeepRowsAndKeysAndGoOnWithTheNextIdAndAHigherToken() throws IOException
    {
        assertEquals(ids(FIRST_ORDERS + 1),
            Files.readAllLines(directory.resolve("ids")).stream().map(Long::valueOf).toList());
        try (UkehiNode node = UkehiNode.launch(moved("restored", new Shop())))
        {
            assertWholeAndFollowedBy(node, id(ORDERS + 1));
            assertTrue(node.counter(NodeCounters.Kind.CHECKED_INDEX) > SNAPSHOT_INDEX);
        }
    }

    @Test
    void shouldLetTheIdsJumpOnceMoreWhenTheArchiveIsRestoredAgain()
    {
        final int[] ports = FreePorts.pick(2);
        final String members = "1=localhost:" + ports[0] + ":" + ports[1];
        final String data = directory.resolve("again").toString();
        assertEquals(0, new CommandLine(new RestoreCommand()).execute(
            archive.toString(), "--to", "latest", "--members", members, "--member", "1", "--directory", data));
        try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).members(members).dataDirectoryName(data)
            .segmentLength(SEGMENT_LENGTH).maxCommandLength(64 * 1024).stateMachine(new Shop())))
        {
            Await.await(() -> null != node.failure() || node.health().isReady());
            assertWholeAndFollowedBy(node, IDS + 1_000_000 * node.term() + 1);
        }
    }

    @Test
    void shouldHaveTheFirst120OrdersInTheSnapshot()
    {
        final List<Object> keys = new ArrayList<>();
        try (Replay replay = Replay.of(directory.resolve("restored")).to(Long.toString(SNAPSHOT_INDEX)))
        {
            replay.load(new Shop());
            replay.forEachRow(1, row -> keys.add(row.key()));
        }
        assertEquals(ids(1).subList(0, 120), keys);
    }

    @Test
    void shouldReplayTheWholeLineWithItsFailuresAndTimesOfDay()
    {
        final List<Object> replies = new ArrayList<>();
        final List<Instant> times = new ArrayList<>();
        final List<Integer> failedAfter = new ArrayList<>();
        try (Replay replay = Replay.of(archive))
        {
            replay.run(new Shop(), step ->
            {
                if (step.command() instanceof Order)
                {
                    replies.add(step.result());
                    times.add(step.timeOfDay());
                    assertEquals(order(replies.size()), step.command());
                    assertEquals(step.time(), step.timeOfDay());
                    assertEquals(0 == replies.size() % 10 ? 2 : 1, step.messages().size());
                }
                else if (step.command() instanceof Divide)
                {
                    assertEquals(ReplayStep.Outcome.FAILED, step.outcome());
                    failedAfter.add(replies.size());
                }
            });
            assertTrue(replay.checkedIndex() > SNAPSHOT_INDEX);
            assertEquals(0, replay.otherRepliesIndex());
        }
        assertEquals(ids(1), replies);
        assertEquals(List.of(40, 80), failedAfter);
        assertEquals(times.stream().sorted().toList(), times);
        assertTrue(times.getFirst().isAfter(Instant.parse("2027-01-01T10:41:00Z")));
        assertTrue(times.getLast().isBefore(Instant.parse("2027-01-01T10:43:00Z")));
    }

    @Test
    void shouldJoinBothHistoriesWithoutGapsOrDamage() throws IOException
    {
        assertEquals(0, new CommandLine(new ArchiveCommand()).execute(archive.toString()));
        final List<Timeline> lines = timelines();
        assertEquals(List.of(true, false), lines.stream().map(Timeline::isGivenUp).toList());
        assertEquals(List.of(), lines.getLast().gaps());
        assertEquals(FIRST_CLUSTER, lines.getLast().ownerOf(BRANCH_INDEX));
        assertEquals(RESTORED_CLUSTER, lines.getLast().ownerOf(BRANCH_INDEX + 1));
    }

    @Test
    void shouldNameTheFirstClusterAsTheParent()
    {
        try (FileStorage storage = FileStorage.open(directory.resolve("restored")))
        {
            assertEquals(new ParentFile.Parent(FIRST_CLUSTER, BRANCH_INDEX, BRANCH_TIME_NS, 0, 1_048_577),
                ParentFile.read(storage));
        }
    }

    @Test
    void shouldReadTheOutageFromTheFirstEntryAfterTheRestore() throws IOException
    {
        final Entries entries = timelines().getLast().recordings().getFirst().startFor(BRANCH_INDEX).entries().get();
        final LogCursor run = new LogCursor();
        final List<ClockRecord> clocks = new ArrayList<>();
        while (entries.next(run))
        {
            while (run.next())
            {
                final ClockRecord clock = ClockRecord.of(run);
                if (null != clock)
                {
                    clocks.add(clock);
                }
            }
        }
        assertEquals(List.of(new ClockRecord(BRANCH_INDEX + 1, RESTART_TIME_NS, 0, BRANCH_TIME_NS)), clocks);
    }

    private List<Timeline> timelines() throws IOException
    {
        return Archive.find(archive, List.of()).timelines(0);
    }

    private static void assertWholeAndFollowedBy(final UkehiNode node, final long nextId)
    {
        Await.await(() -> null != node.failure() || node.health().isReady());
        assertNull(node.failure());
        final TypedClient<Command, String, Long> shop = new TypedClient<>(node.client(), new Shop().codecs());
        final List<CompletableFuture<TypedReply<Long>>> repeats = IntStream.rangeClosed(1, ORDERS)
            .mapToObj(i -> shop.submit(RequestKey.of("order-" + i), order(i))).toList();
        long token = 0;
        for (int i = 1; i <= ORDERS; i++)
        {
            final TypedReply<Long> reply = repeats.get(i - 1).join();
            assertTrue(reply.isRepeated(), "order " + i);
            assertEquals(id(i), reply.value());
            assertTrue(FencingToken.isBefore(token, reply.fencingToken()), "order " + i);
            token = reply.fencingToken();
        }
        assertEquals(ORDERS, shop.query("").join().value());
        assertEquals(LongStream.rangeClosed(1, ORDERS).filter(i -> 3 == i % 7).sum(), shop.query("c3").join().value());

        final TypedReply<Long> next = shop.submit(order(ORDERS + 1)).join();
        assertEquals(nextId, next.value());
        assertTrue(FencingToken.isBefore(token, next.fencingToken()));
    }

    private static List<Long> ids(final int firstOrder)
    {
        return IntStream.rangeClosed(firstOrder, ORDERS).mapToObj(ReleasedTimelinesTest::id).toList();
    }

    private static long id(final int order)
    {
        return IDS + (order > FIRST_ORDERS ? ID_JUMP : 0) + order;
    }
}
