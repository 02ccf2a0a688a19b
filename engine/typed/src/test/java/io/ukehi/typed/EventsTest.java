package io.ukehi.typed;

import io.ukehi.statemachine.SessionEnd;
import io.ukehi.table.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.ukehi.typed.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class EventsTest
{
    record Note(String text)
    {
    }

    /** A hold that expires passes its seat on to a second hold. */
    private static class Holds extends TypedMachine<Long, Long, Long>
    {
        final Table<Long, Note> holds = table(1, Long.class, Note.class);

        long id(final Context context)
        {
            return context.newUniqueId();
        }

        @Override
        protected Long apply(final Long millis, final Context context)
        {
            final long id = id(context);
            Refused.unless(millis > 0, "too short");
            context.schedule(id, Duration.ofMillis(millis));
            return id;
        }

        @Override
        protected void applyTimer(final long timerId, final Context context)
        {
            holds.put(id(context), new Note("second"));
        }
    }

    private static final class HoldsByIndex extends Holds
    {
        @Override
        long id(final Context context)
        {
            return context.index();
        }
    }

    private static class Careless extends Holds
    {
        @Override
        protected void applyTimer(final long timerId, final Context context)
        {
            holds.put(timerId, new Note(null));
        }
    }

    private static long secondHolds(final Supplier<Holds> factory, final long gapMs, final boolean isOutage)
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(factory);
        LongStream.rangeClosed(1, 22).forEach(i -> tester.apply(i * gapMs));
        tester.jump(Duration.ofMinutes(isOutage ? 1 : 0));
        tester.advance(Duration.ofMinutes(1));
        return tester.machine(Holds.class).holds.size();
    }

    @Test
    void shouldLoseRowsAsANodeDoesWhenTimersTakeTheIndexAsAnId()
    {
        assertEquals(2, secondHolds(HoldsByIndex::new, 1, false));
        assertEquals(22, secondHolds(HoldsByIndex::new, 1000, false));
        assertEquals(1, secondHolds(HoldsByIndex::new, 1000, true));
        assertEquals(22, secondHolds(Holds::new, 1, true));
    }

    /** Three timers are due together. The machine calls the given code for each. */
    private static TypedTester<Long, Long, Long> withTimers(final BiConsumer<Table<Long, Note>, Context> timer)
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(() -> new Holds()
        {
            @Override
            protected void applyTimer(final long timerId, final Context context)
            {
                timer.accept(holds, context);
            }
        }, 0);
        LongStream.rangeClosed(1, 3).forEach(tester::apply);
        return tester;
    }

    @Test
    void shouldFailOnceWhenATimerReplacesTheRowThatAnotherHasPutUnderTheirIndex()
    {
        final TypedTester<Long, Long, Long> tester =
            withTimers((holds, context) -> holds.put(context.index(), new Note("second")));
        assertFails(() -> tester.advance(Duration.ofSeconds(1)), "table 1", "newUniqueId()");
        assertEquals(1, tester.reports().size());
    }

    @Test
    void shouldReportNothingWhenTimersShareARowOnPurpose()
    {
        final Note note = new Note("");
        final List<BiConsumer<Table<Long, Note>, Context>> timers = List.of(
            (holds, context) -> holds.put(context.index(), new Note(holds.get(context.index()).orElse(note).text + 1)),
            (holds, context) -> holds.put(context.index(), new Note("" + holds.contains(context.index()))),
            (holds, context) -> holds.put(0L, new Note("last at " + context.index())),
            // One of these keys is the index, by chance.
            (holds, context) -> LongStream.range(0, 100).forEach(key -> holds.put(key, note)),
            (holds, context) ->
            {
                holds.put(context.index(), note);
                holds.put(context.index(), note);
                holds.remove(context.index());
            });
        timers.forEach(timer -> withTimers(timer).advance(Duration.ofSeconds(1)));
    }

    @Test
    void shouldCountIdsThroughSessionEventsRefusalsAndRestarts()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(() -> new Holds()
        {
            @Override
            protected void applySessionOpened(final long sessionId, final EventContext context)
            {
                context.newUniqueId();
            }
        });
        assertEquals(5_000_000_000_000_002L, tester.apply(1L));
        assertThrows(Refused.class, () -> tester.apply(0L));
        tester.restart();
        assertEquals(5_000_000_000_000_003L, tester.apply(1L));
    }

    @Test
    void shouldFailOnceAndNameTheComponentWhenATimerIsRefused()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(Careless::new);
        final long id = tester.apply(1L);
        assertFails(() -> tester.advance(Duration.ofSeconds(1)), "timer " + id + " was refused", "Note.text");
        tester.restart();
        assertEquals(1, tester.reports().size());
    }

    @Test
    void shouldReportWhenTheHandlerOfARefusalIsRefusedToo()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(() -> new Holds()
        {
            @Override
            protected void applySessionClosed(final long id, final SessionEnd reason, final EventContext context)
            {
                throw new Refused("first");
            }

            @Override
            protected void onEventRefused(
                final RefusedException refusal, final Event event, final long id, final EventContext context)
            {
                throw new Refused("second");
            }
        });
        tester.apply(1L);
        assertFails(tester::closeSession, "the end of session", "first");
    }

    @Test
    @Tag("long")
    void shouldFailTheFirstStepWhenTheFirstTermWasRefused()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(() -> new Holds()
        {
            @Override
            protected void applyNewTerm(final Context context)
            {
                throw new Refused("never");
            }
        });
        assertFails(() -> tester.apply(1L), "the beginning of term");
        assertFails(tester::restart, "the beginning of term");
    }

    @Test
    void shouldCountRefusalsBeyondTenInAMinute()
    {
        final TypedTester<Long, Long, Long> tester = TypedTester.of(Careless::new);
        tester.allowReports("Note.text");
        LongStream.rangeClosed(1, 25).forEach(tester::apply);
        tester.apply(70_000L);
        tester.advance(Duration.ofMinutes(2));
        assertEquals(11, tester.reports().size());
        assertTrue(tester.reports().getLast().getMessage().endsWith(": 15"));
    }
}
