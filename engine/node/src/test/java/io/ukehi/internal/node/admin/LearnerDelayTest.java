package io.ukehi.internal.node.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The leader appends one entry in each unit of time. */
class LearnerDelayTest
{
    private final LearnerDelay delay = new LearnerDelay();

    @Test
    void shouldBeAtLeastTheDelayAndAtMostTwiceThat()
    {
        for (long now = 1; now < 200; now++)
        {
            final long found = delay.update(Math.max(1, now - 10), now, now);
            assertTrue(found >= Math.min(10, now - 1) && found <= 20, found + " at " + now);
        }
    }

    @Test
    void shouldGrowWhileALearnerIsSilentAndEndWhenItHasAll()
    {
        assertEquals(0, delay.update(5, 5, 1000));
        assertEquals(1, delay.update(5, 6, 1001));
        assertEquals(500, delay.update(5, 6, 1500));
        assertEquals(0, delay.update(6, 6, 1501));
    }
}
