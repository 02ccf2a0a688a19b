package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.thread.Sleeper;
import org.junit.jupiter.api.Test;

class IdleFrameFilterTest
{
    private static final long STEP_NS = 100_000_000L;
    private static final int STREAM = 7;

    private final IdleFrameFilter idleFrames = new IdleFrameFilter();
    private long nowNs = Long.MAX_VALUE - 3 * STEP_NS;

    private boolean isLeftOut(final int sessionId, final long position, final int state)
    {
        return idleFrames.isLeftOut(sessionId, STREAM, position, state, nowNs);
    }

    private int sentOf(final int count)
    {
        int sent = 0;
        for (int i = 0; i < count; i++)
        {
            sent += isLeftOut(1, 64, 0) ? 0 : 1;
            nowNs += STEP_NS;
        }
        return sent;
    }

    @Test
    void shouldSendTheFirstRepetitionsAndThenOneEachSecond()
    {
        assertEquals(IdleFrameFilter.FREE_COUNT, sentOf(IdleFrameFilter.FREE_COUNT));
        assertEquals(10, sentOf(100));
    }

    @Test
    void shouldNotCountQuickRepetitionsThatOneOutageCanLose()
    {
        for (int i = 0; i < 2 * IdleFrameFilter.FREE_COUNT; i++)
        {
            assertFalse(isLeftOut(1, 64, 0));
            nowNs += STEP_NS / 100;
        }
        nowNs += STEP_NS;
        assertEquals(IdleFrameFilter.FREE_COUNT - 1, sentOf(IdleFrameFilter.FREE_COUNT));
    }

    @Test
    void shouldSendWhatIsNew()
    {
        sentOf(100);
        assertTrue(isLeftOut(1, 64, 0));
        assertFalse(isLeftOut(1, 96, 0));
        sentOf(100);
        assertFalse(isLeftOut(1, 64, 1));
        assertFalse(isLeftOut(2, 64, 1));
    }

    /** The sender must hear of it before its window is used up. */
    @Test
    void shouldCountSmallStepsOfAReceiverAsRepetitions()
    {
        final int windowLength = 4096;
        try (Sleeper sleeper = new Sleeper())
        {
            final DriverSockets sockets = new DriverSockets(sleeper);
            int sent = 0;
            for (int position = 0; position < windowLength / 4; position += 64)
            {
                sent += sockets.onStatusMessage(1, STREAM, position, windowLength, 0, nowNs) ? 0 : 1;
                nowNs += IdleFrameFilter.INTERVAL_NS / 20;
            }
            assertEquals(IdleFrameFilter.FREE_COUNT, sent);
            assertFalse(sockets.onStatusMessage(1, STREAM, windowLength / 4, windowLength, 0, nowNs));
        }
    }

    @Test
    void shouldSayAllAgainWhenSomebodyHasCome()
    {
        sentOf(100);
        idleFrames.clear();
        assertEquals(IdleFrameFilter.FREE_COUNT, sentOf(IdleFrameFilter.FREE_COUNT));
    }
}
