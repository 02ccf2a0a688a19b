package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.ledger.LedgerClient;
import com.example.ledger.LedgerNode;
import io.ukehi.client.ClientContext;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The manual's ledger: its programs are these, and they do what it says, as processes and with a leader killed. */
class LedgerPageTest
{
    private static final Path PAGE = Manual.DIRECTORY.resolve("buffers.md");
    private static final int TRANSFERS = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern PROGRESS = Pattern.compile("(\\d+) transfers have ended, member (\\d) leads");
    private static final Pattern COUNTS =
        Pattern.compile("(\\d+) done, (\\d+) refused, (\\d+) unknown, (\\d+) sent again");

    @TempDir
    private Path directory;

    private static List<String> blocks(final String start) throws IOException
    {
        final Matcher block = Pattern.compile("(?s)```" + start + ".*?)```").matcher(Files.readString(PAGE));
        final List<String> shown = new ArrayList<>();
        while (block.find())
        {
            shown.add(block.group(1));
        }
        return shown;
    }

    /** What a program prints, without what differs from run to run: numbers, and how often a line comes in a row. */
    private static List<String> shape(final Stream<String> lines)
    {
        final List<String> shape = new ArrayList<>();
        lines.map(line -> line.replaceAll("\\d+", "N")).forEach(line ->
        {
            if (shape.isEmpty() || !shape.getLast().equals(line))
            {
                shape.add(line);
            }
        });
        return shape;
    }

    @Test
    void shouldShowPartsOfTheProgramsThatAreTested() throws IOException
    {
        // TableLedgerTest compiles the one sample that is a whole class.
        final List<String> parts = blocks("java\n(").stream().filter(part -> !part.startsWith("import ")).toList();
        assertEquals(6, parts.size());
        parts.forEach(part -> assertTrue(Manual.isExcerpt(part), part));
    }

    @Test
    @Tag("long")
    @Timeout(240)
    void shouldLoseNothingWhenTheLeaderIsKilled() throws Exception
    {
        try (TutorialCluster cluster = new TutorialCluster(directory, LedgerNode.class, 100))
        {
            final List<String> lines = cluster.runAndKillTheLeader(LedgerClient.class, TRANSFERS, PROGRESS);
            assertNothingIsLost(lines);
            assertEquals(shape(blocks("\n(account ").getFirst().lines()), shape(lines.stream()));
            assertComesBackFromASnapshot(cluster);
        }
    }

    private static void assertNothingIsLost(final List<String> lines)
    {
        final Matcher counts = COUNTS.matcher(String.join("\n", lines));
        assertTrue(counts.find(), lines::toString);
        assertEquals(TRANSFERS, Integer.parseInt(counts.group(1)));
        assertTrue(Integer.parseInt(counts.group(4)) > 0, "nothing was in flight when the leader was killed");
        assertTrue(lines.containsAll(List.of(
            "account 1 has " + (TRANSFERS + 100), "account 1 has 100", "account 2 has " + TRANSFERS,
            "a transfer of 101 is refused for insufficient funds: true")), lines::toString);
    }

    /**
     * A follower has taken snapshots and given up the log below them, so that its state can only come from one when it
     * is killed and started again, as the leader is that was killed before.
     */
    private static void assertComesBackFromASnapshot(final TutorialCluster cluster) throws Exception
    {
        try (UkehiClient client = UkehiClient.connect(
            new ClientContext().embeddedDriver(true).endpoints(cluster.endpoints())))
        {
            final int follower = 6 - cluster.killed() - client.leaderId();
            await(() -> client.status(follower, TIMEOUT).firstIndex() > 1);
            cluster.start(cluster.killed());
            await(() -> isEqualOn(client, TutorialCluster.SIZE));
            cluster.kill(follower);
            cluster.start(follower);
            await(() -> isEqualOn(client, TutorialCluster.SIZE));
        }
    }

    private interface Condition
    {
        boolean isMet() throws Exception;
    }

    private static void await(final Condition condition) throws Exception
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.isMet())
        {
            assertTrue(System.nanoTime() - deadlineNs < 0, "it did not happen within a minute");
            Thread.sleep(20);
        }
    }

    private static boolean isEqualOn(final UkehiClient client, final int size)
    {
        final List<MemberStatus> members = client.clusterStatus(Duration.ofSeconds(1)).members();
        return size == members.size() &&
            1 == members.stream().map(MemberStatus::appliedIndex).distinct().count() &&
            1 == members.stream().map(MemberStatus::stateDigest).distinct().count() &&
            0 != members.getFirst().stateDigest();
    }
}
