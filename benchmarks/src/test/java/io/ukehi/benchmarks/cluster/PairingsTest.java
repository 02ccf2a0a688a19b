package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class PairingsTest
{
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(output);
    private final List<String> launched = new ArrayList<>();
    private int perSecond;
    private double stillShare;

    @Test
    void shouldKeepTheReferencesForAllSystems() throws IOException
    {
        final Pairings pairings = pairings(side("a", load -> 100), side("b", load -> 50));
        final Side first = side("first", load -> 200);
        pairings.compare(first);
        assertFalse(first.isRunning());
        pairings.compare(side("second", load -> 300));

        assertEquals(List.of("a", "b", "first", "second"), launched);
        assertRatios(pairings, "2.00", "4.00", "3.00", "6.00");
    }

    @Test
    void shouldRepeatAllRoundsOfOnlyThatPairWhenAReferenceFails() throws IOException
    {
        final Pairings pairings =
            pairings(side("a", load -> 100), side("b", load -> load < 5 ? 900 : 5 == load ? fail() : 50));
        pairings.compare(side("system", load -> 200));

        assertEquals(List.of("a", "b", "system", "b", "system"), launched);
        assertRatios(pairings, "2.00", "4.00");
    }

    @Test
    void shouldReportAPairOnceWhenAReferenceFailsAtTheFixedRate() throws IOException
    {
        perSecond = 10;
        final Pairings pairings = pairings(side("a", load -> load < 9 ? 900 : 9 == load ? fail() : 50));
        pairings.compare(side("system", load -> 200));

        assertEquals(List.of("a", "system", "a", "system"), launched);
        assertRatios(pairings, "4.00", "0.25");
    }

    @Test
    void shouldSayWhenTheMachineHasStoodStill() throws IOException
    {
        perSecond = 10;
        pairings(side("a", load -> 100)).compare(side("system", load -> 200));
        assertFalse(output.toString().contains("*"), output::toString);

        stillShare = 0.16;
        pairings(side("a", load -> 100)).compare(side("system", load -> 200));
        assertTrue(output.toString().contains("16.0*") && output.toString().contains("stood still"), output::toString);
    }

    @Test
    void shouldGiveUpWhenAReferenceKeepsFailing()
    {
        final Pairings pairings = pairings(side("a", load -> fail()));

        assertThrows(IllegalStateException.class, () -> pairings.compare(side("system", load -> 1)));
        assertEquals(Collections.nCopies(1 + Pairings.MAX_RESTARTS, "a"), launched);
    }

    @Test
    void shouldNotHideAFailureOfTheSystem()
    {
        final Pairings pairings = pairings(side("a", load -> 1));

        assertThrows(IllegalStateException.class, () -> pairings.compare(side("system", load -> fail())));
        assertEquals(List.of("a", "system"), launched);
    }

    @Test
    void shouldStartNothingAfterASignal()
    {
        final Pairings pairings = pairings(side("a", load ->
        {
            throw new CancellationException();
        }));

        assertThrows(CancellationException.class, () -> pairings.compare(side("system", load -> 1)));
        assertEquals(List.of("a"), launched);
    }

    private static void assertRatios(final Pairings pairings, final String... ratios)
    {
        assertEquals(ratios.length, pairings.summary().size());
        for (int i = 0; i < ratios.length; i++)
        {
            final String line = pairings.summary().get(i);
            assertTrue(line.endsWith("%1$s (all rounds: %1$s to %1$s)".formatted(ratios[i])), line);
        }
    }

    private static double fail()
    {
        throw new IllegalStateException("lost a member");
    }

    private Pairings pairings(final Side... references)
    {
        return new Pairings(List.of(references), 3, out);
    }

    /**
     * At a fixed rate, the side's p99 is the inverse of its highest rate.
     *
     * @param rate the highest of each load, which count from 1 through all clusters of the side.
     */
    private Side side(final String title, final IntToDoubleFunction rate)
    {
        final int[] loadCount = {0};
        return new Side(title, () ->
        {
            launched.add(title);
            return (pace, leadInMs, measuredMs) ->
            {
                final double highest = rate.applyAsDouble(++loadCount[0]);
                return pace.inFlight() > 0 ? new Side.Turn(highest, 0, 1, 0, 0, 0, true) :
                    new Side.Turn(pace.perSecond(), 0, 1e6 / highest, 0, 0, stillShare, true);
            };
        }, List.of(1), perSecond, 0, out);
    }
}
