package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.ledger.Ledger;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableCursor;
import io.ukehi.table.TableMachine;
import io.ukehi.testkit.StateMachineTester;
import io.ukehi.typed.Refused;
import io.ukehi.typed.TypedTester;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's samples that need no cluster. */
@Tag("long")
@Tag("compute")
class MachineSamplesTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldReserveASeatUntilItIsBoughtOrItsTimeIsUp()
    {
        final Sample sample = Sample.of("typed.md", "class Seats", directory);
        final Function<Integer, Object> reserve = number ->
            sample.create("Seats$Reserve", sample.create("Seats$Seat", "opera", number), Duration.ofMinutes(10));
        try (TypedTester<Object, String, Long> seats = TypedTester.of(() -> sample.create("Seats")))
        {
            final long bought = seats.apply(reserve.apply(1));
            final Object lateBuy = sample.create("Seats$Buy", seats.apply(reserve.apply(2)));
            assertEquals("the seat is taken", refusal(() -> seats.apply(reserve.apply(1))));
            assertEquals(bought, seats.apply(sample.create("Seats$Buy", bought)));
            seats.advance(Duration.ofMinutes(9));
            seats.restart();
            assertEquals(2, seats.query("opera"));
            assertEquals(0, seats.query("op"));

            seats.advance(Duration.ofMinutes(2));
            assertEquals(1, seats.query("opera"));
            assertEquals("no such reservation", refusal(() -> seats.apply(lateBuy)));
            seats.apply(reserve.apply(2));
            seats.restart();
        }
    }

    private static String refusal(final Runnable step)
    {
        return assertThrows(Refused.class, step::run).getMessage();
    }

    @Test
    void shouldTellTwoTypesOfMessagesApart()
    {
        final Sample sample = Sample.of("typed.md", "class Payments", directory).and("""
            class Shop extends Payments
            {
                protected Long apply(Long order, Context context)
                {
                    context.publish(1, paid, new Paid(order));
                    context.publish(1, refunded, new Refunded(order));
                    return order;
                }
            }
            """);
        try (TypedTester<Long, Long, Long> shop = TypedTester.of(() -> sample.create("Shop")))
        {
            shop.apply(7L);
            assertEquals(List.of("Paid[order=7]", "Refunded[order=7]"), shop.untyped().published(1).stream()
                .map(message -> sample.call("Payments", "readInClient", message).toString()).toList());
        }
    }

    @Test
    void shouldCountEachOrderOnceBeforeDuringAndAfterTheBackfill()
    {
        final Sample sample = Sample.of("typed.md", "class Sales", directory);
        try (TypedTester<String, String, Long> sales = TypedTester.of(() -> sample.create("Sales"), 0))
        {
            IntStream.range(0, 3000).forEach(i -> sales.apply(0 == i % 3 ? "opera" : "ballet"));
            sales.upgrade(1);
            sales.apply("opera");
            assertEquals("the orders are still being counted", refusal(() -> sales.query("opera")));
            sales.restart();
            sales.advance(Duration.ofMinutes(1));
            sales.apply("opera");
            assertEquals(1002, sales.query("opera"));
            assertEquals(2000, sales.query("ballet"));
        }
        try (TypedTester<String, String, Long> ofNewCluster = TypedTester.of(() -> sample.create("Sales")))
        {
            assertEquals(0, ofNewCluster.query("opera"));
        }
    }

    @Test
    void shouldPassTheTestOfTheFeesOnceItHasWrittenItsFile()
    {
        final Sample fees = Sample.of("changing.md", "class Fees ", directory);
        try (TypedTester<Long, Long, Long> tester = TypedTester.of(() -> fees.create("Fees")))
        {
            assertEquals(2, tester.apply(101L));
            assertEquals(2, tester.query(5_000_000_000_000_001L));
        }
        final Path history = directory.resolve("fees-0.history");
        final Object test = Sample.of("changing.md", "class FeesTest", directory)
            .withLiteral("fees-0.history", history).create("FeesTest");

        assertThrows(AssertionError.class, () -> Sample.callOn(test, "shouldKeepVersion0"));
        assertTrue(Files.exists(history));
        Sample.callOn(test, "shouldKeepVersion0");
        Sample.callOn(test, "shouldUpgradeToVersion1");
    }

    @Test
    void shouldRemoveOnlyTheExpiredOrdersOfOneAccount()
    {
        final Sample sample = Sample.of("buffers.md", "class Orders", directory);
        try (StateMachineTester<Book> book = new StateMachineTester<>(() -> new Book(sample.create("Orders"))))
        {
            assertEquals("[1:10, 1:20, 1:30, 2:30, 3:10, 3:20, 3:30]", new String(book.apply(new byte[1])));
        }
    }

    /** Gives three accounts three orders each, cleans up account 2 at the time 20, and replies with what is left. */
    private static final class Book extends TableMachine
    {
        private final BufferTable orders = table(1);
        private final Object walk;

        Book(final Object walk)
        {
            this.walk = walk;
        }

        @Override
        protected void apply(
            final CommandHeader header, final DirectBuffer bytes, final int offset, final int length, final Reply reply)
        {
            final UnsafeBuffer row = new UnsafeBuffer(new byte[2 * Long.BYTES]);
            for (int i = 0; i < 9; i++)
            {
                row.putLong(0, 1 + i / 3);
                row.putLong(Long.BYTES, 10 + i % 3 * 10);
                orders.put(row, 0, row.capacity(), row, Long.BYTES, Long.BYTES);
            }
            row.putLong(0, 2);
            Sample.callOn(walk, "removeExpired", orders, row, 20L);

            final List<String> left = new ArrayList<>();
            final TableCursor cursor = orders.ascending(new TableCursor());
            while (cursor.next())
            {
                left.add(cursor.key().getLong(0) + ":" + cursor.value().getLong(0));
            }
            reply.put(left.toString().getBytes());
        }

        @Override
        protected void onRefused(
            final RefusedException refusal,
            final CommandHeader header,
            final DirectBuffer bytes,
            final int offset,
            final int length,
            final Reply reply)
        {
            throw new AssertionError(refusal);
        }
    }

    @Test
    void shouldRunTheLedgerInTheTester()
    {
        final byte[] reply = Sample.of("test-your-machine.md", "tester.restart()", directory)
            .inMethod("byte[] run()", "return reply;").call("Fragment", "run");

        assertEquals(1, new UnsafeBuffer(reply).getLong(0, Ledger.ORDER), "the number of the first account");
    }
}
