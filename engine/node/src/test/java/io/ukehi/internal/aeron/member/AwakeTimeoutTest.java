package io.ukehi.internal.aeron.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class AwakeTimeoutTest
{
    private static final long MS = 1_000_000;

    private long nowNs;
    private final AwakeTimeout timeout = new AwakeTimeout(1000 * MS, () -> nowNs);

    private boolean isOverAfter(final int rounds, final long roundNs)
    {
        boolean isOver = false;
        for (int i = 0; i < rounds; i++)
        {
            nowNs += roundNs;
            isOver = timeout.isOver();
        }
        return isOver;
    }

    @Test
    void shouldEndAfterItsTime()
    {
        assertFalse(isOverAfter(100, 10 * MS));
        assertTrue(isOverAfter(1, 10 * MS));
    }

    @Test
    void shouldGoOnAfterAPauseOfTheProcess()
    {
        assertFalse(isOverAfter(1, 60_000 * MS));
        assertFalse(isOverAfter(70, 10 * MS));
        assertTrue(isOverAfter(10, 10 * MS));
    }
}
