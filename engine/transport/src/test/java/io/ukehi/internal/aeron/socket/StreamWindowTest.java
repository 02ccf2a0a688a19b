package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.CongestionControl;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sender that always has data, and a link that only delays them. Time passes in milliseconds. */
class StreamWindowTest
{
    private static final long MS = 1_000_000;
    private static final int NEAR = 128 * 1024;
    private static final int MIB = 1024 * 1024;
    private static final int MTU = 1408;

    private final DriverSockets sockets = new DriverSockets();
    private final StreamWindow window = new StreamWindow(sockets, 1, NEAR, 8 * MIB, MTU);
    private final ReceiveBuffer buffer = new ReceiveBuffer(() -> 4 * MIB);
    /** The sender's limit in each millisecond of the last round trip. */
    private final ArrayDeque<Long> limits = new ArrayDeque<>();
    private long nowNs = 1;
    private long position;
    private long toldPosition;
    private int toldLength = NEAR;
    private long longestStep;

    private void run(final int roundTripMs, final int durationMs)
    {
        for (int ms = 0; ms < durationMs; ms++)
        {
            nowNs += MS;
            limits.add(toldPosition + toldLength);
            while (limits.size() >= roundTripMs)
            {
                position = Math.max(position, limits.remove());
            }
            if (window.shouldMeasureRtt(nowNs))
            {
                window.onRttMeasurementSent(nowNs);
                window.onRttMeasurement(nowNs, roundTripMs * MS, null);
            }
            track(false);
        }
    }

    /** Does what Aeron does in a cycle. Returns whether it sends a status message. */
    private boolean track(final boolean hasGap)
    {
        final long outcome = window.onTrackRebuild(nowNs, position, toldPosition, position, 0, 0, hasGap);
        final int length = CongestionControl.receiverWindowLength(outcome);
        final boolean isTold = CongestionControl.shouldForceStatusMessage(outcome) || length != toldLength ||
            position > toldPosition + CongestionControl.threshold(length);
        if (isTold)
        {
            longestStep = Math.max(longestStep, position + length - toldPosition - toldLength);
            toldPosition = position;
            toldLength = length;
        }
        return isTold;
    }

    private void widen()
    {
        window.onSocket(null, buffer);
        run(1, 200);
        assertEquals(MIB, toldLength);
    }

    /** Loses a datagram, and returns the MiB that arrive until the window widens again. */
    private long pauseAfterLoss()
    {
        final long lostPosition = position;
        track(true);
        while (NEAR == toldLength && position - lostPosition < 2000L * MIB)
        {
            run(1, 1);
        }
        return (position - lostPosition) / MIB;
    }

    @Test
    void shouldStayNarrowForLongerWhenTheWideWindowKeepsLosingData()
    {
        widen();
        for (final int expected : new int[]{32, 64, 128, 256, 512, 1024, 1024})
        {
            assertEquals(expected, pauseAfterLoss());
        }
        run(1, 2000);
        assertEquals(32, pauseAfterLoss(), "a rare loss");
    }

    @Test
    void shouldStayNarrowOnALossyLink()
    {
        widen();
        for (int i = 0; i < 100; i++)
        {
            track(true);
            run(1, 50);
            assertEquals(NEAR, toldLength);
        }
        assertEquals(32, pauseAfterLoss());
    }

    @ParameterizedTest
    @CsvSource({"0,131072", "1250,131072", "12500,262144", "125000,1048576"})
    void shouldNarrowWhenTheStreamSlowsDown(final int lengthPerMs, final int expected)
    {
        widen();
        for (int i = 0; i < 500; i++)
        {
            nowNs += MS;
            position += lengthPerMs;
            track(false);
        }
        assertEquals(expected, toldLength);
    }

    @Test
    void shouldShareTheSocketWithTheStreamsThatCanWiden()
    {
        widen();
        final ArrayDeque<StreamWindow> others = new ArrayDeque<>();
        for (int i = 0; i < 100; i++)
        {
            others.add(new StreamWindow(sockets, 2 + i, NEAR, i < 7 ? MIB : 2 * NEAR, MTU));
            others.getLast().onSocket(null, buffer);
            others.getLast().onSocket(null, buffer);
        }
        run(1, 10);
        assertEquals(MIB / 4, toldLength);
        others.forEach(StreamWindow::close);
        run(1, 10);
        assertEquals(MIB, toldLength);
    }

    @Test
    void shouldNarrowBeforeItsOwnQueueMakesAStreamSeemFar()
    {
        widen();
        run(8, 1000);
        assertEquals(NEAR, toldLength);
        assertTrue(sockets.farStreams.isEmpty());
    }

    @Test
    void shouldTellASenderOfProgressBeforeItsSocketIsEmpty()
    {
        widen();
        position += NEAR / 2;
        assertFalse(track(false));
        position += NEAR / 2;
        assertTrue(track(false));
    }

    @Test
    void shouldRepeatAStatusMessageWhenTheSenderStopsAtTheEndOfTheFormerWideWindow()
    {
        widen();
        track(true);
        for (int i = 0; i < 4; i++)
        {
            position += MIB / 4;
            assertTrue(track(false));
        }
        assertFalse(track(false));
        nowNs += MS;
        assertTrue(track(false));
    }

    private long lengthPerRoundTrip(final int roundTripMs)
    {
        final long before = position;
        run(roundTripMs, 10 * roundTripMs);
        return (position - before) / 10;
    }

    @ParameterizedTest
    @CsvSource({"1,212992,131072", "8,4194304,1000000", "160,4194304,4194304", "160,212992,212992"})
    void shouldSendWhatDistanceAndSocketAllow(final int roundTripMs, final int socketLength, final int expected)
    {
        window.onSocket(null, new ReceiveBuffer(() -> socketLength));
        run(roundTripMs, 4000);
        assertEquals(expected, lengthPerRoundTrip(roundTripMs), expected / 5.0);
        assertTrue(toldLength <= expected, "the window " + toldLength);
        assertTrue(longestStep <= Math.max(NEAR, expected / 4), "a step " + longestStep);
    }

    @Test
    void shouldShrinkWhenAQueueOverflowsButNotForALittleLoss()
    {
        window.onSocket(null, buffer);
        run(100, 4000);
        window.onData(1, 0, MTU);
        window.onData(1, 20 * MTU, MTU);
        run(100, 200);
        assertTrue(toldLength > 3 * MIB, "the window " + toldLength);
        window.onData(1, MIB, MTU);
        run(100, 200);
        assertTrue(toldLength < 3 * MIB, "the window " + toldLength);
        final int length = toldLength;
        run(110, 1000);
        assertTrue(toldLength < length, "a queue of 10 ms, and the window " + toldLength);
    }

    @Test
    void shouldBeNearAgainAndMeasureNothingWithoutData()
    {
        run(100, 1000);
        assertEquals(window, sockets.farStreams.get(1));
        run(1, 200);
        assertTrue(sockets.farStreams.isEmpty());
        assertEquals(NEAR, toldLength);
        window.onRttMeasurementSent(nowNs);
        assertFalse(window.shouldMeasureRtt(nowNs + 60_000 * MS));
    }

    @Test
    void shouldFindEachGapOnce()
    {
        assertEquals(0, window.onData(Integer.MAX_VALUE, 4096, 1024));
        assertEquals(1024, window.onData(Integer.MAX_VALUE, 6144, 1024));
        assertEquals(0, window.onData(Integer.MAX_VALUE, 5120, 1024), "the repair");
        assertEquals(32, window.onData(Integer.MAX_VALUE, 7200, 0), "a heartbeat");
        assertEquals(64, window.onData(Integer.MIN_VALUE, 64, 32), "in the next term buffer");
    }

    @Test
    void shouldAskForALongGapOnceInARoundTrip()
    {
        run(100, 1000);
        assertTrue(window.mayAsk(7, 0, 100_000, nowNs));
        assertFalse(window.mayAsk(7, 50_000, 50_000, nowNs + 100 * MS), "the rest is in flight");
        assertTrue(window.mayAsk(7, 0, MTU, nowNs + 100 * MS));
        assertTrue(window.mayAsk(7, 50_000, 50_000, nowNs + 130 * MS));
    }
}
