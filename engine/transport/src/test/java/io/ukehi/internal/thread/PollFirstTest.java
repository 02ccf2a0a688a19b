package io.ukehi.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Test;

class PollFirstTest
{
    private static final long YIELD_NS = 10_000;
    private static final long SHORT_PAUSE_NS = 5 * YIELD_NS;
    private static final long FSYNC_NS = 400_000;
    private static final long HEARTBEAT_NS = 75_000_000;

    private final CachedNanoClock clock = new CachedNanoClock();
    private long yieldNs = YIELD_NS;
    private long workDueNs;
    private long polledNs;
    private int sleepCount;
    private int resetCount;
    private boolean isInFlight;
    private final IdleStrategy idle = new PollFirst(new Sleeping(), this::onYield, () -> isInFlight, clock);

    @Test
    void shouldNotSleepWhenWorkKeepsComingSoon()
    {
        becomeBusy();
        pauses(100, SHORT_PAUSE_NS);
        assertEquals(0, sleepCount);
        assertEquals(100, resetCount);
    }

    @Test
    void shouldBeginToPollWhenWakingMakesPausesLongerThanThePolling()
    {
        pauses(100, 3 * PollFirst.POLL_NS / 2);
        assertTrue(polledNs > 0);
    }

    @Test
    void shouldSleepWhenNoWorkComesWhileItPolls()
    {
        becomeBusy();
        pauses(1, HEARTBEAT_NS);
        assertEquals(PollFirst.POLL_NS, polledNs);
        assertEquals(1, sleepCount);
    }

    @Test
    void shouldNotPollWhenALeaderOfSevenOnlySendsHeartbeatsAndGetsAnswers()
    {
        for (int round = 0; round < 100; round++)
        {
            pauses(1, HEARTBEAT_NS);
            pauses(6, SHORT_PAUSE_NS);
        }
        assertEquals(0, polledNs);
    }

    @Test
    void shouldStopPollingWhenTheLoadHasEnded()
    {
        becomeBusy();
        pauses(100, HEARTBEAT_NS);
        assertTrue(polledNs <= 2 * PollFirst.POLL_NS, polledNs + " ns");
    }

    @Test
    void shouldSleepAtOnceForAWhileWhenAnotherThreadHasKeptTheCpu()
    {
        becomeBusy();
        yieldNs = 3 * PollFirst.LONG_YIELD_NS;
        pauses(1, SHORT_PAUSE_NS);
        yieldNs = YIELD_NS;
        polledNs = 0;

        final int count = (int)(PollFirst.BREAK_NS / SHORT_PAUSE_NS);
        pauses(count, SHORT_PAUSE_NS);
        assertEquals(0, polledNs);

        pauses(1, SHORT_PAUSE_NS);
        assertEquals(SHORT_PAUSE_NS, polledNs);
    }

    @Test
    void shouldHardlyPollWhenWorkAlwaysComesJustTooLate()
    {
        pauses(10_000, 3 * PollFirst.POLL_NS / 2);
        assertTrue(polledNs < clock.nanoTime() / 100, polledNs + " ns");
    }

    @Test
    void shouldLoseFewerAndFewerTurnsWhenAnotherThreadStaysBusy()
    {
        becomeBusy();
        yieldNs = 3 * PollFirst.LONG_YIELD_NS;
        pauses(200_000, SHORT_PAUSE_NS);
        assertTrue(polledNs < clock.nanoTime() / 300, polledNs + " ns");

        yieldNs = YIELD_NS;
        pauses((int)(PollFirst.MAX_BREAK_NS / SHORT_PAUSE_NS), SHORT_PAUSE_NS);
        sleepCount = 0;
        pauses(100, SHORT_PAUSE_NS);
        assertEquals(0, sleepCount);
    }

    @Test
    void shouldPollForQuickCommandsButNotBetweenThem()
    {
        commands(20, FSYNC_NS);
        polledNs = 0;
        sleepCount = 0;

        commands(100, FSYNC_NS);
        assertEquals(100 * (FSYNC_NS + SHORT_PAUSE_NS), polledNs);
        assertEquals(100, sleepCount);
    }

    @Test
    void shouldNotPollForRareCommands()
    {
        for (int i = 0; i < 100; i++)
        {
            commands(1, FSYNC_NS);
            pauses(1, HEARTBEAT_NS);
        }
        assertEquals(0, polledNs);
    }

    @Test
    void shouldStopPollingForCommandsWhenTheDiskHasBecomeSlow()
    {
        commands(20, FSYNC_NS);
        commands(10, 2 * PollFirst.COMMAND_NS);
        polledNs = 0;
        commands(100, PollFirst.COMMAND_NS);
        assertEquals(0, polledNs);
    }

    @Test
    void shouldGoOnPollingForCommandsWhenOneWasSlow()
    {
        commands(20, FSYNC_NS);
        polledNs = 0;
        commands(1, HEARTBEAT_NS);
        assertEquals(PollFirst.COMMAND_NS, polledNs);

        polledNs = 0;
        commands(1, FSYNC_NS);
        assertEquals(FSYNC_NS + SHORT_PAUSE_NS, polledNs);
    }

    /** As a leader with far followers, or one without a majority. */
    @Test
    void shouldStopPollingForCommandsWhenOneIsAlwaysInFlight()
    {
        commands(20, FSYNC_NS);
        polledNs = 0;
        isInFlight = true;
        pauses(1000, FSYNC_NS);
        assertEquals(PollFirst.COMMAND_NS, polledNs);
    }

    /** A leader that waits for its disk, for a follower, and then for the next command. */
    private void commands(final int count, final long fsyncNs)
    {
        for (int i = 0; i < count; i++)
        {
            isInFlight = true;
            pauses(1, fsyncNs);
            pauses(1, SHORT_PAUSE_NS);
            isInFlight = false;
            pauses(1, PollFirst.COMMAND_NS);
        }
    }

    private void becomeBusy()
    {
        pauses(100, SHORT_PAUSE_NS);
        polledNs = 0;
        sleepCount = 0;
        resetCount = 0;
    }

    /** A duty cycle that finds work after each pause. */
    private void pauses(final int count, final long pauseNs)
    {
        for (int i = 0; i < count; i++)
        {
            workDueNs = clock.nanoTime() + pauseNs;
            while (clock.nanoTime() < workDueNs)
            {
                idle.idle(0);
            }
            idle.idle(1);
        }
    }

    private void onYield()
    {
        clock.advance(yieldNs);
        polledNs += yieldNs;
    }

    private final class Sleeping implements IdleStrategy
    {
        @Override
        public void idle(final int workCount)
        {
            throw new UnsupportedOperationException();
        }

        @Override
        public void idle()
        {
            clock.update(workDueNs);
            sleepCount++;
        }

        @Override
        public void reset()
        {
            resetCount++;
        }
    }
}
