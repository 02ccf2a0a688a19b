package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.timing.CallCost;
import io.ukehi.internal.timing.RecentCount;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ApplyWindowTest
{
    private static final long MS = 1_000_000;

    private final CallCost cost = new CallCost();
    private final ApplyWindow window = new ApplyWindow(cost);
    private final RecentCount busy = new RecentCount();

    /** The size for a sender that has proven its commands. */
    private long size()
    {
        window.onApplied(busy, 1_000_000);
        return LongStream.range(0, 1_000_000).takeWhile(count -> window.admits(busy, count, count, 1)).count();
    }

    @Test
    void shouldHoldBackOnlyTheSendersThatHaveTheirShare()
    {
        cost.add(10, 10 * MS);
        window.onCycle(0, 0, 0, 0);
        assertEquals(50, size());
        assertTrue(window.admits(busy, 9, 50, 4));
        assertFalse(window.admits(busy, 10, 50, 4));
        assertTrue(window.admits(busy, 0, 5_000, 1_000));
    }

    @Test
    void shouldLetASenderBeginSmallAgainAfterARest()
    {
        cost.add(1_000, MS / 10);
        window.onCycle(0, 0, 0, 0);
        final RecentCount job = new RecentCount();
        assertTrue(window.admits(job, 31, 31, 2));
        assertFalse(window.admits(job, 32, 32, 2));

        window.onApplied(job, 32);
        assertTrue(window.admits(job, 127, 127, 2));
        assertFalse(window.admits(job, 128, 128, 2));

        window.onCycle(0, 0, 0, 100 * MS);
        window.onCycle(0, 0, 0, 200 * MS);
        assertFalse(window.admits(job, 32, 32, 2));
    }

    @Test
    void shouldLeaveEachSenderOneCommandUnlessTheFollowersLag()
    {
        cost.add(10, 10 * MS);
        window.onCycle(0, 0, 0, 0);
        window.narrow(20, Long.MAX_VALUE);
        assertEquals(1, size());
        window.narrow(0, 0);
        assertEquals(0, size());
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
