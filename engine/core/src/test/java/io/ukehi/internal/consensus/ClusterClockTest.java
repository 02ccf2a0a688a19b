package io.ukehi.internal.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest
{
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final long HOUR = 3_600 * SECOND;
    private static final long TERM = 7;
    private static final long NO_LEADER = 0;
    private static final long NOON = 1_800_000_000 * SECOND;

    private final ClusterClock clock = new ClusterClock();

    @Test
    void shouldBeginWithTheWallClockWhenNobodyHasLed()
    {
        clock.onCycle(-5, NO_LEADER, TERM, NOON);
        assertEquals(NOON + HOUR, clock.stamp(TERM, NOON + HOUR, NOON));
    }

    @Test
    void shouldNotFallBehindTheNewestEntryWhenTheWallClockIsLate()
    {
        clock.onCycle(0, NO_LEADER, TERM, NOON);
        assertEquals(NOON, clock.stamp(TERM, NOON - HOUR, NOON));
        clock.onCycle(SECOND, NO_LEADER, TERM, NOON);
        assertEquals(NOON + SECOND, clock.stamp(TERM, NOON + SECOND, NOON));
    }

    @Test
    void shouldAdvanceByElapsedTimeWhenTheWallClockIsSet()
    {
        clock.onCycle(0, NO_LEADER, TERM, 0);
        clock.stamp(TERM, NOON, 0);
        clock.onCycle(10 * SECOND, NO_LEADER, TERM, NOON);
        assertEquals(NOON + 10 * SECOND + 10 * MS, clock.stamp(TERM, NOON + HOUR, NOON));
        clock.onCycle(20 * SECOND, NO_LEADER, TERM, NOON);
        assertEquals(NOON + 20 * SECOND, clock.stamp(TERM, NOON - HOUR, NOON));
    }

    @Test
    void shouldComeBackToTheTimeOfDayInTheLongRun()
    {
        clock.onCycle(0, TERM, TERM, NOON - HOUR);
        long newest = NOON - HOUR;
        for (long hours = 1; hours <= 2_000; hours++)
        {
            clock.onCycle(hours * HOUR, NO_LEADER, TERM, newest);
            newest = clock.stamp(TERM, NOON + hours * HOUR, newest);
        }
        assertEquals(NOON + 2_000 * HOUR, newest);
    }

    @Test
    void shouldGoOnFromTheNewestEntryWhenAFollowerTakesOver()
    {
        clock.onCycle(0, TERM, TERM, NOON);
        clock.onCycle(3 * SECOND, TERM, TERM, NOON);
        clock.onCycle(4 * SECOND, TERM, TERM, NOON + 2 * SECOND);
        clock.onCycle(9 * SECOND, NO_LEADER, TERM, NOON + 2 * SECOND);
        assertEquals(NOON + 7 * SECOND, clock.stamp(TERM, NOON + 7 * SECOND, NOON + 2 * SECOND));
        assertFalse(clock.isAfterOutage);
    }

    @ParameterizedTest
    @ValueSource(longs = {TERM, TERM + 1})
    void shouldRecordAnOutageWhenItHasFollowedALeaderThatSentNoEntry(final long leaderTerm)
    {
        clock.onCycle(0, NO_LEADER, TERM, NOON);
        clock.onCycle(0, leaderTerm, TERM, NOON);

        assertTakesOverAfterAnOutage();
    }

    @Test
    void shouldRecordAnOutageWhenItHasReceivedOnlyEntriesOfAnEarlierTerm()
    {
        clock.onCycle(0, NO_LEADER, TERM, NOON - SECOND);
        clock.onTold(TERM + 1, NOON + HOUR, true);
        clock.onCycle(0, TERM + 1, TERM, NOON);

        assertTakesOverAfterAnOutage();
    }

    @Test
    void shouldRecordAnOutageAgainWhenItsOwnRecordWasTruncated()
    {
        clock.onCycle(0, NO_LEADER, TERM, NOON - SECOND);
        clock.onCycle(0, NO_LEADER, TERM + 1, clock.stamp(TERM + 1, NOON + HOUR, NOON - SECOND));
        clock.onCycle(0, TERM + 2, TERM, NOON);

        assertTakesOverAfterAnOutage();
    }

    @Test
    void shouldRecordAnOutageWhenAnotherNodeHasItsTimeFromAnOldEntry()
    {
        final ClusterClock other = new ClusterClock();
        other.onCycle(0, TERM + 1, TERM, NOON);
        clock.onTold(other.term(), other.timeNs(), false);
        clock.onCycle(0, NO_LEADER, TERM, NOON);

        assertTakesOverAfterAnOutage();
    }

    /** The time must not leap to the wall clock, because the cluster may have run meanwhile and granted leases. */
    private void assertTakesOverAfterAnOutage()
    {
        assertEquals(NOON, clock.stamp(TERM + 3, NOON + HOUR, NOON));
        assertTrue(clock.isAfterOutage);
    }

    /** An outage would hide from the archive that a later step has corrected the wall clocks of earlier entries. */
    @ParameterizedTest
    @ValueSource(longs = {TERM, TERM - 1})
    void shouldRecordNoOutageWhenARunningFollowerCatchesUpFromTheNextLeader(final long termBefore)
    {
        clock.onCycle(0, termBefore, termBefore, NOON - SECOND);
        clock.onTold(TERM + 1, NOON, true);
        clock.onCycle(SECOND, TERM + 1, TERM, NOON);

        assertEquals(NOON, clock.stamp(TERM + 2, NOON, NOON));
        assertFalse(clock.isAfterOutage);
    }

    /** Otherwise the leases in the other leader's entries would end an hour early. */
    @Test
    void shouldGiveUpItsOwnTimeWhenItLosesALeaderInTheCycleThatBroughtItsEntries()
    {
        clock.onCycle(0, NO_LEADER, TERM, clock.stamp(TERM, NOON + HOUR, NOON - SECOND));
        clock.onCycle(SECOND, NO_LEADER, TERM + 1, NOON);

        assertEquals(NOON, clock.stamp(TERM + 2, NOON + HOUR, NOON));
    }

    @Test
    void shouldPreferTheTimeOfAnotherNodeToThatOfAnOldEntry()
    {
        clock.onCycle(0, TERM + 1, TERM, NOON);
        clock.onTold(TERM, NOON + HOUR, false);
        clock.onCycle(0, NO_LEADER, TERM, NOON);

        assertEquals(NOON + HOUR, clock.stamp(TERM + 2, NOON + HOUR, NOON));
        assertFalse(clock.isAfterOutage);
    }

    /** The process stood still after it had read its clock, and then read an entry that is younger than that. */
    @Test
    void shouldCountAnEntryFromTheNextReadingOfTheClock()
    {
        clock.onCycle(0, TERM, TERM, NOON);
        clock.onCycle(HOUR, TERM, TERM, NOON + HOUR);
        clock.onCycle(HOUR + SECOND, NO_LEADER, TERM, NOON + HOUR);
        assertEquals(NOON + HOUR + SECOND, clock.stamp(TERM, NOON + HOUR + SECOND, NOON + HOUR));
    }

    @Test
    void shouldCountWhatItIsToldFromTheNextReadingOfTheClock()
    {
        clock.onCycle(0, NO_LEADER, TERM, NOON);
        clock.onTold(TERM, NOON + HOUR, true);
        clock.onCycle(HOUR, NO_LEADER, TERM, NOON);
        clock.onCycle(HOUR + SECOND, NO_LEADER, TERM, NOON);
        assertEquals(NOON + HOUR + SECOND, clock.stamp(TERM, NOON + HOUR + SECOND, NOON));
    }

    @Test
    void shouldGoByTheLatestLeaderWhenTheNewestEntryCameLate()
    {
        clock.onCycle(0, TERM, TERM, NOON);
        clock.onTold(TERM, NOON + HOUR, true);
        clock.onCycle(SECOND, TERM, TERM, NOON);
        clock.onTold(TERM, NOON + 9 * HOUR, false);
        clock.onCycle(2 * SECOND, NO_LEADER, TERM, NOON);
        assertEquals(NOON + HOUR + SECOND, clock.stamp(TERM, NOON + HOUR + SECOND, NOON));
    }

    @ParameterizedTest
    @ValueSource(longs = {TERM, TERM - 1})
    void shouldNotFallBackToTheTimeOfAMissedEntry(final long termBefore)
    {
        clock.onTold(TERM, NOON + HOUR, false);
        clock.onCycle(0, NO_LEADER, termBefore, NOON - HOUR);
        clock.onCycle(MS, TERM, termBefore, NOON - HOUR);
        clock.onCycle(2 * MS, TERM, TERM, NOON);
        clock.onCycle(3 * MS, NO_LEADER, TERM, NOON);
        assertEquals(NOON + HOUR + 3 * MS, clock.stamp(TERM + 1, NOON + HOUR + 3 * MS, NOON));
    }

    /** What the log took no more was stamped for nothing; the time that had elapsed counts all the same. */
    @Test
    void shouldLoseNoTimeWhenAnEntryWasNotTaken()
    {
        clock.onCycle(0, NO_LEADER, TERM, 0);
        clock.stamp(TERM, NOON, 0);
        clock.onCycle(HOUR, NO_LEADER, TERM, NOON);
        clock.stamp(TERM, NOON + HOUR, NOON);
        clock.onCycle(HOUR + MS, NO_LEADER, TERM, NOON);
        assertEquals(NOON + HOUR + MS, clock.stamp(TERM, NOON + HOUR + MS, NOON));
    }

    /** Logs of a version that knew no time hold 0. */
    @Test
    void shouldAskTheWallClockWhenTheLogKnowsNoTime()
    {
        clock.onCycle(0, TERM, TERM, 0);
        assertEquals(NOON, clock.stamp(TERM, NOON, 0));
    }

    @Test
    void shouldNeitherFallNorRunAheadWhateverTheWallClockSays()
    {
        final SplittableRandom random = new SplittableRandom(17);
        long nowNs = random.nextLong();
        clock.onCycle(nowNs, NO_LEADER, TERM, 0);
        final long beginNs = clock.stamp(TERM, NOON, 0);
        long newest = beginNs;
        long elapsedNs = 0;
        for (int i = 0; i < 100_000; i++)
        {
            final long stepNs = random.nextLong(random.nextBoolean() ? 2_000 : SECOND);
            elapsedNs += stepNs;
            nowNs += stepNs;
            clock.onCycle(nowNs, NO_LEADER, TERM, newest);
            final long stampNs = clock.stamp(TERM, NOON + random.nextLong(-100 * HOUR, 100 * HOUR), newest);
            assertTrue(stampNs >= newest);
            newest = stampNs;
        }
        assertTrue(Math.abs(newest - beginNs - elapsedNs) <= elapsedNs / 1_000, () -> "off by a thousandth at most");
    }
}
