package io.ukehi.typed;

import io.ukehi.table.RefusedException;
import io.ukehi.table.RefusedException.Reason;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class RefusedTimersTest
{
    private static final String ROW = "x".repeat(1000);

    /** A command sets the timer of a payout, and the query counts the payouts. */
    private static class Payouts extends TypedMachine<Long, Long, Long>
    {
        final Table<Long, String> paid = table(1, Long.class, String.class);

        @Override
        protected Long apply(final Long id, final Context context)
        {
            context.schedule(id, Duration.ofSeconds(1));
            return id;
        }

        @Override
        protected void applyTimer(final long timerId, final Context context)
        {
            paid.put(timerId, ROW);
        }
    }

    /** Its timers are refused during the first ten seconds of a minute. */
    private static class Refusing extends Payouts
    {
        private final Reason reason;

        Refusing(final Reason reason)
        {
            this.reason = reason;
        }

        @Override
        protected void applyTimer(final long timerId, final Context context)
        {
            super.applyTimer(timerId, context);
            if (context.time().getEpochSecond() % 60 < 10)
            {
                throw new Refused(reason, "");
            }
        }
    }

    private static long payoutsAfter(final Duration time, final Supplier<Payouts> factory)
    {
        try (TypedTester<Long, Long, Long> tester = TypedTester.of(factory))
        {
            tester.allowReports("timer 7 was refused");
            tester.apply(7L);
            tester.advance(Duration.ofSeconds(3));
            assertTrue(tester.reports().size() > 0);
            tester.restart();
            tester.advance(time);
            return tester.machine(Payouts.class).paid.size();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE_LIMIT", "TIMER_LIMIT", "TOPIC_LIMIT"})
    void shouldFireAgainUntilTheLimitLeavesRoom(final Reason reason)
    {
        assertEquals(1, payoutsAfter(Duration.ofSeconds(10), () -> new Refusing(reason)));
    }

    @ParameterizedTest
    @EnumSource(names = {"BY_STATE_MACHINE", "WRITE_LIMIT", "VALUE_TOO_LONG"})
    void shouldNotFireAgainWhenWaitingCannotHelp(final Reason reason)
    {
        assertEquals(0, payoutsAfter(Duration.ofMinutes(1), () -> new Refusing(reason)));
    }

    @Test
    void shouldFireAgainWhenTheHandlerOfTheRefusalIsRefusedToo()
    {
        assertEquals(1, payoutsAfter(Duration.ofSeconds(10), () -> new Refusing(Reason.STATE_LIMIT)
        {
            @Override
            protected void onEventRefused(
                final RefusedException refusal, final Event event, final long id, final EventContext context)
            {
                throw new Refused(Reason.STATE_LIMIT, "");
            }
        }));
    }

    @Test
    void shouldKeepTheDeadlineThatTheHandlerHasChosen()
    {
        final Supplier<Payouts> factory = () -> new Refusing(Reason.STATE_LIMIT)
        {
            @Override
            protected void onEventRefused(
                final RefusedException refusal, final Event event, final long id, final EventContext context)
            {
                context.schedule(id, Duration.ofSeconds(30));
                super.onEventRefused(refusal, event, id, context);
            }
        };
        assertEquals(0, payoutsAfter(Duration.ofSeconds(20), factory));
        assertEquals(1, payoutsAfter(Duration.ofSeconds(40), factory));
    }
}
