package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import io.ukehi.typed.TypedTester;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the secondary index of the page on typed state machines. */
class SecondaryIndexTest
{
    record Plan(long order, LocalDate day) {}

    record Orders(List<Long> numbers) {}

    static final class Deliveries extends TypedMachine<Plan, LocalDate, Orders>
    {
        record ByDay(LocalDate day, long order) {}

        final Table<Long, LocalDate> due = table(1, Long.class, LocalDate.class);
        final Table<ByDay, Boolean> byDay = table(2, ByDay.class, Boolean.class);

        void plan(final long order, final LocalDate day)
        {
            due.get(order).ifPresent(old -> byDay.remove(new ByDay(old, order)));
            due.put(order, day);
            byDay.put(new ByDay(day, order), true);
        }

        List<Long> dueOn(final LocalDate day)
        {
            return byDay.ascending().withPrefix(day).stream().map(row -> row.key().order()).toList();
        }

        @Override
        protected Orders apply(final Plan command, final Context context)
        {
            plan(command.order, command.day);
            return query(command.day);
        }

        @Override
        protected Orders query(final LocalDate day)
        {
            return new Orders(dueOn(day));
        }
    }

    @Test
    void shouldFindAnOrderOnlyUnderItsNewDay()
    {
        assertTrue(Manual.isExcerpt(Manual.page("typed.md").split("```java\n(?=record ByDay)")[1].split("```")[0]));
        final LocalDate day = LocalDate.of(2030, 1, 8);
        try (TypedTester<Plan, LocalDate, Orders> tester = TypedTester.of(Deliveries::new))
        {
            tester.apply(new Plan(2, day));
            assertEquals(List.of(1L, 2L), tester.apply(new Plan(1, day)).numbers);
            assertEquals(List.of(2L), tester.apply(new Plan(2, day.plusDays(1))).numbers);
            tester.restart();
            assertEquals(List.of(1L), tester.query(day).numbers);
        }
    }
}
