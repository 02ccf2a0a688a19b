package io.ukehi.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.StateMachineException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("compute")
class SnapshotMistakesTest
{
    private static StateMachineTester<FaultySet> run(final FaultySet.Mistake mistake, final boolean hasDigest)
    {
        final StateMachineTester<FaultySet> tester =
            new StateMachineTester<>(() -> new FaultySet(mistake, hasDigest));
        final byte[] command = new byte[1];
        for (final int number : new int[]{1, 2, 3, 2, 4, 5, 1})
        {
            command[0] = (byte)number;
            tester.apply(command);
            tester.query(command);
        }
        tester.restart();
        return tester;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPassACorrectStateMachine(final boolean hasDigest)
    {
        final StateMachineTester<FaultySet> tester = run(FaultySet.Mistake.NONE, hasDigest);
        assertTrue(tester.restart());
        assertEquals(4, tester.apply(new byte[]{6})[0]);
    }

    @ParameterizedTest
    @CsvSource({
        "OMITS_A_ROW, true, the snapshot leaves something out",
        "OMITS_A_ROW, false, the snapshot leaves something out",
        "IGNORES_FALSE, true, SnapshotWriter.write returned false",
        "SKIPS_THE_REFUSED_ROW, false, SnapshotWriter.write returned false",
        "IGNORES_FALSE_FOR_THE_LAST_ROW, false, said that it was done",
        "WAITS_FOR_ROOM, false, went on writing",
        "DOES_NOT_CLEAR, true, clear all state in onLoadSnapshot",
        "DOES_NOT_CLEAR, false, clear all state in onLoadSnapshot",
        "DOES_NOT_FREEZE, true, Freeze the state in onTakeSnapshot",
        "DOES_NOT_FREEZE, false, Freeze the state in onTakeSnapshot",
        "THAWS_ONLY_AT_THE_END, true, until the task",
        "WRITES_IN_ANY_ORDER, false, the order of a hash map",
        "WRITES_THE_TIME, true, Look for a clock",
        "QUERY_CHANGES_STATE, true, onQuery must not change the state",
        "QUERY_CHANGES_STATE, false, a query that changes the state",
    })
    @Tag("long")
    void shouldNameTheMistake(final FaultySet.Mistake mistake, final boolean hasDigest, final String text)
    {
        final AssertionError error = assertThrows(AssertionError.class, () -> run(mistake, hasDigest));
        assertTrue(error.getMessage().contains(text), error::getMessage);
    }

    /** Members that have a digest do not compare the bytes of their snapshots. */
    @Test
    void shouldAllowAnyOrderWithADigest()
    {
        assertTrue(run(FaultySet.Mistake.WRITES_IN_ANY_ORDER, true).restart());
    }

    @Test
    void shouldBlameTheStateMachineForAnExceptionOfItsLoader()
    {
        final StateMachineException thrown =
            assertThrows(StateMachineException.class, () -> run(FaultySet.Mistake.LOADER_THROWS, true));
        assertEquals("no loader", thrown.getCause().getMessage());
    }
}
