package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SideTest
{
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private int loadCount;

    @Test
    void shouldChooseTheBestNumberInFlightWhenAnotherHasOneLuckyTurn() throws IOException
    {
        final Side side =
            start(List.of(10, 20, 30, 40), 0, inFlight -> turn(5 == loadCount ? 9000 : 20 == inFlight ? 500 : 100));
        final int sweptCount = loadCount;

        assertEquals(20, side.bestPace().inFlight());
        assertEquals(500, side.takeTurn(side.bestPace()).perSecond());
        assertEquals(sweptCount + 1, loadCount);
    }

    @Test
    void shouldChooseTheBestNumberInFlightWhenMostOfItsTurnsAreDisturbed() throws IOException
    {
        final Iterator<Integer> rates = List.of(1, 300, 900, 400, 350, 950).iterator();

        assertEquals(20,
            start(List.of(10, 20), 0, inFlight -> turn(20 == inFlight ? rates.next() : 600)).bestPace().inFlight());
    }

    @Test
    void shouldOnlyWarmUpWhenThereIsOneNumberInFlight() throws IOException
    {
        assertEquals(7, start(List.of(7), 0, inFlight -> turn(1)).bestPace().inFlight());
        assertEquals(1, loadCount);
    }

    @Test
    void shouldWarmUpUntilTheCompilersAreQuietInASteadyTurn() throws IOException
    {
        start(List.of(7), 60_000, inFlight -> turn(1, loadCount < 4 ? 0.5 : 0.01, 4 != loadCount, true));

        assertEquals(5, loadCount);
    }

    @Test
    void shouldEndTheWarmUpWhenTheCompilersStayBusy() throws IOException
    {
        start(List.of(7), 9000, inFlight -> turn(1, 0.5, true, true));

        assertEquals(4, loadCount);
    }

    @Test
    void shouldWarmUpAtEachRateWhenTheTimeIsTooShort() throws IOException
    {
        final Side aeron = start(List.of(7), 0, inFlight -> turn(4000));
        final List<Side.Pace> paces = new ArrayList<>();
        new Side("some", () -> (pace, leadInMs, measuredMs) ->
        {
            paces.add(pace);
            return turn(20_000);
        }, List.of(7), true, 0, new PrintStream(output))
            .start(Stream.of("one", "25%", "50%aeron").map(Rate::parse).toList(), aeron);

        assertEquals(List.of(new Side.Pace(7, 0, false), new Side.Pace(1, 0, false),
            new Side.Pace(0, 5000, false), new Side.Pace(0, 5000, true),
            new Side.Pace(0, 2000, false), new Side.Pace(0, 2000, true)), paces);
    }

    @Test
    void shouldReturnTheTurnWhenAFixedRateIsTooHigh() throws IOException
    {
        final Side.Pace pace = new Side.Pace(0, 1000, false);

        assertEquals(2, start(List.of(7), 0, inFlight -> turn(loadCount, 0, true, false)).takeTurn(pace).perSecond());
        assertFalse(start(List.of(7), 0, inFlight -> turn(1, 0, false, false)).takeTurn(pace).isWhole());
    }

    @Test
    void shouldWakeAnotherSideWhenItHasRestedForTwoTurns() throws IOException
    {
        final StringBuilder loads = new StringBuilder();
        final Side resting = start(List.of(7), 0, inFlight -> turn(loads.append('r').length()));
        final Side busy = start(List.of(7), 0, inFlight -> turn(loads.append('b').length()));
        busy.keepAlive(List.of(resting, busy));
        loads.setLength(0);

        for (int i = 0; i < 5; i++)
        {
            busy.takeTurn(busy.bestPace());
        }

        assertEquals("bbrbbrb", loads.toString());
    }

    @Test
    void shouldRepeatAndReportATurnWhenItWasNotSteady() throws IOException
    {
        final Side side = start(List.of(7), 0, inFlight -> turn(loadCount, 0, loadCount > 2, 3 != loadCount));

        assertEquals(4, side.takeTurn(side.bestPace()).perSecond());
        assertEquals(2, output.toString().lines().filter(line -> line.contains("does not count")).count());
    }

    @Test
    void shouldGiveUpWhenNoTurnIsSteady() throws IOException
    {
        final Side side = start(List.of(7), 0, inFlight -> turn(1, 0, false, true));

        assertThrows(IllegalStateException.class, () -> side.takeTurn(side.bestPace()));
        assertFalse(side.isRunning());
    }

    private static Side.Turn turn(final double perSecond)
    {
        return turn(perSecond, 0, true, true);
    }

    private static Side.Turn turn(
        final double perSecond, final double compilerShare, final boolean isSteady, final boolean isAnswered)
    {
        return new Side.Turn(perSecond, 0, 0, 0, 0, compilerShare, 0, isSteady, isAnswered);
    }

    private Side start(final List<Integer> candidates, final long warmUpMs, final IntFunction<Side.Turn> turns)
        throws IOException
    {
        final Side side = new Side("some", () -> (pace, leadInMs, measuredMs) ->
        {
            loadCount++;
            return turns.apply(pace.inFlight());
        }, candidates, false, warmUpMs, new PrintStream(output));
        side.start(List.of(), side);
        return side;
    }
}
