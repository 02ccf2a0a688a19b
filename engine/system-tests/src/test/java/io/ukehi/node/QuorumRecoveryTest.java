package io.ukehi.node;

import io.ukehi.Await;
import io.ukehi.Directories;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.Tool;
import io.ukehi.internal.cli.offline.QuorumRecovery;
import io.ukehi.internal.cli.offline.RecoverQuorumCommand;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.StorageException;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Settlement;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.MemberState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A cluster of three of which two are given up, and come back all the same. */
@Timeout(120)
class QuorumRecoveryTest
{
    @TempDir
    Path directory;

    private QuorumRecovery.Result recover(final int id)
    {
        final Path data = directory.resolve("node-" + id);
        try (FileStorage storage = FileStorage.open(data))
        {
            return QuorumRecovery.recover(data, storage, WalReader.inspect(storage).identity());
        }
    }

    /** With three members the leader's first entries say who they are. */
    private static void awaitMembersInLog(final TestCluster cluster)
    {
        for (int id = 1; id <= 3; id++)
        {
            final UkehiNode node = cluster.node(id);
            Await.await(() -> node.members().join().text().split("log:").length > 3);
        }
    }

    @Tag("long")
    @Test
    void shouldKeepKeysAndNamesAndSayThatOlderKeysMayBeLost() throws Exception
    {
        final RequestKey kept = RequestKey.of("kept");
        final RequestKey lost = RequestKey.of("lost");
        final byte[] command = {1};
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.start().awaitLeader();
            cluster.node(2).client(new ClientContext().sender("gateway")).submit(7, command).join();
            final long index = cluster.node(2).client().submit(kept, command).join().index();
            Await.await(() -> cluster.node(1).counter(NodeCounters.Kind.DURABLE_INDEX) >= index);
            cluster.stop(1);
            final Instant sent = Instant.now();
            cluster.node(2).client().submit(lost, command).join();
            cluster.stop(2);
            cluster.stop(3);

            recover(1);
            final UkehiNode alone = cluster.start(1);
            assertInstanceOf(Settlement.Applied.class, alone.client().settle(kept).join());
            assertEquals(new Settlement.Forgotten(), alone.client().settle(lost, sent).join());
            assertEquals(new Settlement.Forgotten(), alone.client().settle(RequestKey.of("any")).join());
            assertEquals(7, alone.client(new ClientContext().sender("gateway")).sender().join().lastApplied());
        }
    }

    @Tag("long")
    @Test
    void shouldSayThatAKeyMayBeLostWhenAMemberVotesAgainWithoutIt() throws Exception
    {
        final RequestKey lost = RequestKey.of("lost");
        final Path data = directory.resolve("node-2");
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.start().awaitLeader();
            cluster.node(2).client().submit(RequestKey.of("kept"), new byte[]{1}).join();
            cluster.stop(2);
            Directories.copy(data, directory.resolve("copy"));
            cluster.start(2);
            cluster.node(2).client().submit(RequestKey.of("later"), new byte[]{1}).join();
            cluster.stop(1);
            final Instant sent = Instant.now();
            cluster.node(2).client().submit(lost, new byte[]{1}).join();
            cluster.stop(2);
            cluster.stop(3);
            IoUtil.delete(data.toFile(), false);
            Directories.copy(directory.resolve("copy"), data);

            assertTrue(Tool.run(0, "recover-quorum", "--yes", data.toString()).contains("votes and counts again"));
            cluster.start(2);
            assertEquals(new Settlement.Forgotten(), cluster.start(1).client().settle(lost, sent).join());
        }
    }

    /** The power has failed after a snapshot was received, and before the log was reset to it. */
    @Tag("long")
    @Test
    void shouldGoOnAloneWhenASnapshotIsAheadOfTheLog() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            TestCluster.put(cluster.start().awaitLeader(), "key", "value");
            awaitMembersInLog(cluster);
            cluster.stop(3);
            final UkehiNode leader = cluster.awaitLeader();
            TestCluster.put(leader, "key", "later");
            final long index = TestCluster.put(leader, "key", "last").index();
            Await.await(() -> cluster.node(1).counter(NodeCounters.Kind.APPLIED_INDEX) >= index);
            cluster.node(1).takeSnapshot();
            Await.await(() -> cluster.node(1).counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= index);
            cluster.stop(1);
            cluster.stop(2);
            IoUtil.delete(directory.resolve("node-3/snapshot").toFile(), false);
            Files.move(directory.resolve("node-1/snapshot"), directory.resolve("node-3/snapshot"));

            try (FileStorage storage = FileStorage.open(directory.resolve("node-3")))
            {
                assertTrue(
                    QuorumRecovery.snapshotAhead(directory.resolve("node-3"), WalReader.inspect(storage)).isPresent());
            }
            assertTrue(recover(3).index() > index);
            final UkehiNode alone = cluster.start(3);
            Await.await(() -> MemberState.LEADER == alone.state());
            assertEquals("last", TestCluster.get(alone, "key"));
        }
    }

    @Tag("long")
    @Test
    void shouldGoOnAloneAndNotHearThoseWhoWereGivenUp() throws Exception
    {
        final long[] incarnation = new long[1];
        try (TestCluster cluster = new TestCluster(directory, 3, 1)
            .settings(context -> context.clusterIncarnation(incarnation[0])))
        {
            TestCluster.put(cluster.start().awaitLeader(), "key", "value");
            awaitMembersInLog(cluster);
            final long index = cluster.awaitLeader().counter(NodeCounters.Kind.COMMIT_INDEX);
            Await.await(() -> cluster.node(1).counter(NodeCounters.Kind.DURABLE_INDEX) >= index);
            for (int id = 1; id <= 3; id++)
            {
                cluster.stop(id);
            }
            final QuorumRecovery.Result result = recover(1);
            assertArrayEquals(new int[]{1, 2, 3}, result.before().voters());

            final UkehiNode alone = cluster.start(1);
            Await.await(() -> MemberState.LEADER == alone.state());
            assertTrue(alone.term() > result.term());
            assertEquals("value", TestCluster.get(alone, "key"));
            assertEquals(1, alone.members().join().text().split(",").length);

            final long term = alone.term();
            cluster.start(2);
            cluster.start(3);
            Await.await(() -> MemberState.LEADER == cluster.node(2).state() ||
                MemberState.LEADER == cluster.node(3).state());
            TestCluster.put(alone, "key", "another");
            Await.await(40, () -> alone.counter(NodeCounters.Kind.DROP_COUNT) > 0);
            cluster.runFor(1_000);
            assertEquals(MemberState.LEADER, alone.state(), "old members do not depose it");
            assertEquals(term, alone.term());
            cluster.stop(2);
            cluster.stop(3);

            incarnation[0] = result.incarnation();
            final UkehiNode newcomer = cluster.start(4);
            final AdminResult added = alone.addMember(cluster.address(4)).get(30, TimeUnit.SECONDS);
            assertEquals(AdminOutcome.DONE, added.outcome(), added.text());
            Await.await(() -> newcomer.counter(NodeCounters.Kind.APPLIED_INDEX) ==
                alone.counter(NodeCounters.Kind.APPLIED_INDEX));
        }
    }

    /** As when the tool was killed, or is asked twice. */
    @Test
    @Tag("long")
    void shouldBeDoneAgainWithoutHarm() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            TestCluster.put(cluster.start().awaitLeader(), "key", "value");
            awaitMembersInLog(cluster);
            for (int id = 1; id <= 3; id++)
            {
                cluster.stop(id);
            }
            final QuorumRecovery.Result first = recover(2);
            final QuorumRecovery.Result second = recover(2);
            assertEquals(first.index(), second.index());
            assertEquals(first.term(), second.term());
            assertNotEquals(first.incarnation(), second.incarnation());
            final UkehiNode alone = cluster.start(2);
            Await.await(() -> MemberState.LEADER == alone.state());
            TestCluster.put(alone, "key", "another");
        }
    }

    @Test
    void shouldRefuseADirectoryThatDoesNotSayWhoTheMembersAre() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.start().awaitLeader();
            cluster.stop(1);
            assertThrows(StorageException.class, () -> recover(1), "its cluster has not begun");
            TestCluster.put(startAlone(cluster), "key", "value");
            cluster.stop(1);
            recover(1);
            assertEquals("value", TestCluster.get(startAlone(cluster), "key"));
        }
    }

    @Test
    void shouldGiveAllGroupsOneIncarnation() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1);
            UkehiGroups groups = UkehiGroups.launch(id -> cluster.context(1).groups(2)))
        {
            for (final UkehiNode group : List.of(groups.group(0), groups.group(1)))
            {
                Await.await(() -> MemberState.LEADER == group.state());
                TestCluster.put(group, "key", "value");
            }
        }
        final Path data = directory.resolve("node-1");
        assertEquals(0, new CommandLine(new RecoverQuorumCommand()).setCaseInsensitiveEnumValuesAllowed(true)
            .execute("--alone", "--yes", data.toString()));
        try (FileStorage first = FileStorage.open(data.resolve("group-0"));
            FileStorage second = FileStorage.open(data.resolve("group-1")))
        {
            assertNotEquals(0, IdentityFile.incarnation(first));
            assertEquals(IdentityFile.incarnation(first), IdentityFile.incarnation(second));
        }
    }

    private static UkehiNode startAlone(final TestCluster cluster)
    {
        final UkehiNode node = cluster.start(1);
        Await.await(() -> MemberState.LEADER == node.state());
        return node;
    }
}
