package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Consecutive offers share their checks and their messages. */
@Timeout(30)
class OfferRunsTest extends FakeClusterTest
{
    /** A command takes 18 bytes, so 72 of them fit into a datagram. */
    @ParameterizedTest
    @CsvSource({"1m, true", "64k, false"})
    void shouldFillSeveralDatagramsOnlyWhenTheStreamTakesThat(final String termLength, final boolean areLong)
    {
        final FakeNode leader = cluster.node(2);
        final UkehiClient client = cluster.connect(cluster.context().endpoints(
            cluster.endpoint(2).replace("=", "=aeron:udp?term-length=" + termLength + "|endpoint=")));
        for (int i = 0; i < 300; i++)
        {
            assertTrue(offer(client) > 0);
        }
        cluster.await(client, ends, "all replies", () -> 300 == ends.size());
        assertEquals(areLong, leader.commandMessageCount < 4);
    }

    @Test
    void shouldRefuseTheNextOfferWhenARunHasFilledTheLeadersWindow()
    {
        cluster.node(2).window = 5;
        final UkehiClient client = cluster.connect(cluster.context());
        LongStream.rangeClosed(1, 5).forEach(id -> assertEquals(id, offer(client)));
        assertEquals(UkehiClient.BACK_PRESSURED, offer(client));
    }

    @Test
    void shouldRefuseTheNextOfferWhenACallerHasStoppedWaitingWithoutAPoll()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        client.core.session().forget(offer(client), true);
        assertEquals(UkehiClient.BACK_PRESSURED, offer(client));
    }

    @Test
    void shouldRefuseTheNextOfferWhenTheLeaderIsLostWithoutAPoll()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        assertEquals(1, offer(client));
        client.core.leader().search(null, System.nanoTime());
        assertTrue(offer(client) < 0);
    }

    @Test
    void shouldRefuseTheNextOfferWhenAPollHasGivenUpACommand()
    {
        cluster.node(2).handler = FakeNode.SILENT;
        final UkehiClient client = cluster.connect(cluster.context().messageTimeout(Duration.ofMillis(20)));
        assertEquals(1, offer(client));
        cluster.await(client, ends, "the timeout", () -> ends.has(1));
        assertTrue(offer(client) < 0);
    }

    @Test
    void shouldRefuseTheNextOfferWhenAPollHasGivenUpACommandAfterTheOfferOfAListener()
    {
        final AtomicLong skippedNs = new AtomicLong();
        cluster.node(2).handler = FakeNode.SILENT;
        final UkehiClient client = cluster.connect(cluster.context()
            .nanoClock(() -> System.nanoTime() + skippedNs.get())
            .messageTimeout(Duration.ofSeconds(5)).keepAliveTimeout(Duration.ofSeconds(60)));
        assertEquals(1, offer(client));
        assertEquals(2, offer(client));
        client.poll(ends);
        cluster.node(2).reply(1, ReplyCode.COMMITTED, 1, 1, buffer, 0, 0);
        cluster.await(client, (id, outcome, code, index, token, bytes, offset, length) ->
        {
            assertEquals(1 == id ? 3 : UkehiClient.BACK_PRESSURED, offer(client));
            skippedNs.set(Duration.ofSeconds(5).toNanos());
        }, "the timeout", () -> client.stats().timeouts() > 0);
    }
}
