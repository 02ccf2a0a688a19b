package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.events.EventLine;
import io.ukehi.statemachine.StateMachineException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What an operator reads when a state machine throws. */
class ThrowingMachineTest
{
    @Test
    void shouldNameTheApplicationsLineWhenALibraryThrows()
    {
        final Throwable thrown = assertThrows(IndexOutOfBoundsException.class, () -> new UnsafeBuffer().getLong(0));
        final String line = EventLine.describe(new StateMachineException("onCommand", 7, 1, thrown));
        assertTrue(line.matches(".*IndexOutOfBounds.*\\(ThrowingMachineTest.java:\\d+\\)\\. Correct the .*"), line);
    }
}
