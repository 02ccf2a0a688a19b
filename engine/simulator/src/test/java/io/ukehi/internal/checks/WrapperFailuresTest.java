package io.ukehi.internal.checks;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A wrapper around a machine whose calls fail alone. No caller may hear of a failure that has left a change. */
class WrapperFailuresTest extends ThreeMembers
{
    private static final DirectBuffer FIRST_PART = new UnsafeBuffer("first".getBytes(US_ASCII));

    enum Habit
    {
        PASSES_ON, THROWS_BEFORE, THROWS_AFTER, SPLITS_COMMAND, PUBLISHES_BEFORE, SCHEDULES_BEFORE, THROWS_BEFORE_TIMER,
        THROWS_AFTER_TIMER
    }

    private static final class Wrapper extends ForwardingStateMachine
    {
        private final Habit habit;
        private Services services;

        Wrapper(final Habit habit)
        {
            super(new Build().bug(Habit.THROWS_AFTER == habit ? "none" : "pay"));
            this.habit = habit;
        }

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
            super.onStart(ofEngine);
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            throwIf(Habit.THROWS_BEFORE);
            if (Habit.SPLITS_COMMAND == habit)
            {
                super.onCommand(header, FIRST_PART, 0, FIRST_PART.capacity(), reply);
            }
            if (Habit.PUBLISHES_BEFORE == habit)
            {
                services.publish(1, buffer, offset, length);
            }
            if (Habit.SCHEDULES_BEFORE == habit)
            {
                services.schedule(100, Long.MAX_VALUE / 2);
            }
            super.onCommand(header, buffer, offset, length, reply);
            throwIf(Habit.THROWS_AFTER);
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            throwIf(Habit.THROWS_BEFORE_TIMER);
            super.onTimer(header, timerId);
            throwIf(Habit.THROWS_AFTER_TIMER);
        }

        private void throwIf(final Habit when)
        {
            if (when == habit)
            {
                throw new IllegalStateException("the wrapper's bug");
            }
        }
    }

    @Test
    void shouldLetAnExceptionOfTheWrappedMachineFailAlone()
    {
        begin(() -> new Wrapper(Habit.PASSES_ON));
        final long index = send("pay");

        assertEquals(List.of("failed at " + index), one.answers);
        assertAllHave(0);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PASSES_ON")
    void shouldStopWhenNotAllOfACallCanBeUndone(final Habit habit)
    {
        begin(() -> new Wrapper(habit));
        final boolean isTimer = habit.name().endsWith("TIMER");
        send(isTimer ? "timers" : "pay");
        run(1000);

        all.forEach(member -> member.assertStopped("ukehi.skip.entry="));
        assertFalse(one.answers.toString().contains("failed"), one.answers::toString);
        restartAll(Build::new);
        assertAllHave(isTimer ? 1 + Build.TIMERS : 1);
    }
}
