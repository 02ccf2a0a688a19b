package io.ukehi.typed;

import io.ukehi.table.BufferTable;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.ukehi.typed.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class FillTest
{
    private static final long SEED = Long.getLong("ukehi.test.seed", 1);

    /** Sets the orders of a range of ids. The amount 0 removes them. */
    record Put(long from, long count, long cents)
    {
    }

    /** A sum shows each row that is missed or visited twice. */
    private static class Shop extends TypedMachine<Put, Long, Long>
    {
        final Table<Long, Long> orders = table(1, Long.class, Long.class);
        final Table<Long, Long> sums = table(2, Long.class, Long.class).since(1);
        final Fill<Long> summing = sums.fillFrom(orders, 1, this::count);

        private void count(final long id, final long cents)
        {
            Refused.unless(cents < 1000, "too much");
            if (summing.hasPassed(id))
            {
                sums.put(0L, query(0L) + cents);
            }
        }

        @Override
        protected Long apply(final Put put, final Context context)
        {
            for (long id = put.from(); id < put.from() + put.count(); id++)
            {
                final long old = orders.take(id).orElse(0L);
                if (0 != put.cents())
                {
                    orders.put(id, put.cents());
                }
                if (summing.hasPassed(id))
                {
                    count(id, put.cents() - old);
                }
            }
            return 0L;
        }

        @Override
        protected Long query(final Long key)
        {
            return sums.get(key).orElse(0L);
        }
    }

    private TypedTester<Put, Long, Long> tester = TypedTester.of(Shop::new, 0);

    private boolean isComplete()
    {
        return tester.machine(Shop.class).summing.isComplete();
    }

    @Test
    @Tag("long")
    void shouldFillInBoundedStepsWithoutCommandsAndThroughARestart()
    {
        tester.apply(new Put(0, 1000, 1));
        tester.advance(Duration.ofSeconds(1));
        assertFalse(isComplete());
        tester.upgrade(1);
        tester.jump(Duration.ofHours(1));
        assertEquals(256, tester.query(0L));
        tester.restart();
        assertFalse(isComplete());
        tester.advance(Duration.ofMillis(3));
        assertTrue(isComplete());
        tester.restart();
        tester.advance(Duration.ofHours(1));
        assertEquals(1000, tester.query(0L));
    }

    @Test
    @Tag("long")
    void shouldCountEachRowOnceWhileCommandsChangeTheSource()
    {
        final SplittableRandom random = new SplittableRandom(SEED);
        tester.apply(new Put(-1000, 2000, 1));
        tester.upgrade(1);
        for (int i = 0; i < 12; i++)
        {
            tester.apply(new Put(random.nextLong(-1200, 1000), random.nextLong(600), random.nextLong(5)));
            tester.advance(Duration.ofMillis(1));
        }
        tester.restart();
        assertTrue(isComplete(), "seed " + SEED);
        assertEquals(tester.machine(Shop.class).orders.values().reduce(0L, Long::sum), tester.query(0L));
    }

    @Test
    @Tag("long")
    void shouldReportAndRepeatARefusedStep()
    {
        tester.apply(new Put(0, 300, 1));
        tester.apply(new Put(299, 1, 1000));
        tester.upgrade(1);
        assertFails(() -> tester.advance(Duration.ofSeconds(1)), "the fill of table 2", "too much");
        assertEquals(256, tester.query(0L));
        tester.apply(new Put(299, 1, 1));
        tester.advance(Duration.ofSeconds(10));
        assertEquals(300, tester.query(0L));
    }

    @Test
    void shouldKeepItsTimerApartFromThoseOfTheProgram()
    {
        tester = TypedTester.of(() -> new Shop()
        {
            @Override
            protected Long apply(final Put put, final Context context)
            {
                context.schedule(Long.MIN_VALUE, Duration.ofSeconds(1));
                assertFalse(context.cancel(Long.MIN_VALUE + 1));
                return super.apply(put, context);
            }

            @Override
            protected void applyTimer(final long timerId, final Context context)
            {
                sums.put(1L, timerId);
            }
        }, 0);
        tester.apply(new Put(0, 300, 1));
        tester.upgrade(1);
        tester.apply(new Put(0, 0, 0));
        tester.advance(Duration.ofSeconds(2));
        assertEquals(List.of(300L, Long.MIN_VALUE), List.of(tester.query(0L), tester.query(1L)));
    }

    @Test
    void shouldBeCompleteAtOnceInANewCluster()
    {
        tester = TypedTester.of(Shop::new);
        assertTrue(isComplete());
    }

    @Test
    void shouldDemandANewVersionAndOneFillForATable()
    {
        final Shop shop = new Shop();
        assertThrows(IllegalArgumentException.class, () -> shop.sums.fillFrom(shop.orders, 2, shop.sums::put));
        shop.orders.fillFrom(shop.sums, 1, shop.orders::put);
        assertTrue(shop.schema().conflictsWith(new Shop().schema().toString()).getFirst().contains("fill table 1"));
    }

    @Test
    void shouldRefuseAFillThatWouldRunBeforeThatOfItsSource()
    {
        final class Chained extends TypedMachine<Long, Long, Long>
        {
            Chained()
            {
                final BufferTable third = table(3);
                third.fillFrom(table(1), 1, (key, value) -> {});
                table(2).fillFrom(third, 1, (key, value) -> {});
            }

            @Override
            protected int logicVersion()
            {
                return 1;
            }

            @Override
            protected Long apply(final Long command, final Context context)
            {
                return command;
            }
        }
        assertTrue(assertThrows(RuntimeException.class, () -> TypedTester.of(Chained::new)).getMessage()
            .contains("table 2 would be filled before its source"));
    }
}
