package io.ukehi.internal.cli.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.junit.jupiter.api.Test;

/** The generator and its monitor in simulated time, with a system that answers after a millisecond. */
class LoadGeneratorTest
{
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final long START_NS = Long.MAX_VALUE - 1_500 * MS;

    private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
    private final SimulatedSystem system = new SimulatedSystem();
    /** Since the start. The clock's value overflows during each run. */
    private long elapsedNs;
    private long stopNs = Long.MAX_VALUE;
    private LoadMonitor monitor;

    private LoadGenerator generator(final int seconds)
    {
        return generator(system, seconds);
    }

    private LoadGenerator generator(final EchoClient client, final int seconds)
    {
        monitor = new LoadMonitor(client, seconds, new PrintStream(lines, true, StandardCharsets.UTF_8),
            Runnable::run, () -> elapsedNs >= stopNs);
        return new LoadGenerator(client, 64, NoOpIdleStrategy.INSTANCE, monitor, () -> START_NS + elapsedNs);
    }

    @Test
    void shouldMeasureEachCommandThatWasDueAfterTheWarmUp()
    {
        final LoadResult result = generator(2).openLoop(100_000, SECOND, 2 * SECOND);

        assertEquals(200_000, result.histogram().getTotalCount());
        assertEquals(0, result.unanswered());
        assertEquals(100_000, result.perSecond(), 20);
        assertEquals(1_050, result.micros(50), 60);
        assertEquals(List.of("time", "warm-up", "1", "2"),
            lines.toString(StandardCharsets.UTF_8).lines().map(line -> line.strip().split(" ")[0]).toList());
    }

    @Test
    void shouldSleepOnlyWhileNoCommandCanBecomeDue()
    {
        final List<Long> sleptAtNs = new ArrayList<>();
        final IdleStrategy sleeping = new IdleStrategy()
        {
            @Override
            public void idle(final int workCount)
            {
                idle();
            }

            @Override
            public void idle()
            {
                sleptAtNs.add(elapsedNs);
                // A reply wakes the thread.
                elapsedNs += system.inFlight.isEmpty() ? 5 * MS : 0;
            }

            @Override
            public void reset()
            {
            }
        };
        system.pollWork = 0;

        final LoadResult result = generator(2).sleepingWith(sleeping).openLoop(70, 0, 2 * SECOND);

        assertEquals(1_100, result.micros(100), 110);
        assertTrue(sleptAtNs.size() >= 140, "once for each command or more");
    }

    @Test
    void shouldCountTheWaitOfAllCommandsThatWereDueDuringAnOutage()
    {
        system.outage(1_500 * MS, 2_000 * MS);

        final LoadResult result = generator(2).openLoop(1_000, SECOND, 2 * SECOND);

        assertEquals(0, result.unanswered());
        assertEquals(500_000, result.micros(100), 3_000);
        assertEquals(300_000, result.micros(90), 3_000, "a quarter has waited, for up to 500 ms");
        final LoadReport.Timeline timeline = monitor.timeline(result.durationNs());
        assertEquals(1, timeline.leaderChanges());
        assertEquals(500 * MS, timeline.longestPauseNs(), 3 * MS);
        assertEquals(500, timeline.highestNs().size());
        assertEquals(MS, timeline.highestNs().get(120), MS / 5);
        assertEquals(400 * MS, timeline.highestNs().get(150), 3 * MS, "due at 600 ms");
    }

    @Test
    void shouldCountWhatItCouldNotSendAsUnanswered()
    {
        system.outage(2_500 * MS, Long.MAX_VALUE);

        final LoadResult result = generator(2).openLoop(1_000, SECOND, 2 * SECOND);

        assertEquals(500, result.unanswered(), 2);
        assertEquals(2_000, result.unanswered() + result.histogram().getTotalCount());
    }

    @Test
    void shouldNotCarryTheBacklogOfTheWarmUpIntoTheMeasurement()
    {
        system.outage(0, 5 * SECOND);

        final LoadResult result = generator(1).openLoop(1_000, 5 * SECOND, SECOND);

        assertEquals(0, result.unanswered());
        assertEquals(1_000, result.histogram().getTotalCount());
        assertEquals(1_075, system.index, 26, "it has sent at most the last 100 ms of the warm-up");
    }

    @Test
    void shouldKeepTheWindowFullWhenCommandsAreLost()
    {
        system.outage(1_500 * MS, 1_600 * MS);
        system.isLosing = true;

        final LoadResult result = generator(2).closedLoop(10, SECOND, 2 * SECOND);

        assertEquals(10, result.unanswered());
        assertEquals(10, system.mostInFlight);
        assertEquals(9_500, result.perSecond(), 100);
    }

    @Test
    void shouldTimeCommandsInDoubtButNotReplaceThemTwice()
    {
        system.outage(1_500 * MS, 1_600 * MS);
        system.isDoubting = true;

        final LoadResult result = generator(2).closedLoop(10, SECOND, 2 * SECOND);

        assertEquals(0, result.unanswered());
        assertEquals(100_000, result.micros(100), 2_000);
        assertEquals(10, system.mostInFlight);
    }

    @Test
    void shouldWaitAtTheEndForCommandsInDoubt()
    {
        system.outage(2_900 * MS, 3_100 * MS);
        system.isDoubting = true;

        assertEquals(0, generator(2).closedLoop(10, SECOND, 2 * SECOND).unanswered());
    }

    @Test
    void shouldNotReplaceLostCommandsOfAnEarlierRun()
    {
        system.outage(500 * MS, 4 * SECOND);
        assertEquals(10, generator(1).closedLoop(10, 0, SECOND).unanswered());
        system.isLosing = true;

        generator(2).closedLoop(10, 0, 2 * SECOND);

        assertEquals(10, system.mostInFlight);
    }

    @Test
    void shouldGiveTheResultUntilThenWhenStopped()
    {
        stopNs = 3 * SECOND;

        final LoadResult result = generator(100).openLoop(1_000, SECOND, 100 * SECOND);

        assertEquals(2 * SECOND, result.durationNs());
        assertEquals(2_000, result.histogram().getTotalCount());
        assertEquals(0, result.unanswered());
        assertEquals(1_000, result.perSecond(), 2);
    }

    @Test
    void shouldEndWhenNothingComesBack()
    {
        system.outage(2 * SECOND, Long.MAX_VALUE);

        final LoadResult result = generator(100).closedLoop(1, SECOND, 100 * SECOND);

        assertTrue(monitor.isSilent());
        assertEquals((1 + LoadMonitor.SILENCE_LIMIT_S) * SECOND, result.durationNs(), 100 * MS);
        assertEquals(1, result.unanswered());
    }

    @Test
    void shouldNotAddRunsThatFollowedEachOtherWhenGroupsHaveLogsOfDifferentLengths()
    {
        final SimulatedSystem longer = new SimulatedSystem();
        longer.index = 1_000_000;
        final List<LoadReport> reports = new ArrayList<>();
        for (final String run : List.of("first", "second"))
        {
            // No real time passes, so their clocks say that they ran together.
            final LoadResult result = generator(LoadGroups.of(List.of(system, longer)), 100)
                .openLoop(10, 0, 100 * SECOND);
            reports.add(new LoadReport(new LoadReport.Work("ukehi", "a", "puts", 64), List.of(run), 0, 10,
                result.perSecond(), 0, 0, result.histogram(), monitor.timeline(result.durationNs())));
        }

        assertEquals(2, LoadReport.merge(reports).size());
        assertEquals(501, reports.getLast().timeline().firstIndex());
        assertEquals(1_000, reports.getLast().timeline().lastIndex());
    }

    /** Each poll takes 100 us. During an outage it takes and answers nothing, and after it has another leader. */
    private final class SimulatedSystem implements EchoClient
    {
        private record Command(long stampNs, long answerNs)
        {
        }

        private final ArrayDeque<Command> inFlight = new ArrayDeque<>();
        private long downNs = Long.MAX_VALUE;
        private long upNs = Long.MAX_VALUE;
        private boolean isLosing;
        private boolean isDoubting;
        private int mostInFlight;
        private long index;
        private int pollWork = 1;

        void outage(final long fromNs, final long toNs)
        {
            downNs = fromNs;
            upNs = toNs;
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            if (leaderId() < 0)
            {
                return false;
            }
            mostInFlight = Math.max(mostInFlight, inFlight.size() + 1);
            return inFlight.add(new Command(buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN), elapsedNs + MS));
        }

        @Override
        public int poll(final EchoListener listener)
        {
            elapsedNs += MS / 10;
            if (isDoubting && leaderId() < 0)
            {
                listener.onAllInDoubt();
            }
            while (isLosing && leaderId() < 0 && !inFlight.isEmpty())
            {
                listener.onLost(inFlight.poll().stampNs());
            }
            while (leaderId() > 0 && !inFlight.isEmpty() && inFlight.peek().answerNs() <= elapsedNs)
            {
                listener.onEcho(inFlight.poll().stampNs(), ++index);
            }
            return pollWork;
        }

        @Override
        public int leaderId()
        {
            return elapsedNs < downNs ? 1 : elapsedNs < upNs ? -1 : 2;
        }

        @Override
        public long term()
        {
            return elapsedNs < upNs ? 1 : 2;
        }

        @Override
        public void close()
        {
        }
    }
}
