package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ReadPaceTest
{
    private static final long START_NS = Long.MAX_VALUE - 500;

    private final ReadPace pace = new ReadPace(4, 1_000, START_NS);

    @Test
    void shouldReadAgainAtOnceWhenSomethingWasThere()
    {
        pace.onRead(START_NS + 50_000, true);
        assertTrue(pace.isDue(START_NS + 50_000));
    }

    @Test
    void shouldReadAgainAfterAPartOfTheSilence()
    {
        pace.onRead(START_NS + 1_600, false);
        assertFalse(pace.isDue(START_NS + 1_699));
        assertTrue(pace.isDue(START_NS + 1_700));
    }

    @Test
    void shouldNotWaitLongerThanTheLongestIntervalWhenSilentForLong()
    {
        pace.onRead(START_NS + 1_000_000, false);
        assertFalse(pace.isDue(START_NS + 1_000_999));
        assertTrue(pace.isDue(START_NS + 1_001_000));
    }

    @Test
    void shouldReadSoonerWhenSomethingIsExpected()
    {
        pace.onRead(START_NS + 1_000_000, false);
        pace.hurry(300);
        assertFalse(pace.isDue(START_NS + 1_000_299));
        assertTrue(pace.isDue(START_NS + 1_000_300));
        pace.hurry(400);
        assertTrue(pace.isDue(START_NS + 1_000_300));
    }

    @Test
    void shouldHurryAWatchedSocketOnlyUntilItIsEmpty()
    {
        final ReadPace watched = new ReadPace(4, 200, 0);
        watched.watch();
        watched.onRead(0, true);
        assertFalse(watched.isDue(10));
        watched.hurry(10);
        assertTrue(watched.isDue(10));
        watched.onRead(10, false);
        watched.hurry(10);
        assertFalse(watched.isDue(1000));
    }
}
