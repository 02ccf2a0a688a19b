package io.ukehi.internal.bounded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sender offers a command at each poll, to a model of a cluster. The model counts in microseconds. */
class SendPaceTest
{
    private static final long US = 1000;
    private static final long POLL_US = 4;
    private static final long RUN_US = 200_000;

    private record Reply(long dueUs, long lastNumber)
    {
    }

    private final SendPace pace = new SendPace();
    private final Queue<Reply> replies = new ArrayDeque<>();
    /** The clock passes the highest long during each test. */
    private final long startNs = Long.MAX_VALUE - 1000 * US;
    private long nowUs;
    private long offered;
    private long sent;
    private long answered;
    private long leaderFreeUs;
    private long fsyncBeginUs;
    private long mostInFlight;
    private int heldCount;

    private long nowNs()
    {
        return startNs + nowUs * US;
    }

    /** The leader takes one block after the other, and each fsync covers all that have come before its beginning. */
    private void run(final long pollUs, final long hopUs, final long blockUs, final long fsyncUs)
    {
        for (final long endUs = nowUs + RUN_US; nowUs < endUs; nowUs += pollUs)
        {
            while (!replies.isEmpty() && replies.peek().dueUs <= nowUs)
            {
                answered = replies.remove().lastNumber;
            }
            pace.onPoll(answered + 1, nowNs());
            mostInFlight = Math.max(mostInFlight, ++offered - answered);
            if (answered < sent && pace.waitNs((int)(offered - sent), nowNs()) > 0)
            {
                heldCount++;
                continue;
            }
            sent = offered;
            pace.onSent(sent, nowNs());
            leaderFreeUs = Math.max(leaderFreeUs, nowUs + hopUs) + blockUs;
            fsyncBeginUs = leaderFreeUs <= fsyncBeginUs ? fsyncBeginUs :
                Math.max(leaderFreeUs, 1 == sent ? 0 : fsyncBeginUs + fsyncUs);
            replies.add(new Reply(fsyncBeginUs + fsyncUs + hopUs, sent));
        }
    }

    @ParameterizedTest
    @CsvSource({"15, 30", "30, 100", "50, 1000", "400, 100", "20000, 1000"})
    void shouldHoldNothingWhenTheClusterKeepsUp(final long hopUs, final long fsyncUs)
    {
        run(POLL_US, hopUs, 1, fsyncUs);
        assertEquals(0, heldCount);
    }

    /** Without the pace, most commands of the run would still be in flight at its end. */
    @ParameterizedTest
    @CsvSource({"7", "20", "60"})
    void shouldKeepTheQueueShortWhenBlocksCostMoreThanTheTimeBetweenPolls(final long blockUs)
    {
        for (int i = 0; i < 20; i++)
        {
            mostInFlight = 0;
            run(POLL_US, 30, blockUs, 100);
        }
        assertTrue(mostInFlight * POLL_US < 5 * (160 + blockUs), mostInFlight + " in flight");
    }

    @Test
    void shouldHoldNothingAgainWhenTheClusterHasCaughtUp()
    {
        run(POLL_US, 30, 20, 100);
        assertTrue(heldCount > 0);
        run(POLL_US, 30, 1, 100);
        heldCount = 0;
        run(POLL_US, 30, 1, 100);
        assertEquals(0, heldCount);
    }

    @Test
    void shouldHoldNothingWhenTheNewLeaderIsFurtherAway()
    {
        run(POLL_US, 30, 1, 100);
        replies.clear();
        answered = sent;
        pace.reset();
        run(POLL_US, 1000, 1, 100);
        assertEquals(0, heldCount);
    }

    @Test
    void shouldHoldNothingAgainWhenTheClusterHasLongBeenSlowerButKeepsUp()
    {
        run(POLL_US, 30, 1, 100);
        for (int i = 0; i < 20; i++)
        {
            heldCount = 0;
            run(POLL_US, 300, 1, 100);
        }
        assertEquals(0, heldCount);
    }

    @Test
    void shouldNotTakeASendersPausesForASlowCluster()
    {
        run(POLL_US, 30, 1, 100);
        run(10_000, 30, 1, 100);
        assertEquals(100, burstLength(100));
    }

    @Test
    void shouldLetABurstPassWhenGapsHavePassedUnused()
    {
        run(POLL_US, 30, 1, 100);
        run(POLL_US, 5000, 1, 100);
        nowUs += RUN_US;
        assertEquals(SendPace.BURST + 1, burstLength(100));
        assertEquals(SendPace.MAX_GAP_NS, pace.waitNs(1, nowNs()), SendPace.MAX_GAP_NS / 8.0);
        assertEquals(0, pace.waitNs(SendPace.LONG_LENGTH, nowNs()));
    }

    /** The number of blocks that may go at one time. */
    private int burstLength(final int limit)
    {
        int count = 0;
        for (; count < limit && 0 == pace.waitNs(1, nowNs()); count++)
        {
            pace.onSent(++sent, nowNs());
        }
        return count;
    }
}
