package io.ukehi.internal.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListeningClockTest
{
    private static final long HEARTBEAT_NS = 50;

    private static final long TIMEOUT_NS = 180;

    private final ListeningClock clock = new ListeningClock(HEARTBEAT_NS, TIMEOUT_NS);

    /** {@link System#nanoTime()} may be negative and overflows. */
    @ParameterizedTest
    @ValueSource(longs = {0, Long.MIN_VALUE, -300, Long.MAX_VALUE - 300})
    void shouldCountALongCycleForAHeartbeatAndRestForAQuarterOfIt(final long beginNs)
    {
        clock.onCycle(beginNs);
        assertEquals(0, clock.timeNs());
        clock.onCycle(beginNs + HEARTBEAT_NS);
        assertEquals(HEARTBEAT_NS, clock.timeNs());
        assertFalse(clock.isOftenLate());

        clock.onCommand();
        clock.onCycle(beginNs + HEARTBEAT_NS + 400);
        assertEquals(2 * HEARTBEAT_NS, clock.timeNs());
        assertTrue(clock.isOftenLate());
        for (int ns = 10; ns < 100; ns += 10)
        {
            clock.onCycle(beginNs + HEARTBEAT_NS + 400 + ns);
            assertEquals(2 * HEARTBEAT_NS, clock.timeNs());
        }
        clock.onCycle(beginNs + HEARTBEAT_NS + 500);
        assertEquals(2 * HEARTBEAT_NS + 10, clock.timeNs());
    }

    /** A machine that slept for a night must not wait for hours. */
    @Test
    void shouldRestForTwentyHeartbeatsAtMost()
    {
        clock.onCycle(0);
        clock.onCycle(1_000_000);
        clock.onCycle(1_000_000 + HEARTBEAT_NS);
        assertEquals(HEARTBEAT_NS, clock.timeNs());
        for (int i = 2; i <= 20; i++)
        {
            clock.onCycle(1_000_000 + i * HEARTBEAT_NS);
        }
        assertEquals(2 * HEARTBEAT_NS, clock.timeNs());
    }

    @Test
    void shouldGoOnWhenEveryCycleIsLate()
    {
        for (int i = 0; i <= 10; i++)
        {
            clock.onCycle(i * 1000);
            assertEquals(i * HEARTBEAT_NS, clock.timeNs());
        }
    }

    /** The others elect nobody over a shorter one. */
    @Test
    void shouldRememberCyclesOfHalfATimeoutForAThousandTimesAsLong()
    {
        clock.onCycle(0);
        clock.onCycle(TIMEOUT_NS / 2);
        assertFalse(clock.isOftenLate());
        clock.onCommand();
        clock.onCycle(200);
        // One that was shorter is forgotten sooner.
        clock.onCommand();
        clock.onCycle(300);
        for (long nowNs = 310; nowNs < 110_200; nowNs += 10)
        {
            clock.onCycle(nowNs);
            assertTrue(clock.isOftenLate(), "at " + nowNs);
        }
        clock.onCycle(110_200);
        assertFalse(clock.isOftenLate());
    }

    /** Such as a start, or a pause of the process. It says nothing about commands. */
    @Test
    void shouldNotRememberALongCycleWithoutACommand()
    {
        clock.onCycle(0);
        clock.onCommand();
        clock.onCycle(HEARTBEAT_NS);
        clock.onCycle(1000);
        assertFalse(clock.isOftenLate());
    }

    @Test
    void shouldCountTheWholeTimeInWhichAMessageWouldHaveWokenIt()
    {
        clock.onSlept(0);
        clock.onCycle(0);
        clock.onSlept(1000);
        clock.onCycle(1000);
        assertEquals(1000, clock.timeNs());
        assertFalse(clock.isOftenLate());
        clock.onCycle(1000 + HEARTBEAT_NS);
        assertEquals(1000 + HEARTBEAT_NS, clock.timeNs());
    }
}
