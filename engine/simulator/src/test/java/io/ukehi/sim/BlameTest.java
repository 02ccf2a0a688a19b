package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.StateMachine;
import io.ukehi.testkit.FaultySet;
import java.util.random.RandomGenerator;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("compute")
class BlameTest
{
    private record Sets(FaultySet.Mistake mistake) implements SimApplication
    {
        @Override
        public StateMachine newStateMachine()
        {
            return new FaultySet(mistake, true);
        }

        @Override
        public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
        {
            buffer.putByte(offset, (byte)random.nextInt(20));
            return 1;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "IGNORES_FALSE, SnapshotWriter.write returned false",
        "DOES_NOT_CLEAR, clear all state in onLoadSnapshot",
        "DOES_NOT_FREEZE, Freeze the state in onTakeSnapshot",
        "WRITES_THE_TIME, Look for a clock",
    })
    @Tag("long")
    void shouldBeginWithTheStateMachinesMistake(final FaultySet.Mistake mistake, final String text)
    {
        final String first = assertThrows(Violation.class, () -> Simulate.check(new Sets(mistake), 1, 2, 2000))
            .getMessage().lines().findFirst().orElseThrow();
        assertTrue(first.startsWith("VIOLATION: your state machine has") && first.contains(text), first);
    }
}
