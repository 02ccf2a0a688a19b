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
import org.junit.jupiter.api.Test;

class SideTest
{
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private int loadCount;

    @Test
    void shouldChooseTheBestNumberInFlightWhenAnotherHasOneLuckyTurn() throws IOException
    {
        final Side side =
            start(List.of(10, 20, 30, 40), 0, inFlight -> turn(2 == loadCount ? 9000 : 20 == inFlight ? 500 : 100));
        final int sweptCount = loadCount;

        assertEquals(20, side.inFlight());
        assertEquals(500, side.takeTurn().perSecond());
        assertEquals(sweptCount + 1, loadCount);
    }

    @Test
    void shouldChooseTheBestNumberInFlightWhenMostOfItsTurnsAreDisturbed() throws IOException
    {
        final Iterator<Integer> rates = List.of(300, 900, 400, 350, 950).iterator();

        assertEquals(20, start(List.of(10, 20), 0, inFlight -> turn(20 == inFlight ? rates.next() : 600)).inFlight());
    }

    @Test
    void shouldOnlyWarmUpWhenThereIsOneNumberInFlight() throws IOException
    {
        assertEquals(7, start(List.of(7), 0, inFlight -> turn(1)).inFlight());
        assertEquals(1, loadCount);
    }

    @Test
    void shouldWarmUpUntilTheCompilersAreQuietInASteadyTurn() throws IOException
    {
        start(
            List.of(7), 60_000, inFlight -> new Side.Turn(1, 0, 0, 0, loadCount < 4 ? 0.5 : 0.01, 0, 4 != loadCount));

        assertEquals(5, loadCount);
    }

    @Test
    void shouldEndTheWarmUpWhenTheCompilersStayBusy() throws IOException
    {
        start(List.of(7), 9000, inFlight -> new Side.Turn(1, 0, 0, 0, 0.5, 0, true));

        assertEquals(4, loadCount);
    }

    @Test
    void shouldWarmUpAtTheFixedRateToo() throws IOException
    {
        final List<Side.Pace> paces = new ArrayList<>();
        new Side("some", () -> (pace, leadInMs, measuredMs) ->
        {
            paces.add(pace);
            return turn(1);
        }, List.of(7), 500, 60_000, new PrintStream(output)).start();

        assertEquals(List.of(new Side.Pace(7, 0), new Side.Pace(0, 500)), paces);
    }

    @Test
    void shouldRepeatAndReportATurnWhenItWasNotSteady() throws IOException
    {
        final Side side = start(List.of(7), 0, inFlight -> new Side.Turn(loadCount, 0, 0, 0, 0, 0, loadCount > 3));

        assertEquals(4, side.takeTurn().perSecond());
        assertEquals(2, output.toString().lines().filter(line -> line.contains("does not count")).count());
    }

    @Test
    void shouldGiveUpWhenNoTurnIsSteady() throws IOException
    {
        final Side side = start(List.of(7), 0, inFlight -> new Side.Turn(1, 0, 0, 0, 0, 0, false));

        assertThrows(IllegalStateException.class, side::takeTurn);
        assertFalse(side.isRunning());
    }

    private static Side.Turn turn(final double perSecond)
    {
        return new Side.Turn(perSecond, 0, 0, 0, 0, 0, true);
    }

    private Side start(final List<Integer> candidates, final long warmUpMs, final IntFunction<Side.Turn> turns)
        throws IOException
    {
        final Side side = new Side("some", () -> (pace, leadInMs, measuredMs) ->
        {
            loadCount++;
            return turns.apply(pace.inFlight());
        }, candidates, 0, warmUpMs, new PrintStream(output));
        side.start();
        return side;
    }
}
