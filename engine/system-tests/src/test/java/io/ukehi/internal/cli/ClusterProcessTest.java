package io.ukehi.internal.cli;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.cli.trial.DemoLoad;
import io.ukehi.internal.cli.trial.DemoVerifier;
import io.ukehi.internal.cli.trial.TrialCluster;
import io.ukehi.log.Durability;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Members as processes of their own, SIGKILL and SIGTERM. */
@Tag("long")
@Timeout(120)
class ClusterProcessTest
{
    private static final int SIZE = 3;

    @TempDir
    private Path directory;

    @Test
    void shouldLoseNothingWhenTheLeaderIsKilledUnderLoad()
    {
        final String text = Tool.run(
            0, "demo", "--duration", "4", "--rate", "1000", "--directory", directory.resolve("demo").toString());
        assertTrue(text.contains("SIGKILL to member"), text);
        for (final String phase : List.of("one in flight", "a second, steady", "a second, from the kill on"))
        {
            assertTrue(Pattern.compile(phase + " +[1-9]").matcher(text).find(), text);
        }
        assertTrue(text.contains("0 acknowledged writes lost"), text);
        assertTrue(text.contains("the digests of all members are equal"), text);
    }

    @Test
    void shouldSeeOneStoreWhileMembersAreKilledPausedAndCutOff() throws Exception
    {
        final Path history = directory.resolve("history.json");
        final String text =
            Tool.run(0, "chaos", "--duration", "10s", "--directory", directory.resolve("chaos").toString(),
            "--history", history.toString());
        assertTrue(text.contains("the history is linearizable"), text);
        assertTrue(Files.readAllLines(history).size() > 50, text);
    }

    /**
     * The process's end is held back until the node has closed. A forced end would leave the files of its media driver.
     * {@link StopSignalTest} shows that the end is held back no longer than that.
     */
    @Test
    void shouldEndOnceItHasClosedWhenItIsAskedTo() throws Exception
    {
        try (MemberProcesses members = new MemberProcesses(directory, 1, ""))
        {
            try (UkehiClient client = members.connect())
            {
                MemberProcesses.awaitEqual(client);
            }
            for (int id = 1; id <= MemberProcesses.SIZE; id++)
            {
                final Path driverFile = CommonContext.newCncFile(members.aeronDirectory(id)).toPath();
                assertTrue(Files.exists(driverFile));
                members.process(id).destroy();
                members.process(id).waitFor();
                // This comes first, because awaitEnd removes what a member has left.
                assertFalse(Files.exists(driverFile), "member " + id + " ended before it had closed");
                assertEquals(128 + 15, members.awaitEnd(id));
                assertTrue(members.output(id).contains("stopping"), members.output(id));
                // An event a line, with time and level, and none of an election's states in between.
                assertTrue(members.output(id).lines().allMatch(line -> line.matches(
                    "[-0-9]{10}T[:.0-9]+Z (INFO |WARN |ERROR) .+")), members.output(id));
                assertFalse(members.output(id).contains("candidate"), members.output(id));
            }
        }
    }

    /** A killed process loses what it had not given to the system: nothing that it promised, at any level. */
    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldLoseNothingWhenAllMembersAreKilledAtOnce(final Durability durability) throws Exception
    {
        final String driverDirectory = CommonContext.generateRandomDirName();
        try (MediaDriver driver = TestDrivers.launch(driverDirectory);
            TrialCluster cluster = new TrialCluster(SIZE, directory, driver.aeronDirectoryName(), durability, null))
        {
            startAll(cluster);
            final DemoLoad load = write(cluster, driverDirectory);
            for (int id = 1; id <= SIZE; id++)
            {
                cluster.kill(id);
            }
            startAll(cluster);
            try (UkehiClient client = connect(cluster, driverDirectory))
            {
                final DemoVerifier verifier = new DemoVerifier(client);
                verifier.readAll(load.writes());
                assertTrue(load.writes().acknowledgedCount() > 500);
                assertEquals(0, load.writes().lostCount());
                assertEquals(0, load.writes().wrongCount);
                final ClusterStatus status = verifier.awaitEqual();
                assertTrue(DemoVerifier.hasEqualDigests(status), status.toString());
            }
        }
    }

    private static void startAll(final TrialCluster cluster) throws Exception
    {
        for (int id = 1; id <= SIZE; id++)
        {
            cluster.start(id);
        }
    }

    /** Writes for a while and stops in the middle of it, with commands in flight. */
    private static DemoLoad write(final TrialCluster cluster, final String driverDirectory)
    {
        try (UkehiClient client = connect(cluster, driverDirectory))
        {
            final DemoLoad load = new DemoLoad(client, 64);
            final UnsafeBuffer stamp = new UnsafeBuffer(new byte[Long.BYTES]);
            final long beganNs = System.nanoTime();
            while (load.writes().acknowledgedCount() < 2_000 &&
                System.nanoTime() - beganNs < TimeUnit.SECONDS.toNanos(20))
            {
                if (load.sentCount < 5_000 * (System.nanoTime() - beganNs) / 1e9)
                {
                    load.offer(stamp, 0, Long.BYTES);
                }
                load.poll(stampNs -> {});
            }
            return load;
        }
    }

    private static UkehiClient connect(final TrialCluster cluster, final String driverDirectory)
    {
        return UkehiClient.connect(new ClientContext()
            .aeronDirectoryName(driverDirectory)
            .endpoints(cluster.endpoints())
            .connectTimeoutNs(TimeUnit.SECONDS.toNanos(30)));
    }
}
