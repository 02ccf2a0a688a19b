package io.ukehi.internal.replica;

import io.ukehi.internal.archive.Archive;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.cli.offline.ArchiveCommand;
import io.ukehi.internal.replica.ReleasedHistoryTest.Order;
import io.ukehi.internal.replica.ReleasedHistoryTest.Shop;
import io.ukehi.internal.replica.ReleasedSchemaTest.ChangedShop;
import io.ukehi.internal.statemachine.MisreadStateException;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.replay.Replay;
import io.ukehi.typed.TypedReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Members that 0.7.0 and 0.8.0 have restored with timed terms open whole, and so do their archives and a backup. */
@Timeout(60)
class ReleasedRestoresTest extends ReleasedShop
{
    private static final int BACKUP_ORDERS = 120;

    /** The digests are those to which each release replays its own data. */
    @ParameterizedTest
    @CsvSource({
        "54ed6f29, archive, add98bb8cb8f648e", "54ed6f29, restored, add98bb8cb8f648e",
        "9e71488ef, archive, b15f5001bd5e4612", "9e71488ef, restored, b15f5001bd5e4612"})
    void shouldReplayToTheSameDigestWhenRestoredOnce(final String release, final String source, final String digest)
        throws IOException
    {
        copy(release, "timelines");
        try (Replay replay = Replay.of(directory.resolve(source)))
        {
            replay.load(new Shop());
            assertEquals(Long.parseUnsignedLong(digest, 16), replay.stateDigest());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"54ed6f29", "9e71488ef"})
    void shouldKeepTheIdsAndTokensOfTheArchiveWhenRestoredOnce(final String release) throws IOException
    {
        copy(release, "timelines");
        final List<Long> ids = Stream.concat(LongStream.rangeClosed(IDS + 1, IDS + 80).boxed(),
            Files.readAllLines(directory.resolve("ids")).stream().map(Long::valueOf)).toList();
        assertEquals(ids, replayedIds());
        try (UkehiNode node = UkehiNode.launch(moved("restored", new Shop())))
        {
            final List<TypedReply<Long>> replies = retry(ids.size(), node);
            assertEquals(ids, replies.stream().filter(TypedReply::isRepeated).map(TypedReply::value).toList());
            assertEquals(ids.getLast() + 1, assertOrders(replies, node));
        }
    }

    @Test
    void shouldKeepAllRepliesAndGoOnWithTheNextIdWhenRestoredTwice() throws IOException
    {
        copy(CLUSTERS, "restores");
        try (UkehiNode node = UkehiNode.launch(moved("restored", new Shop())))
        {
            assertEquals(replies().getLast().value() + 1, assertOrders(replies(), node));
            assertTrue(node.counter(NodeCounters.Kind.CHECKED_INDEX) > replies().getLast().index());
        }
    }

    @Test
    void shouldReplayEachOfThreeTimelinesToItsDigests() throws IOException
    {
        copy(CLUSTERS, "restores");
        final Path archive = directory.resolve("archive");
        assertEquals(0, new CommandLine(new ArchiveCommand()).execute(archive.toString()));
        assertEquals(List.of(true, true, false),
            Archive.find(archive, List.of()).timelines(0).stream().map(Timeline::isGivenUp).toList());
        for (final String name : List.of("first", "second", "undone", "backup", "third"))
        {
            final State state = state(name);
            try (Replay replay = Replay.of(archive).cluster(state.identity()).to(Long.toString(state.index())))
            {
                replay.load(new Shop());
                assertEquals(state.digest(), replay.stateDigest(), name);
            }
        }
        assertEquals(replies().stream().map(TypedReply::value).toList(), replayedIds());
    }

    @Test
    @Tag("long")
    void shouldRestoreTheArchiveWithItsLoweredLimits() throws IOException
    {
        copy(CLUSTERS, "restores");
        final State state = state("third");
        assertRestored(restorePair("archive", "--to", Long.toString(state.index())), state, replies());
    }

    @Test
    @Tag("long")
    void shouldRestoreTheBackupWithItsLoweredLimits() throws IOException
    {
        copy(CLUSTERS, "restores");
        assertRestored(restorePair("shop.backup"), state("backup"), replies().subList(0, BACKUP_ORDERS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop.backup", "restored"})
    void shouldRefuseAChangedBuildByTheSchemaInTheSnapshot(final String source) throws IOException
    {
        copy(CLUSTERS, "restores");
        final long index = state("backup").index();
        try (Replay replay = Replay.of(directory.resolve(source)).to(Long.toString(index)))
        {
            final String message =
                assertThrows(MisreadStateException.class, () -> replay.load(new ChangedShop())).getMessage();
            assertTrue(message.contains("the snapshot at index " + index), message);
            assertTrue(message.contains(ReleasedSchemaTest.MOVED), message);
        }
    }

    private void assertRestored(final String members, final State state, final List<TypedReply<Long>> kept)
        throws IOException
    {
        try (UkehiNode first = launch(1, members, new Shop()))
        {
            assertState(state, first);
            try (UkehiNode second = launch(2, members, new Shop()))
            {
                assertTrue(assertOrders(kept, second) > replies().getLast().value(), "no id is given out again");
            }
        }
    }

    private List<Object> replayedIds()
    {
        final List<Object> ids = new ArrayList<>();
        try (Replay replay = Replay.of(directory.resolve("archive")))
        {
            replay.run(new Shop(), step ->
            {
                if (step.command() instanceof Order)
                {
                    ids.add(step.result());
                }
            });
            assertEquals(0, replay.otherRepliesIndex());
        }
        return ids;
    }
}
