package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.internal.cli.offline.RecoverQuorumCommand;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.MemberState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Member 1 is the first site. Its learners 2, 3 and 4 are stopped one after the other, so their logs differ. */
@Timeout(120)
@Tag("long")
class SecondSiteTest
{
    @TempDir
    Path directory;
    private TestCluster cluster;
    private long incarnation;

    @BeforeEach
    void loseTheFirstSite() throws Exception
    {
        // Short appends, so that a new member gets the old entries before the new ones.
        cluster = new TestCluster(directory, 1, 4)
            .settings(context -> context.clusterIncarnation(incarnation).maxAppendLength(1024).maxInflightMessages(1));
        final UkehiNode first = cluster.start().awaitLeader();
        for (int id = 2; id <= 4; id++)
        {
            cluster.start(id);
            assertEquals(AdminOutcome.DONE, first.addLearner(cluster.address(id)).get(30, TimeUnit.SECONDS).outcome());
        }
        for (int id = 2; id <= 4; id++)
        {
            final long index = TestCluster.put(first, "key" + id, "x".repeat(2000)).index();
            Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
            cluster.stop(id);
        }
        TestCluster.put(first, "lost", "value");
        cluster.stop(1);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    private FileStorage open(final int id)
    {
        return FileStorage.open(directory.resolve("node-" + id));
    }

    private int run(final int id, final String... options)
    {
        return new CommandLine(new RecoverQuorumCommand()).setCaseInsensitiveEnumValuesAllowed(true).execute(
            Stream.concat(Stream.of("--yes", directory.resolve("node-" + id).toString()), Stream.of(options))
            .toArray(String[]::new));
    }

    /** Returns the incarnation. */
    private long recover(final int id, final String voters, final String name)
    {
        assertEquals(0, run(id, "--voters", voters, "--name", name));
        try (FileStorage storage = open(id))
        {
            return IdentityFile.incarnation(storage);
        }
    }

    private long identityOf(final int id)
    {
        cluster.stop(id);
        try (FileStorage storage = open(id); ClusterFile file = ClusterFile.open(storage))
        {
            return file.identity();
        }
    }

    @Test
    void shouldGoOnWithTheMostCompleteLogAndWithoutTheOldSite() throws Exception
    {
        // A mistake and a repetition must not let the shortest log win.
        final long mistaken = recover(2, "2,3", "today");
        assertEquals(recover(2, "2,3,4", "today"), recover(2, "4, 3, 2,", " today"));
        incarnation = recover(3, "2,3,4", "today");
        assertEquals(1, run(3), "without --voters it would stop waiting for member 4");
        assertNotEquals(mistaken, incarnation);
        cluster.start(2);
        cluster.start(3);
        cluster.runFor(1_200);
        assertEquals(-1, cluster.node(2).leaderId(), "a majority waits for the last voter");

        assertEquals(incarnation, recover(4, "2,3,4", "today"));
        cluster.start(4);
        final UkehiNode leader = cluster.awaitLeader();
        assertEquals(2000, TestCluster.get(leader, "key4").length());
        assertNull(TestCluster.get(leader, "lost"));

        final long term = leader.term();
        final UkehiNode old = cluster.start(1);
        Await.await(() -> MemberState.LEADER == old.state() && leader.counter(NodeCounters.Kind.DROP_COUNT) > 0);
        assertTrue(term - old.term() > 1_000_000, "fencing tokens of the old site are lower");
        final long oldIdentity = identityOf(1);

        cluster.start(5);
        assertEquals(AdminOutcome.DONE, leader.addLearner(cluster.address(5)).get(30, TimeUnit.SECONDS).outcome());
        final long index = TestCluster.put(leader, "key", "new").index();
        Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
        assertEquals(term, leader.term());
        final long identity = identityOf(5);
        assertTrue(0 != identity && oldIdentity != identity);
        for (int id = 2; id <= 4; id++)
        {
            assertEquals(identity, identityOf(id));
        }
        assertEquals(incarnation, recover(2, "2,3,4", "today"));
        assertEquals(identity, identityOf(2), "a repetition after the beginning changes nothing");
        assertNotEquals(incarnation, recover(2, "2,3,4", "tomorrow"));
    }

    @Test
    void shouldChangeNothingWhenTheVotersAreWrong()
    {
        assertEquals(1, run(2, "--voters", "3,4", "--name", "today"));
        assertEquals(1, run(2, "--voters", "2,9", "--name", "today"));
        assertEquals(1, run(2, "--voters", "2,3"));
        try (FileStorage storage = open(2))
        {
            assertEquals(0, IdentityFile.incarnation(storage));
        }
        assertNotEquals(0, identityOf(2));
    }

    /** Member 4 is elected and lost. Its first entries have reached member 2 and not member 3. */
    @Test
    void shouldGoOnWhenRepeatedWithoutALeaderThatHasReachedOnlyOneVoter() throws Exception
    {
        // With equal logs, the entries of the first recovery and of the second have one index and term.
        cluster.start(1);
        IntStream.of(2, 3, 4).forEach(cluster::start);
        final long index = TestCluster.put(cluster.awaitLeader(), "old", "value").index();
        Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
        IntStream.of(1, 2, 3, 4).forEach(cluster::stop);
        IntStream.of(2, 3, 4).forEach(id -> incarnation = recover(id, "2,3,4", "today"));
        final Path unreached = Files.createDirectory(directory.resolve("unreached"));
        copyLog(directory.resolve("node-3"), unreached);
        IntStream.of(2, 3, 4).forEach(cluster::start);
        final long newIndex = TestCluster.put(cluster.awaitLeader(), "new", "value").index();
        Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, newIndex));
        IntStream.of(3, 2, 4).forEach(cluster::stop);
        copyLog(unreached, directory.resolve("node-3"));

        incarnation = recover(3, "2,3", "today");
        assertEquals(incarnation, recover(2, "2,3", "today"));
        assertEquals(incarnation, recover(2, "2,3", "today"));
        cluster.start(2);
        cluster.start(3);
        final UkehiNode leader = cluster.awaitLeader();
        assertEquals("value", TestCluster.get(leader, "old"));
        assertEquals("value", TestCluster.get(leader, "new"));
    }

    /** Leaves out the record of the member's runs, by which the others would recognize an older copy. */
    private static void copyLog(final Path from, final Path to) throws IOException
    {
        try (Stream<Path> files = Files.list(from))
        {
            for (final Path file : files.filter(Files::isRegularFile).toList())
            {
                if (!file.endsWith(ClusterFile.FILE_NAME))
                {
                    Files.write(to.resolve(file.getFileName()), Files.readAllBytes(file));
                }
            }
        }
    }

    /** As a restored member that has received no entry of the others' leader. */
    @Test
    void shouldLeaveOutTermsAfterTheStoredOne()
    {
        final long term = Terms.at(System.currentTimeMillis()) + 1000;
        try (FileStorage storage = open(2); HardStateFile file = HardStateFile.open(storage))
        {
            file.store(term, 0);
        }
        assertEquals(0, run(2, "--alone"));
        assertEquals(0, run(2, "--alone"));
        try (FileStorage storage = open(2); HardStateFile file = HardStateFile.open(storage))
        {
            assertEquals(term + Terms.SKIPPED, file.term());
        }
    }
}
