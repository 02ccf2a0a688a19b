package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.internal.aeron.TestDrivers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A relay that loses members or its media driver. */
@Tag("long")
@Timeout(120)
class RelayOutagesTest extends RelayFixture
{
    @TempDir
    private Path more;

    private void useCluster(final int size) throws IOException
    {
        relay.close();
        cluster.close();
        cluster = new TestCluster(more, size).settings(this::settings).start();
        open.add(cluster);
        cluster.awaitLeader();
    }

    private RelayProgram attachAndSend()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.command(1, "one");
        program.expect("1 APPLIED one");
        return program;
    }

    @Test
    void shouldAnswerAStaleQueryWhileOthersWaitForALeader() throws IOException
    {
        useCluster(2);
        timeout = Duration.ofMinutes(1);
        relay = new Running(RelayProgram.STREAM_ID);
        final RelayProgram program = attachAndSend();
        awaitHeartbeat(program, true);
        final int follower = 3 - cluster.awaitLeader().context().memberId();
        cluster.stop(follower);
        awaitHeartbeat(program, false);

        IntStream.range(0, 200).forEach(id -> program.query(id, ReadLevel.LINEARIZABLE, 0, "fresh"));
        program.query(200, ReadLevel.STALE, Long.MAX_VALUE, "old");
        program.expect("query 200 ANSWERED old");
        cluster.start(follower);
        assertEquals(200, Stream.generate(program::next).limit(200)
            .filter(line -> line.endsWith("ANSWERED fresh")).distinct().count());
    }

    @Test
    void shouldTakeACommandBehindMoreQueriesThanItCanHold()
    {
        timeout = Duration.ofMinutes(1);
        restartRelay();
        final RelayProgram program = attach(0, "resumed 0");
        // The program reads nothing, so few of these are asked.
        IntStream.range(0, 1500).forEach(id -> program.query(id, ReadLevel.LINEARIZABLE, 0, "x".repeat(7000)));
        program.command(1, "one");
        await(() -> 1 == applied.get());

        final List<String> lines = Stream.generate(program::next).limit(1501).distinct().toList();
        final long refused = lines.stream().filter(line -> line.endsWith("TRY_AGAIN")).count();
        assertTrue(refused > 0 && refused < 500, refused + " are refused");
        assertEquals(1500 - refused, lines.stream().filter(line -> line.contains("ANSWERED")).count());
    }

    @Test
    void shouldLogWhyItWaitsAndWhenTheClusterIsBack()
    {
        attachAndSend();
        relay.log.clear();
        cluster.stop(1);
        await(() -> relay.log.stream().anyMatch(line -> line.startsWith("waits for the cluster: no ")));
        cluster.start(1);
        await(() -> relay.log.contains("has reached the cluster again"));
    }

    @Test
    void shouldRememberTheMembersForTheNextProgram() throws IOException
    {
        useCluster(3);
        relay = new Running(RelayProgram.STREAM_ID, driverName, true, cluster.endpoints().split(",")[0]);
        final RelayProgram program = attachAndSend();
        cluster.stop(1);
        program.close();
        attach(1, "resumed 1");
    }

    @Test
    void shouldLaunchItsDriverAgainWhenTheFilesAreRemoved() throws IOException
    {
        final String own = more.resolve("own").toString();
        relay.close();
        relay = new Running(RelayProgram.STREAM_ID, own, false, cluster.endpoints());
        aeron = connect(own);
        attachAndSend();
        Files.delete(Path.of(own, CncFileDescriptor.CNC_FILE));
        assertServesAgain(own);
    }

    @Test
    void shouldMoveToTheNextExternalDriver()
    {
        final String external = more.resolve("external").toString();
        relay.close();
        try (MediaDriver first = TestDrivers.launch(external))
        {
            relay = new Running(RelayProgram.STREAM_ID, first.aeronDirectoryName(), true, cluster.endpoints());
            aeron = connect(external);
            attachAndSend();
        }
        open.addFirst(TestDrivers.launch(external));
        assertServesAgain(external);
    }

    @Test
    void shouldPointToTheSharedMemoryWhenAnAccessFaults()
    {
        final RelayProgram program = attachAndSend();
        relay.error = new InternalError("a fault occurred in an unsafe memory access operation");
        program.expect("RELAY_STOPS 0");
        final String said = assertThrows(CompletionException.class, relay.end::join).getMessage();
        assertTrue(said.contains("shared memory") && said.contains(driverName), said);
    }

    private void assertServesAgain(final String directory)
    {
        await(() -> 2 == relay.log.stream().filter(line -> line.startsWith("reads stream")).count());
        aeron = connect(directory);
        attach(0, "1 APPLIED one", "resumed 1");
    }
}
