package io.ukehi.internal.cli.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class WarmUpTest
{
    private static final long SECOND = 1_000_000_000L;

    /** The second in which it ends, if the compilers take half a CPU until another second. */
    private static long endOf(final WarmUp warmUp, final long quietFromS)
    {
        long second = 0;
        for (; second < 1_000; second++)
        {
            final long compiledNs = Math.min(second, quietFromS) * SECOND / 2;
            if (warmUp.isOver(second * SECOND, () -> compiledNs, () -> false))
            {
                break;
            }
        }
        return second;
    }

    @Test
    void shouldLastUntilTheCompilersAreQuiet()
    {
        assertEquals(22, endOf(WarmUp.untilQuiet(2 * SECOND, 60 * SECOND), 20));
    }

    @Test
    void shouldKeepItsLeastAndItsLongestTime()
    {
        assertEquals(10, endOf(WarmUp.untilQuiet(10 * SECOND, 60 * SECOND), 0));
        assertEquals(60, endOf(WarmUp.untilQuiet(10 * SECOND, 60 * SECOND), 500));
    }

    @Test
    void shouldNotGoOnWhileTheLogsFillTheDisk()
    {
        assertTrue(WarmUp.untilQuiet(SECOND, 60 * SECOND).isOver(SECOND, () -> 0, () -> true));
    }

    @Test
    void shouldIgnoreTheCompilersIfItsTimeIsGiven()
    {
        assertEquals(3, endOf(WarmUp.fixed(3 * SECOND), 20));
        assertEquals(0, endOf(WarmUp.fixed(0), 20));
    }
}
