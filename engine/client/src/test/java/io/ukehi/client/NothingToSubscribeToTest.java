package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ukehi.tap.LogGoneException;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class NothingToSubscribeToTest extends FakeClusterTest
{
    private long nowNs;

    @Test
    void shouldTellASubscriberWhenTheMembersHaveHadNeitherCommandsNorSnapshotForAWhile()
    {
        final LogListener listener = (header, command, offset, length) -> fail("there is no command");
        try (LogSubscriber subscriber = LogSubscriber.from(cluster.context().nanoClock(() -> nowNs), 1))
        {
            // A member that is installing a snapshot answers so too, but only for a moment.
            while (Stream.of(cluster.nodes).anyMatch(node -> node.subscribeCount < 20))
            {
                cluster.idle(subscriber.poll(listener));
            }
            nowNs += TimeUnit.SECONDS.toNanos(5);
            final LogGoneException gone = assertThrows(LogGoneException.class, () ->
            {
                while (!Thread.currentThread().isInterrupted())
                {
                    cluster.idle(subscriber.poll(listener));
                }
            });
            assertEquals(24, gone.firstIndex());
            assertTrue(gone.getMessage().contains("no member has a snapshot"), gone::getMessage);
        }
    }
}
