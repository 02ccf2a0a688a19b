package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SparePaceTest
{
    private static final long LEAST = 1_000_000;
    private static final long USUAL_NS = 1_000_000;
    private static final long PERIODS_PER_SECOND = 1_000_000_000L / SparePace.PERIOD_NS;

    private final SparePace pace = new SparePace(LEAST, 2);
    private long rate = pace.nextRate(0, 4, 0, 0);
    private long nowNs;
    private long index;
    private long logBytes;
    private long movedBytes;

    /** Each period has one entry, and moves as much as the pace and the disk allow. */
    private long run(final int periods, final long entryNs, final long logRate, final long diskRate)
    {
        for (int i = 0; i < periods; i++)
        {
            pace.onEntries(++index, index - 1, nowNs);
            pace.onEntries(index, index, nowNs + entryNs);
            nowNs += SparePace.PERIOD_NS;
            logBytes += logRate / PERIODS_PER_SECOND;
            movedBytes += Math.min(rate, diskRate) / PERIODS_PER_SECOND;
            rate = pace.nextRate(logBytes, 4, movedBytes, nowNs);
        }
        return rate;
    }

    @Test
    void shouldRiseToLittleMoreThanTheDiskTakesWhileEntriesAreQuick()
    {
        assertEquals(LEAST, run(10, USUAL_NS, 0, 0));
        run(40, 2 * USUAL_NS, 0, 100 * LEAST);
        assertTrue(rate > 100 * LEAST && rate < 200 * LEAST, "rate " + rate);
    }

    @Test
    void shouldFallToAMultipleOfTheLogWhenEntriesAreSlow()
    {
        run(10, USUAL_NS, 0, 0);
        run(40, USUAL_NS, 0, 100 * LEAST);
        assertEquals(9 * LEAST, run(40, 3 * USUAL_NS, 2 * LEAST, 100 * LEAST));
    }

    @Test
    void shouldFallWhenAnEntryDoesNotEnd()
    {
        run(10, USUAL_NS, 0, 0);
        run(10, USUAL_NS, 0, Long.MAX_VALUE);
        pace.onEntries(index + 1, index, nowNs);
        assertTrue(pace.nextRate(0, 4, movedBytes + rate, nowNs + SparePace.PERIOD_NS) < rate);
    }
}
