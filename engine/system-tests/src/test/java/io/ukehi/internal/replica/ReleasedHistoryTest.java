package io.ukehi.internal.replica;

import io.ukehi.Await;
import io.ukehi.internal.cli.offline.ArchiveCommand;
import io.ukehi.internal.cli.offline.RestoreCommand;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.push.Position;
import io.ukehi.records.Codec;
import io.ukehi.records.Tag;
import io.ukehi.replay.ArchiveReader;
import io.ukehi.replay.Replay;
import io.ukehi.replay.ReplayStep;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.typed.Context;
import io.ukehi.typed.Fill;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import io.ukehi.typed.TypedReply;
import io.ukehi.typed.TypedTester;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The checks, failed commands, archive and test history of 0.5.0 open whole, in a build that no longer throws. */
@Timeout(60)
class ReleasedHistoryTest extends ReleasedData
{
    private static final int ORDERS = 80;
    private static final long TOPIC = 5;
    private static final long IDS = 5_000_000_000_000_000L;

    @BeforeEach
    void unpack() throws IOException
    {
        copy("7c5bded2", "history");
    }

    /** The second start also replays the checks of the first. */
    @Test
    @org.junit.jupiter.api.Tag("long")
    void shouldKeepRowsKeysAndFailuresAndPassTheRecordedChecks()
    {
        for (int run = 0; run < 2; run++)
        {
            try (UkehiNode node = UkehiNode.launch(moved("shop", new Shop())))
            {
                Await.await(() -> null != node.failure() || node.health().isReady());
                assertNull(node.failure());
                assertTrue(node.counter(NodeCounters.Kind.CHECKED_INDEX) > ORDERS);
                final TypedClient<Command, String, Long> shop = new TypedClient<>(node.client(), new Shop().codecs());
                for (final int i : new int[]{1, ORDERS})
                {
                    final TypedReply<Long> reply = shop.submit(RequestKey.of("order-" + i), order(i)).join();
                    assertTrue(reply.isRepeated());
                    assertEquals(IDS + i, reply.value());
                }
                assertEquals(ORDERS + run, shop.query("").join().value());
                assertEquals(LongStream.rangeClosed(1, ORDERS).filter(i -> 3 == i % 7).sum(),
                    shop.query("c3").join().value());
                assertEquals(IDS + ORDERS + run + 1, shop.submit(new Order("new", 1)).join().value());
            }
        }
    }

    @Test
    void shouldReplayTheArchiveWithItsFailuresAndMessages()
    {
        final List<ReplayStep.Outcome> outcomes = new ArrayList<>();
        try (Replay replay = Replay.of(directory.resolve("archive")))
        {
            replay.run(new Shop(), step -> outcomes.add(null == step.command() ? null : step.outcome()));
            assertTrue(replay.checkedIndex() > ORDERS);
            assertEquals(0, replay.otherRepliesIndex());
        }
        assertEquals(ORDERS, Collections.frequency(outcomes, ReplayStep.Outcome.APPLIED));
        assertEquals(2, Collections.frequency(outcomes, ReplayStep.Outcome.FAILED));

        final List<byte[]> messages = new ArrayList<>();
        ArchiveReader.messages(directory.resolve("archive"), new Shop(), TOPIC, Position.FIRST, bytes -> bytes,
            (message, index, next) -> messages.add(message));
        assertEquals(ORDERS + ORDERS / 10, messages.size());
        assertEquals(new Sale("c1", 1), Codec.of(Sale.class).decode(messages.getFirst()));
    }

    /** The second restore returns to the same entry, and must also pass the id that the first has given out. */
    @Test
    @org.junit.jupiter.api.Tag("long")
    void shouldRestoreTheArchiveAndGiveOutNoIdAgain()
    {
        final String archive = directory.resolve("archive").toString();
        assertEquals(0, new CommandLine(new ArchiveCommand()).execute(archive));
        long lastId = IDS + ORDERS;
        for (final String name : List.of("first", "second"))
        {
            final int[] ports = FreePorts.pick(2);
            final String members = "1=localhost:" + ports[0] + ":" + ports[1];
            final String data = directory.resolve(name).toString();
            assertEquals(0, new CommandLine(new RestoreCommand())
                .execute(archive, "--to", "50", "--cluster", "4761193042549c64", "--members", members, "--member", "1",
                "--directory", data));
            try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).members(members)
                .dataDirectoryName(data).archiveDirectoryName(archive).stateMachine(withOwnServices(new Shop()))))
            {
                final TypedClient<Command, String, Long> shop = new TypedClient<>(node.client(), new Shop().codecs());
                assertTrue(shop.query("").join().value() < ORDERS);
                final long id = shop.submit(order(1)).join().value();
                assertTrue(id > lastId + 1_000_000 && id < 1L << 53, id + " after " + lastId);
                lastId = shop.submit(order(2)).join().value();
                assertEquals(id + 1, lastId);
                // The first cluster may end before it has archived an entry.
                final long index = "first".equals(name) ? 0 : node.counter(NodeCounters.Kind.APPLIED_INDEX);
                Await.await(() -> node.metrics().stream()
                    .anyMatch(metric -> "ukehi_archive_index".equals(metric.name()) && metric.value() >= index));
            }
        }

        final List<Object> results = new ArrayList<>();
        try (Replay replay = Replay.of(Path.of(archive)))
        {
            replay.run(new Shop(), step -> results.add(step.result()));
        }
        assertEquals(lastId, results.getLast());
    }

    @Test
    void shouldRepeatTheHistoryOfTheTestKit()
    {
        final TypedTester<Command, String, Long> tester = TypedTester.of(Shop::new, 0);
        tester.replay(directory.resolve("shop.history"));
        assertEquals(20, tester.query(""));
        assertEquals(IDS + 21, tester.apply(order(21)));
    }

    /** Such a wrapper hides the engine's services from the tables. */
    private static StateMachine withOwnServices(final StateMachine machine)
    {
        return new ForwardingStateMachine(machine)
        {
            @Override
            public void onStart(final Services services)
            {
                super.onStart(new ForwardingServices(services));
            }
        };
    }

    static Order order(final int i)
    {
        return new Order("c" + i % 7, i);
    }

    sealed interface Command
    {
    }

    @Tag(1)
    record Order(String customer, long amount) implements Command
    {
    }

    @Tag(2)
    record Divide(long by) implements Command
    {
    }

    record Sale(String customer, long amount)
    {
    }

    record Large(long id)
    {
    }

    static final class Shop extends TypedMachine<Command, String, Long>
    {
        private final Table<Long, Sale> sales = table(1, Long.class, Sale.class);
        private final Table<String, Long> sums = table(2, String.class, Long.class).since(1);
        private final Fill<Long> adding = sums.fillFrom(sales, 1, (id, sale) -> add(sale));
        private final MessageType<Sale> sold = messages(1, Sale.class);
        private final MessageType<Large> large = messages(2, Large.class).numbered();

        private void add(final Sale sale)
        {
            sums.put(sale.customer(), sums.get(sale.customer()).orElse(0L) + sale.amount());
        }

        @Override
        protected boolean failsAlone()
        {
            return true;
        }

        @Override
        protected Long apply(final Command command, final Context context)
        {
            if (!(command instanceof final Order order))
            {
                // The release threw after it had put this row, so the row must never appear.
                sales.put(0L, new Sale("none", 1));
                return 0L;
            }
            final long id = context.newUniqueId();
            final Sale sale = new Sale(order.customer(), order.amount());
            sales.put(id, sale);
            if (versionInForce() >= 1 && adding.hasPassed(id))
            {
                add(sale);
            }
            context.publish(TOPIC, sold, sale);
            if (0 == order.amount() % 10)
            {
                context.publish(TOPIC, large, new Large(id));
            }
            return id;
        }

        @Override
        protected Long query(final String customer)
        {
            return customer.isEmpty() ? sales.ascending().stream().count() : sums.get(customer).orElse(0L);
        }
    }
}
