package io.ukehi.typed;

import io.ukehi.records.Since;
import io.ukehi.records.Tag;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.typed.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class EarlyWritesTest
{
    enum Status
    {
        @Tag(1) PAID, @Tag(2) @Since(1) IN_REVIEW
    }

    record Fee(@Since(1) long cents)
    {
    }

    record Order(Status status, List<Fee> fees, @Since(2) String note)
    {
    }

    private static final class Shop extends TypedMachine<String, String, Fee>
    {
        final Table<Long, Order> orders = table(1, Long.class, Order.class);
        final Table<Long, Long> audit = table(2, Long.class, Long.class).since(1);
        final MessageType<Long> news = messages(1, Long.class).since(1);
        final MessageType<Fee> fees = messages(2, Fee.class).numbered();

        @Override
        protected Fee apply(final String write, final Context context)
        {
            switch (write)
            {
                case "a value of table 2" -> audit.put(1L, 1L);
                case "a message of type 1" -> context.publish(1, news, 1L);
                case "message of type 1" -> context.push(context.sessionId(), news, 1L);
                case "Fee.cents in a message of type 2" -> context.publish(1, fees, new Fee(1));
                case "Fee.cents in a value" -> orders.put(1L, new Order(Status.PAID, List.of(new Fee(1)), ""));
                case "Order.note" -> orders.put(1L, new Order(Status.PAID, List.of(), "gift"));
                case "IN_REVIEW" -> orders.put(1L, new Order(Status.IN_REVIEW, List.of(), ""));
                default -> orders.put(1L, new Order(Status.PAID, List.of(new Fee(0)), ""));
            }
            return new Fee("the reply".equals(write) ? 1 : 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "a value of table 2", "a message of type 1", "message of type 1", "Fee.cents in a message of type 2",
        "Fee.cents in a value", "Order.note", "the reply"})
    void shouldReportADroppedWriteOnce(final String write)
    {
        final TypedTester<String, String, Fee> tester = TypedTester.of(Shop::new, 0);
        tester.apply("only defaults");
        assertFails(() -> tester.apply(write), write, "was dropped", "versionInForce() >= ");
        tester.apply(write);
        assertEquals(1, tester.reports().size());
    }

    @Test
    @org.junit.jupiter.api.Tag("long")
    void shouldUpgradeOneVersionAtATime()
    {
        final TypedTester<String, String, Fee> tester = TypedTester.of(Shop::new, 0);
        assertFails(() -> tester.apply("IN_REVIEW"), "was refused", "IN_REVIEW");
        tester.upgrade(1);
        tester.apply("IN_REVIEW");
        tester.restart();
        assertFails(() -> tester.apply("Order.note"), "the version in force is 1");
        tester.upgrade(2);
        tester.apply("Order.note");
        assertEquals("gift", tester.machine(Shop.class).orders.get(1L).orElseThrow().note());
        assertThrows(IllegalArgumentException.class, () -> tester.upgrade(2));
        assertThrows(IllegalArgumentException.class, () -> tester.upgrade(3));
        assertThrows(IllegalArgumentException.class, () -> TypedTester.of(Shop::new, -1));
    }

    @Test
    @org.junit.jupiter.api.Tag("long")
    void shouldFindANewConstantInAnOldCommandWhenTheTestNamesNoVersion()
    {
        final TypedTester<String, String, Fee> tester = TypedTester.of(Shop::new);
        tester.apply("Order.note");
        tester.restart();
        tester.apply("IN_REVIEW");
        assertFails(tester::restart, "at the state machine version 0", "IN_REVIEW");
    }
}
