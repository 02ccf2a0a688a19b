package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's samples of idempotency keys and named senders. */
@Tag("long")
class ExactlyOnceSamplesTest extends SampleCluster
{
    private final Journal journal = new Journal();
    private Sample payments;

    private void startPayments(final Duration retention)
    {
        payments = Sample.of("exactly-once.md", "class Payments", directory);
        start(member(journal).keysRetention(retention).errorHandler(error -> {}));
    }

    private String payOnce(final AsyncClient client, final String customer, final String key, final String command)
    {
        final Object response = payments.call("Payments", "pay", client, customer, key, command.getBytes());
        final byte[] body = Sample.field(response, "body");
        return Sample.field(response, "status") + (null == body ? "" : " " + new String(body));
    }

    /** Retries as the page's customer does, so that a slow host changes no result. */
    private String pay(final String customer, final String key, final String command)
    {
        return Stream.generate(() -> payOnce(node.client(), customer, key, command)).limit(20)
            .filter(response -> !"503".equals(response)).findFirst().orElse("503");
    }

    private String settle(final String key, final Instant firstSentAt)
    {
        return payments.call("Payments", "settle", node.client(), "a", key, firstSentAt);
    }

    @Test
    void shouldAnswerEachOutcomeOfAPaymentWithItsStatus()
    {
        startPayments(Duration.ofHours(1));
        final Instant sentAt = Instant.now();

        assertEquals("200 count 1", pay("a/b", "c", "pay"));
        assertEquals("200 count 2", pay("a", "b/c", "pay"));
        assertEquals("200 count 1", pay("a/b", "c", "pay"));
        assertEquals("paid at index " + journal.lastIndex, settle("b/c", sentAt));
        assertEquals("422", pay("a", "b/c", "pay more"));
        Stream.of(null, "", "k".repeat(256)).forEach(key -> assertEquals("400", pay("a", key, "pay")));
        assertEquals("declined", settle("late", sentAt));
        assertEquals("410", pay("a", "late", "pay"));
        assertEquals("413", pay("a", "large", "x".repeat(node.context().maxCommandLength() + 1)));
        assertEquals("500", pay("a", "faulty", "fail"));
        assertEquals("500", pay("a", "faulty", "fail"));
        assertEquals("declined", settle("faulty", sentAt));
        try (AsyncClient client = AsyncClient.connect(settings()))
        {
            stop();
            assertEquals("503", payOnce(client, "a", "unanswered", "pay"));
        }
        assertEquals(List.of("pay", "pay"), journal.commands);
    }

    @Test
    void shouldNotDeclineAPaymentWhoseKeyIsForgotten()
    {
        startPayments(Duration.ofSeconds(1));
        final Instant sentAt = Instant.now();
        assertTrue(pay("a", "old", "pay").startsWith("200"));

        Await.await(() -> !settle("old", sentAt).startsWith("paid"));

        assertEquals("look it up in the state", settle("old", sentAt));
    }

    /** The first gateway dies before it tells a reply, the second before it tells a failure. The third is replaced. */
    @Test
    void shouldApplyEachMessageOnceAndTellEachOutcomeAcrossGateways()
    {
        start(member(journal).errorHandler(error -> {}));
        final Sample sample = Sample.of("exactly-once.md", "class Gateway", directory);
        final Supplier<ClientContext> settings = this::settings;
        final LongFunction<byte[]> source = number ->
        {
            assertTrue(number <= 6, "the gateway has taken its name back");
            if (6 == number)
            {
                assertEquals(5, node.client(new ClientContext().sender("fix-gateway-7")).sender().join().lastApplied());
            }
            return (4 == number ? "fail" : "m" + number).getBytes();
        };
        final List<Long> deaths = new ArrayList<>(List.of(2L, 4L));
        final Map<Long, String> told = new TreeMap<>();
        final BiConsumer<Long, byte[]> tell = (number, reply) ->
        {
            if (deaths.remove(number))
            {
                throw new CancellationException();
            }
            told.put(number, null == reply ? "failed" : new String(reply));
        };

        assertThrows(CancellationException.class, () -> sample.call("Gateway", "run", settings, source, tell));
        assertThrows(CancellationException.class, () -> sample.call("Gateway", "run", settings, source, tell));
        sample.call("Gateway", "run", settings, source, tell);

        assertEquals(List.of("m1", "m2", "m3", "m5"), journal.commands);
        assertEquals(Map.of(1L, "count 1", 2L, "count 2", 3L, "count 3", 4L, "failed", 5L, "count 4"), told);
    }
}
