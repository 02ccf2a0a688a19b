package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CatchUpTest
{
    private static final int NO_SNAPSHOT = -1;

    private final CatchUp catchUp = new CatchUp();
    private long nowNs;

    private void afterSecond(final long appliedIndex, final long leaderIndex, final int snapshotPercent)
    {
        nowNs += CatchUp.PERIOD_NS;
        catchUp.onCycle(appliedIndex, appliedIndex, leaderIndex, snapshotPercent, nowNs);
    }

    @Test
    void shouldBeUpToDateOnlyWithWhatALeaderHasTold()
    {
        afterSecond(100, 0, NO_SNAPSHOT);
        assertFalse(catchUp.isUpToDate());
        afterSecond(100, 500, NO_SNAPSHOT);
        assertFalse(catchUp.isUpToDate());
        afterSecond(500, 900, NO_SNAPSHOT);
        assertTrue(catchUp.isUpToDate());
        assertEquals(0, catchUp.entries(), "it lacks only entries of the last second");
    }

    @Test
    void shouldEstimateByHowFastTheGapCloses()
    {
        afterSecond(0, 1000, NO_SNAPSHOT);
        assertEquals(CatchUp.UNKNOWN, catchUp.seconds());
        afterSecond(300, 1100, NO_SNAPSHOT);
        assertEquals(800, catchUp.entries());
        assertEquals(4, catchUp.seconds());
        afterSecond(350, 1200, NO_SNAPSHOT);
        assertEquals(CatchUp.UNKNOWN, catchUp.seconds());
        catchUp.onCycle(1200, 1200, 1200, NO_SNAPSHOT, nowNs + 1);
        assertEquals(0, catchUp.seconds());
    }

    @Test
    void shouldEstimateByTheSnapshotWhileOneArrives()
    {
        afterSecond(0, 1000, NO_SNAPSHOT);
        afterSecond(0, 1100, 10);
        assertEquals(CatchUp.UNKNOWN, catchUp.seconds());
        afterSecond(0, 1200, 20);
        assertEquals(8, catchUp.seconds());
    }

    @Test
    void shouldEstimateSteadilyWhenAPercentOfTheSnapshotTakesManySeconds()
    {
        for (int second = 0; second < 500; second++)
        {
            afterSecond(0, 1000, second / 10);
            assertTrue(second < 100 || Math.abs(catchUp.seconds() - (1000 - second)) < 100, "at " + second);
        }
    }
}
