package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RereadPolicyTest
{
    private final RereadPolicy rereadPolicy = new RereadPolicy();

    /** Finds that go by without a second look, before the next one that has it. */
    private int passedOver()
    {
        int count = 0;
        while (!rereadPolicy.isWorthIt())
        {
            count++;
        }
        return count;
    }

    @Test
    void shouldAlwaysLookAgainWhileThatFindsMore()
    {
        for (int i = 0; i < 100; i++)
        {
            assertTrue(rereadPolicy.isWorthIt());
            rereadPolicy.onLook(true);
        }
    }

    @Test
    void shouldLookAgainMoreRarelyWhenItIsInVain()
    {
        final int[] expected = {0, 1, 3, 7, 8, 8};
        for (final int count : expected)
        {
            assertEquals(count, passedOver());
            rereadPolicy.onLook(false);
        }
    }

    @Test
    void shouldAlwaysLookAgainFromTheFirstThatFoundMore()
    {
        for (int i = 0; i < 5; i++)
        {
            passedOver();
            rereadPolicy.onLook(false);
        }
        assertEquals(8, passedOver());
        rereadPolicy.onLook(true);
        assertEquals(0, passedOver());
    }
}
