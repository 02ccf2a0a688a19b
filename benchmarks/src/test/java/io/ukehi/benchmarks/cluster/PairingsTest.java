package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.IntToDoubleFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PairingsTest
{
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(output);
    private final List<String> launched = new ArrayList<>();
    private List<Rate> rates = List.of();
    private double compilerShare;
    private double stillShare;

    @Test
    void shouldKeepTheReferencesForAllSystems() throws IOException
    {
        final Pairings pairings = pairings(side("a", load -> 100), side("b", load -> 50));
        final Side first = side("first", load -> 200);
        pairings.compare(List.of(first));
        assertFalse(first.isRunning());
        pairings.compare(List.of(side("second", load -> 300)));

        assertEquals(List.of("a", "b", "first", "second"), launched);
        assertRatios(pairings, "rate", "2.00", "4.00", "3.00", "6.00");
    }

    @Test
    void shouldRepeatAllRoundsWhenAReferenceFails() throws IOException
    {
        final Pairings pairings =
            pairings(side("a", load -> 100), side("b", load -> load < 5 ? 900 : 5 == load ? fail() : 50));
        pairings.compare(List.of(side("system", load -> 200)));

        assertEquals(List.of("a", "b", "system", "b", "system"), launched);
        assertRatios(pairings, "rate", "2.00", "4.00");
    }

    @Test
    void shouldReportASystemOnceWhenAReferenceFailsAtTheFixedRate() throws IOException
    {
        rates = List.of(Rate.parse("10"));
        final Pairings pairings = pairings(side("a", load -> load < 9 ? 900 : 9 == load ? fail() : 50));
        pairings.compare(List.of(side("system", load -> 200)));

        assertEquals(List.of("a", "system", "a", "system"), launched);
        assertRatios(pairings, "rate", "4.00");
        assertRatios(pairings, "p99", "0.25");
    }

    @Test
    void shouldTakeSharesOfTheMeasuredHighestRates() throws IOException
    {
        rates = List.of(Rate.parse("25%"), Rate.parse("50%aeron"));
        final Pairings pairings = pairings(side("a", load -> 1 == load ? 1 : 4000), side("b", load -> 8000));
        pairings.compare(List.of(side("new", load -> 40_000), side("old", load -> 20_000)));

        assertEquals(List.of(List.of(0, 0, 0, 0), List.of(10_000, 5000, 1000, 2000), List.of(2000, 2000, 2000, 2000)),
            pairings.measurements().stream()
            .map(one -> one.entrants().stream().map(entrant -> entrant.pace().perSecond()).toList()).toList());
    }

    @Test
    void shouldCompareWithTheOtherReleaseAndTheFirstRateWhenThereIsNoReference() throws IOException
    {
        rates = List.of(Rate.parse("10"), Rate.parse("30"));
        final Pairings pairings = pairings();
        pairings.compare(List.of(side("new", load -> 200), side("old", load -> 100)));

        assertRatios(pairings, "p50", "0.50", "3.00", "0.50");
        assertRatios(pairings, "p99.9", "0.50", "0.50");
    }

    @Test
    void shouldMarkOnlyTheSideThatHasMissedTheRate() throws IOException
    {
        rates = List.of(Rate.parse("150"));
        final Pairings pairings = pairings(side("slow", load -> 100));
        pairings.compare(List.of(side("system", load -> 200)));

        assertEquals(List.of("slow", "[rate"), pairings.summary().stream()
            .filter(line -> line.contains("[rate missed]")).map(line -> line.strip().split(" ")[0]).toList());
    }

    @Test
    void shouldMarkAndExplainWhenTheMachineOrTheCompilersHaveSpoiltAResult() throws IOException
    {
        assertEquals(List.of(), marks());

        stillShare = 0.16;
        assertEquals(Collections.nCopies(3, "[stalls]"), marks());

        stillShare = 0;
        compilerShare = 0.2;
        assertEquals(Collections.nCopies(3, "[compilers]"), marks());
    }

    @Test
    void shouldGiveUpWhenAReferenceKeepsFailing()
    {
        final Pairings pairings = pairings(side("a", load -> fail()));

        assertThrows(IllegalStateException.class, () -> pairings.compare(List.of(side("system", load -> 1))));
        assertEquals(Collections.nCopies(1 + Pairings.MAX_RESTARTS, "a"), launched);
    }

    @Test
    void shouldNotHideAFailureOfTheSystem()
    {
        final Pairings pairings = pairings(side("a", load -> 1));

        assertThrows(IllegalStateException.class, () -> pairings.compare(List.of(side("system", load -> fail()))));
        assertEquals(List.of("a", "system"), launched);
    }

    @Test
    void shouldStartNothingAfterASignal()
    {
        final Pairings pairings = pairings(side("a", load ->
        {
            throw new CancellationException();
        }));

        assertThrows(CancellationException.class, () -> pairings.compare(List.of(side("system", load -> 1))));
        assertEquals(List.of("a"), launched);
    }

    private List<String> marks() throws IOException
    {
        final Pairings pairings = pairings(side("a", load -> 100));
        pairings.compare(List.of(side("system", load -> 200)));
        return find(pairings, "\\[.*?]");
    }

    private static void assertRatios(final Pairings pairings, final String figure, final String... ratios)
    {
        assertEquals(Stream.of(ratios).map(ratio -> figure + " %1$s (%1$s to %1$s)".formatted(ratio)).toList(),
            find(pairings, figure + " [0-9.]+ \\(.*?\\)"));
    }

    private static List<String> find(final Pairings pairings, final String pattern)
    {
        return Pattern.compile(pattern).matcher(String.join("\n", pairings.summary()))
            .results().map(MatchResult::group).toList();
    }

    private static double fail()
    {
        throw new IllegalStateException("lost a member");
    }

    private Pairings pairings(final Side... references)
    {
        return new Pairings(List.of(references), rates, 3, out);
    }

    /**
     * At a fixed rate, the side's latency is that rate divided by its highest one.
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
                final double latency = pace.perSecond() / highest;
                return new Side.Turn(pace.inFlight() > 0 ? highest : Math.min(highest, pace.perSecond()),
                    latency, 2 * latency, 3 * latency, 0, compilerShare, stillShare, true, true);
            };
        }, List.of(1), false, 0, out);
    }
}
