package io.ukehi.internal.node.cycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.timing.LatencyHistogram;
import org.junit.jupiter.api.Test;

class CycleTimesTest
{
    private final CycleTimes times = new CycleTimes();

    /** Events of at most this duration. */
    private long countUpTo(final long boundNs)
    {
        long count = 0;
        for (int i = 0; i < LatencyHistogram.bucketCount() && LatencyHistogram.boundNs(i) <= boundNs; i++)
        {
            count += times.commitTimes().count(i);
        }
        return count;
    }

    @Test
    void shouldMeasureFromTheCycleThatAppendedToTheEndOfTheOneThatCommitted()
    {
        times.start(0);
        times.onCycle(1_000, false, 10, 10);
        // The cycle that began at 1,000 has appended 3 entries, the next one 2.
        times.onCycle(51_000, true, 13, 10);
        times.onCycle(60_000, true, 15, 10);
        assertEquals(0, countUpTo(Long.MAX_VALUE));
        times.onCycle(181_000, true, 15, 14);
        assertEquals(3, countUpTo(200_000));
        assertEquals(0, countUpTo(150_000));
        times.onCycle(5_051_000, true, 15, 15);
        assertEquals(2, countUpTo(5_000_000) - countUpTo(3_000_000));
        assertEquals(3 * 180_000 + 2 * 5_000_000, times.commitTimes().sumNs());
    }

    @Test
    void shouldForgetWhatItAppendedWhenItNoLongerLeads()
    {
        times.start(0);
        times.onCycle(1_000, false, 10, 10);
        times.onCycle(2_000, true, 20, 10);
        times.onCycle(3_000, false, 15, 10);
        times.onCycle(4_000, true, 15, 15);
        assertEquals(0, countUpTo(Long.MAX_VALUE));
        times.onCycle(5_000, true, 17, 17);
        assertEquals(2, countUpTo(50_000));
    }

    @Test
    void shouldCountEveryEntryWhenManyBatchesWait()
    {
        times.start(0);
        times.onCycle(0, false, 0, 0);
        for (int i = 1; i <= 5_000; i++)
        {
            times.onCycle(i, true, i, 0);
        }
        times.onCycle(5_001, true, 5_000, 5_000);
        assertEquals(5_000, countUpTo(50_000));
    }

    @Test
    void shouldCountLateCyclesOnly()
    {
        times.start(1_000);
        times.onCycle(2_000, false, 0, 0);
        times.onSleep(100_000_000);
        times.onCycle(100_500_000, false, 0, 0);
        assertEquals(0, times.lateCount());
        times.onCycle(100_500_001 + CycleTimes.LATE_NS, false, 0, 0);
        assertEquals(1, times.lateCount());
        times.onSleep(200_000_000);
        times.onCycle(300_000_000, false, 0, 0);
        assertEquals(2, times.lateCount());
    }
}
