package io.ukehi.internal.cli.bridge;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** What a whole check cannot show, or only after a long wait. */
@Timeout(60)
class CheckPartsTest
{
    private final Observations observations = new Observations(
        new CheckSettings("none", List.of(), TimeUnit.MILLISECONDS, 1, null, Duration.ofSeconds(60)), Path.of("none"));

    @Test
    void shouldRemoveTheFilesInTheHookWhenTheCheckDoesNotEnd() throws Exception
    {
        try (TemporaryDirectory scratch = new TemporaryDirectory(Duration.ZERO))
        {
            Files.writeString(scratch.path.resolve("state"), "secret");
            scratch.hook.run();
            assertFalse(Files.exists(scratch.path));
        }
    }

    @Test
    void shouldEndWorkOnFilesWhenAskedToStop() throws Exception
    {
        final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch ended = new CountDownLatch(1);
        final Waiter waiter = new Waiter(observations, () -> 0 == begun.getCount());
        assertThrows(Waiter.GivenUp.class, () -> waiter.runUntilStopped(() ->
        {
            try
            {
                begun.countDown();
                return new CountDownLatch(1).await(1, TimeUnit.DAYS);
            }
            finally
            {
                ended.countDown();
            }
        }));
        ended.await();
    }

    @Test
    void shouldQuoteTheClientsExceptionAndCutNoWord(@TempDir final Path directory) throws Exception
    {
        final Path file = directory.resolve("output");
        final String frame = "\tat io.aeron.cluster.client.AeronCluster.connect(AeronCluster.java:1)";
        final String message = "TimeoutException: 0=host:9002\n";
        Files.writeString(file, "noise\n".repeat(20_000) + message + (frame + "\n").repeat(40));
        assertEquals("noise\n".repeat(8) + message + frame, OutputTail.of(file));

        Files.writeString(file, "eleven.long ".repeat(10_000));
        assertEquals(Set.of("...", "eleven.long"), Set.copyOf(List.of(OutputTail.of(file).split(" "))));
    }

    @Test
    void shouldLetTheGatewayListenForTheMembersOnlyOnLoopback()
    {
        assertEquals("aeron:udp?endpoint=localhost:0", new Members(
            observations, null, new Waiter(observations, () -> false), "none", "aeron:ipc")
            .clientSettings().responseChannel());
    }
}
