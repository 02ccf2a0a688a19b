package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.timing.CallCost;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ApplyWindowTest
{
    private static final long MS = 1_000_000;

    private final CallCost cost = new CallCost();
    private final ApplyWindow window = new ApplyWindow(cost);

    private long size()
    {
        return LongStream.range(0, 1_000_000).takeWhile(count -> window.admits(count, count, 1)).count();
    }

    @Test
    void shouldHoldBackOnlyTheSendersThatHaveTheirShare()
    {
        cost.add(10, 10 * MS);
        window.onCycle(0, 0, 0, 0);
        assertEquals(50, size());
        assertTrue(window.admits(9, 50, 4));
        assertFalse(window.admits(10, 50, 4));
        assertTrue(window.admits(0, 5_000, 1_000));
    }

    @Test
    void shouldCoverTheTimeOfCommits()
    {
        cost.add(10, 10 * MS);
        for (long index = 0; index < 100; index++)
        {
            window.onCycle(index + 1, index, index, index * 100 * MS);
        }
        assertEquals(250, size(), 1);
    }

    @Test
    void shouldTrustCheapCommandsOnlyWhileTheyComeInNumbers()
    {
        cost.add(1_000, MS / 10);
        window.onCycle(5_000, 5_000, 5_000, MS);
        assertEquals(6_024, size());
        window.onCycle(5_000, 5_000, 5_000, 100 * MS);
        window.onCycle(5_000, 5_000, 5_000, 200 * MS);
        assertEquals(1_024, size());
    }

    @Test
    void shouldOpenAgainWithinFewRoundTripsAfterOneVerySlowCommand()
    {
        cost.add(1, 3_000 * MS);
        window.onCycle(0, 0, 0, 0);
        assertEquals(1, size());
        for (int i = 0; i < 20; i++)
        {
            cost.add(size(), size() * 1_000);
            window.onCycle(0, 0, 0, 0);
        }
        assertEquals(1_024, size());
    }
}
