package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ukehi.Await;
import io.ukehi.client.AsyncSubscription;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's samples of clients. */
@Tag("long")
class ClientSamplesTest extends SampleCluster
{
    private final Journal journal = new Journal();

    @Test
    void shouldSeeTheCommandOfTheSameThreadInAQuery()
    {
        start(member(journal));
        final Sample sample = Sample.of("client.md", "AsyncClient shared", directory).at(local.endpoints(), clusterId)
            .with(".reply();", ".reply(); System.out.println(new String(answer));").inMethod("void run()", "");

        final List<String> lines = Sample.printedBy(() -> sample.call("Fragment", "run"));

        assertEquals(List.of("" + journal.lastIndex, "count 1"), lines.stream().sorted().toList());
    }

    @Test
    void shouldPrintATopicFromItsFirstMessage()
    {
        start(member(journal));
        final Sample sample = Sample.of("client.md", "var news", directory)
            .inMethod("Object run(io.ukehi.node.UkehiNode node)", "return news;");
        node.client().submit("earlier".getBytes()).join();

        assertEquals(List.of("earlier", "later"), Sample.printedBy(() ->
        {
            final AsyncSubscription news = sample.call("Fragment", "run", node);
            node.client().submit("later".getBytes()).join();
            Await.await(() -> news.nextNumber() > 2);
            news.close();
            news.ended().join();
        }));
    }

    @Test
    void shouldGiveTheRetryOfAnotherClientTheFirstReply()
    {
        start(member(journal));
        final Sample sample = Sample.of("client.md", "order-4711", directory)
            .inMethod("String run(io.ukehi.client.UkehiClient client)", "return new String(reply);");
        for (int attempt = 0; attempt < 2; attempt++)
        {
            try (UkehiClient client = UkehiClient.connect(settings()))
            {
                assertEquals("count 1", sample.call("Fragment", "run", client));
            }
        }
        assertEquals(List.of("pay"), journal.commands);
    }

    @Test
    void shouldOfferMoreCommandsThanMayBeInFlight()
    {
        start(member(journal));
        final Sample sample = Sample.of("client.md", "client.offer(", directory).inMethod("""
            void run(io.ukehi.client.UkehiClient client, io.ukehi.client.ReplyListener listener,
                java.util.concurrent.atomic.LongAdder ended, org.agrona.DirectBuffer command, int length,
                int sent, int count)""", "");
        final LongAdder ended = new LongAdder();
        final Map<Long, Outcome> outcomes = new TreeMap<>();
        final ReplyListener listener = (id, outcome, code, index, token, buffer, offset, length) ->
        {
            assertNull(outcomes.put(id, outcome));
            ended.increment();
        };
        try (UkehiClient client = UkehiClient.connect(settings().maxOutstanding(64)))
        {
            sample.call("Fragment", "run", client, listener, ended, new UnsafeBuffer(new byte[8]), 8, 0, 500);
        }
        assertEquals(500, outcomes.values().stream().filter(Outcome.COMMITTED::equals).count());
        assertEquals(500, journal.commands.size());
    }

    record Add(String name, int amount) {}

    private static final class Counters extends TypedMachine<Add, String, Long>
    {
        private final Table<String, Long> sums = table(1, String.class, Long.class);

        @Override
        protected Long apply(final Add add, final Context context)
        {
            final long sum = sums.get(add.name()).orElse(0L) + add.amount();
            sums.put(add.name(), sum);
            return sum;
        }
    }

    @Test
    void shouldCountEachTypedRequestOnce()
    {
        start(member(new Counters()));
        final Sample sample = Sample.of("typed.md", "class Counting", directory);

        assertEquals(List.of(1L, 2L, 1L, 3L),
            Stream.of("a", "b", "a", "c").map(id -> sample.call("Counting", "add", node.client(), id)).toList());
    }
}
