package io.ukehi.internal.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SecondLookTest
{
    private final SecondLook secondLook = new SecondLook();

    /** Finds that go by without a second look, before the next one that has it. */
    private int passedOver()
    {
        int count = 0;
        while (!secondLook.isWorthIt())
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
            assertTrue(secondLook.isWorthIt());
            secondLook.onLook(true);
        }
    }

    @Test
    void shouldLookAgainMoreRarelyWhenItIsInVain()
    {
        final int[] expected = {0, 1, 3, 7, 8, 8};
        for (final int count : expected)
        {
            assertEquals(count, passedOver());
            secondLook.onLook(false);
        }
    }

    @Test
    void shouldAlwaysLookAgainFromTheFirstThatFoundMore()
    {
        for (int i = 0; i < 5; i++)
        {
            passedOver();
            secondLook.onLook(false);
        }
        assertEquals(8, passedOver());
        secondLook.onLook(true);
        assertEquals(0, passedOver());
    }
}
