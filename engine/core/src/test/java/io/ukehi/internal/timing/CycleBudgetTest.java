package io.ukehi.internal.timing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CycleBudgetTest
{
    private static final long MS = 1_000_000;

    private final CycleBudget budget = new CycleBudget();
    private long nowNs = Long.MAX_VALUE - MS;
    private int readings;

    @BeforeEach
    void giveItAClock()
    {
        budget.timeBy(() ->
        {
            readings++;
            return nowNs;
        }, 2 * MS);
    }

    /** Makes calls while a share has time, and returns what they have taken. */
    private long work(final CycleBudget.Share share, final long costNs)
    {
        if (!share.hasTime())
        {
            return 0;
        }
        share.begin();
        while (!budget.slice.isOver())
        {
            nowNs += costNs;
            budget.slice.onCall();
        }
        return share.end();
    }

    @Test
    void shouldGiveEachKindOfWorkTheSameTimeWhateverItsCallsCost()
    {
        final long[] totalNs = new long[3];
        for (int i = 0; i < 3_000; i++)
        {
            budget.onCycle();
            final long beganNs = nowNs;
            totalNs[0] += work(budget.entries, MS / 10);
            totalNs[1] += work(budget.queries, 30 * MS);
            totalNs[2] += work(budget.snapshots, 20 * MS);
            assertTrue(nowNs - beganNs > 0 && nowNs - beganNs <= 32 * MS, "a cycle has one slow call at most");
            assertTrue(budget.isShort());
        }
        assertEquals(1, (double)totalNs[1] / totalNs[0], 0.02);
        assertEquals(1, (double)totalNs[2] / totalNs[0], 0.02);
    }

    @Test
    void shouldLetALoneShareWorkInEachCycle()
    {
        for (int i = 0; i < 3; i++)
        {
            budget.onCycle();
            assertEquals(30 * MS, work(budget.queries, 30 * MS));
        }
        budget.onCycle();
        assertFalse(budget.isShort());
    }

    @Test
    void shouldReadTheClockOnlyForSomeCheapCalls()
    {
        final long calls = work(budget.entries, 100) / 100;
        assertEquals((double)calls / TimeSlice.MAX_STRIDE, readings, 8);
    }
}
