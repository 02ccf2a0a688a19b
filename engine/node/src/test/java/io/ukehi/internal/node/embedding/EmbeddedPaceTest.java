package io.ukehi.internal.node.embedding;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.bounded.SendPace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test begins with a leader that holds a command, because the entries from 2 on are late. */
class EmbeddedPaceTest
{
    private static final long TERM = 3;
    private static final long LATE_NS = 100 * SendPace.MAX_GAP_NS;

    private int queuedLength = 64;
    private boolean isUrgent;
    private final EmbeddedPace pace = new EmbeddedPace(() -> queuedLength, () -> isUrgent);
    private long lastIndex;

    EmbeddedPaceTest()
    {
        for (int i = 0; i < 2; i++)
        {
            assertFalse(pace.holds(TERM, lastIndex, 0));
            pace.onAppended(++lastIndex, 0);
        }
        while (!pace.holds(TERM, 1, LATE_NS))
        {
            pace.onAppended(++lastIndex, LATE_NS);
            assertTrue(lastIndex < 20, "a burst ends");
        }
    }

    @Test
    void shouldHoldCommandsOnlyUntilTheGapHasPassed()
    {
        assertTrue(pace.holds(TERM, 1, LATE_NS + SendPace.MAX_GAP_NS - 1) && pace.isHolding());
        assertFalse(pace.holds(TERM, 1, LATE_NS + SendPace.MAX_GAP_NS) || pace.isHolding());
    }

    @Test
    void shouldHoldNothingWhenTheCommandsAreUrgent()
    {
        isUrgent = true;
        assertFalse(pace.holds(TERM, 1, LATE_NS));
    }

    @Test
    void shouldHoldNothingWhenNoCommandIsInFlight()
    {
        assertFalse(pace.holds(TERM, lastIndex, LATE_NS));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SendPace.LONG_LENGTH})
    void shouldHoldNothingWhenTheRingIsEmptyOrHasALongBlock(final int length)
    {
        queuedLength = length;
        assertFalse(pace.holds(TERM, 1, LATE_NS));
    }

    @ParameterizedTest
    @ValueSource(longs = {EmbeddedPace.NOT_LEADING, TERM + 1})
    void shouldHoldNothingWhenTheLeadershipHasChanged(final long term)
    {
        assertFalse(pace.holds(term, 1, LATE_NS));
    }
}
