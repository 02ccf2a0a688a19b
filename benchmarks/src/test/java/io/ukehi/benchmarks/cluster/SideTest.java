package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class SideTest
{
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private int loadCount;

    @Test
    void shouldChooseTheBestNumberInFlightWhenAnotherHasOneLuckyTurn() throws IOException
    {
        final Side side = side(inFlight -> 2 == loadCount ? 9000 : 20 == inFlight ? 500 : 100, () -> true)
            .prepare(List.of(10, 20, 30, 40), 0);
        final int sweptCount = loadCount;

        assertEquals(20, side.inFlight());
        assertEquals(500, side.takeTurn().perSecond());
        assertEquals(sweptCount + 1, loadCount);
    }

    @Test
    void shouldOnlyWarmUpWhenThereIsOneNumberInFlight() throws IOException
    {
        assertEquals(7, side(inFlight -> 1, () -> true).prepare(List.of(7), 0).inFlight());
        assertEquals(1, loadCount);
    }

    @Test
    void shouldRepeatAndReportATurnWhenItWasNotSteady() throws IOException
    {
        assertEquals(3, side(inFlight -> loadCount, () -> loadCount > 2).takeTurn().perSecond());
        assertEquals(2, output.toString().lines().filter(line -> line.contains("does not count")).count());
    }

    @Test
    void shouldGiveUpWhenNoTurnIsSteady()
    {
        assertThrows(IllegalStateException.class, side(inFlight -> 1, () -> false)::takeTurn);
    }

    private Side side(final IntToDoubleFunction rate, final BooleanSupplier isSteady)
    {
        return new Side("some", (inFlight, leadInMs, longestLeadInMs, measuredMs) ->
        {
            loadCount++;
            return new Side.Turn(rate.applyAsDouble(inFlight), 0, 0, 0, 0, isSteady.getAsBoolean());
        }, new PrintStream(output));
    }
}
