package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import io.ukehi.benchmarks.cluster.Measurement.Entrant;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Lets one system after the other take turns with all references, in the same rounds. The references stay throughout,
 * because their timeouts allow long pauses. A system has default timeouts, so it starts after them.
 */
final class Pairings implements AutoCloseable
{
    static final int MAX_RESTARTS = 3;

    /** With fewer rounds, not even the lowest and the highest ratio enclose the median with 95 % confidence. */
    private static final int ROUNDS_FOR_INTERVAL = 6;

    private final List<Side> references;
    private final List<Rate> rates;
    private final int rounds;
    private final PrintStream out;
    private final List<Measurement> measurements = new ArrayList<>();
    private final List<String> summary = new ArrayList<>();

    /** @param references the Aeron Clusters, if any. A share of Aeron Cluster's rate refers to the first. */
    Pairings(final List<Side> references, final List<Rate> rates, final int rounds, final PrintStream out)
    {
        this.references = references;
        this.rates = rates;
        this.rounds = rounds;
        this.out = out;
    }

    /**
     * Compares a system with the others, and closes it. If a reference fails, all rounds are repeated, because a
     * cluster that has lost a member is faster before anyone notices. A failure of the system is thrown.
     *
     * @param releases the system, and perhaps the same on another release.
     */
    void compare(final List<Side> releases) throws IOException
    {
        final List<Side> sides = Stream.concat(releases.stream(), references.stream()).toList();
        for (int restarts = 0; ; restarts++)
        {
            try
            {
                start(references, List.of());
                // Neither may be paused for as long as the other takes to start.
                for (final Side release : releases)
                {
                    release.launch();
                }
                start(releases, releases);
                references.forEach(reference -> reference.keepAlive(releases));
                measure(sides);
                return;
            }
            catch (final IllegalStateException ex)
            {
                if (ex instanceof CancellationException || MAX_RESTARTS == restarts ||
                    references.stream().allMatch(Side::isRunning))
                {
                    throw ex;
                }
                out.println("  " + ex.getMessage() + ". It starts anew, and the rounds begin again.");
            }
            finally
            {
                CloseHelper.closeAll(releases);
            }
        }
    }

    private void start(final List<Side> sides, final List<Side> keptAlive) throws IOException
    {
        for (final Side side : sides)
        {
            side.keepAlive(keptAlive);
            side.start(rates, references.isEmpty() ? side : references.getFirst());
        }
    }

    private void measure(final List<Side> sides) throws IOException
    {
        final List<Entrant> closed = sides.stream().map(side -> new Entrant(side, side.bestPace())).toList();
        final Measurement highest = new Measurement(null, closed, takeTurns(List.of(closed)).getFirst());
        highest.table().forEach(out::println);
        final List<List<Entrant>> loads = rates.stream().map(rate -> entrants(rate, highest)).toList();
        final List<Turns<Side.Turn>> turns = takeTurns(loads);
        measurements.add(highest);
        summary.addAll(highest.summary(null));
        Measurement base = null;
        for (int i = 0; i < rates.size(); i++)
        {
            final Measurement atRate = new Measurement(rates.get(i), loads.get(i), turns.get(i));
            atRate.table().forEach(out::println);
            measurements.add(atRate);
            summary.addAll(atRate.summary(base));
            base = null == base && atRate.rate().isOpenLoop() ? atRate : base;
        }
    }

    private List<Entrant> entrants(final Rate rate, final Measurement highest)
    {
        final int count = highest.entrants().size();
        final double ofAeron =
            references.isEmpty() ? 0 : highest.turns().median(count - references.size(), Side.Turn::perSecond);
        return IntStream.range(0, count).boxed().flatMap(i ->
        {
            final Side side = highest.entrants().get(i).side();
            return side.paces(rate, highest.turns().median(i, Side.Turn::perSecond), ofAeron)
                .map(pace -> new Entrant(side, pace));
        }).toList();
    }

    /** Each round has all loads, so that the latencies of one side at two rates can be compared too. */
    private List<Turns<Side.Turn>> takeTurns(final List<List<Entrant>> loads) throws IOException
    {
        // A side has rested for long, or has had its highest rate and left work for the compilers and the disk.
        for (final Entrant entrant : loads.isEmpty() ? List.<Entrant>of() : loads.getFirst())
        {
            entrant.side().takeTurn(entrant.pace());
        }
        final List<Turns<Side.Turn>> turns =
            loads.stream().map(entrants -> Turns.<Side.Turn>none(entrants.size())).toList();
        for (int round = 0; round < rounds; round++)
        {
            for (int i = 0; i < loads.size(); i++)
            {
                final List<Entrant> entrants = loads.get(i);
                turns.get(i).takeRound((side, ignore) -> entrants.get(side).side().takeTurn(entrants.get(side).pace()));
            }
        }
        return turns;
    }

    /** Of all systems so far. */
    List<Measurement> measurements()
    {
        return measurements;
    }

    /** The figures and ratios of all systems so far, and what their marks mean. */
    List<String> summary()
    {
        final List<String> lines = new ArrayList<>(List.of(("%nSummary. Latencies are p50 / p99 / p99.9. A ratio " +
            "divides the system's figure by that of the side in its line.%nIt is the median of %d rounds, with %s.")
            .formatted(rounds, rounds < ROUNDS_FOR_INTERVAL ? "the lowest and the highest" : "its 95 % interval")));
        lines.addAll(summary);
        lines.add("");
        measurements.stream()
            .flatMap(one -> IntStream.range(0, one.entrants().size()).mapToObj(one::flaws).flatMap(List::stream))
            .distinct().sorted().forEach(flaw -> lines.add(flaw.explanation()));
        return lines;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(references);
    }
}
