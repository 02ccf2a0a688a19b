package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import io.ukehi.internal.cli.load.MachineFigures;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.function.ToDoubleFunction;
import org.agrona.CloseHelper;

/**
 * Lets systems take turns with references, one pair at a time. The references stay throughout, because their timeouts
 * allow long pauses. A system has default timeouts, so it starts after them, and waits only for single turns.
 */
final class Pairings implements AutoCloseable
{
    static final int MAX_RESTARTS = 3;

    /** With fewer rounds, not even the lowest and the highest ratio enclose the median with 95 % confidence. */
    private static final int ROUNDS_FOR_INTERVAL = 6;
    /** After the highest rate, the compilers and the disk may still have work, which would delay the commands. */
    private static final int SETTLING_ROUNDS = 2;

    private final List<Side> references;
    private final int rounds;
    private final PrintStream out;
    private final List<String> summary = new ArrayList<>();

    Pairings(final List<Side> references, final int rounds, final PrintStream out)
    {
        this.references = references;
        this.rounds = rounds;
        this.out = out;
    }

    /**
     * Compares a system with each reference, and closes it. If a reference fails, all rounds of its pair are repeated,
     * because a cluster that has lost a member is faster before anyone notices. A failure of the system is thrown.
     */
    void compare(final Side system) throws IOException
    {
        int done = 0;
        for (int restarts = 0; done < references.size(); restarts++)
        {
            try (system)
            {
                for (final Side reference : references.subList(done, references.size()))
                {
                    reference.start();
                }
                system.start();
                for (; done < references.size(); done++)
                {
                    compare(List.of(system, references.get(done)));
                }
            }
            catch (final IllegalStateException ex)
            {
                if (ex instanceof CancellationException || MAX_RESTARTS == restarts ||
                    references.stream().allMatch(Side::isRunning))
                {
                    throw ex;
                }
                out.println("  " + ex.getMessage() + ". It starts anew, and the rounds of its pair begin again.");
            }
        }
    }

    private void compare(final List<Side> sides) throws IOException
    {
        // The reference has rested for long, so its first turn does not count.
        sides.getLast().takeTurn();
        final Turns<Side.Turn> turns = Turns.take(sides.size(), rounds, (side, round) -> sides.get(side).takeTurn());
        printMedians(sides, turns, true);
        final List<String> lines = new ArrayList<>(List.of(ratio(sides, turns, "ratio", Side.Turn::perSecond, "/s")));
        if (sides.getFirst().perSecond() > 0)
        {
            final Turns.Measure<Side.Turn, IOException> atRate = (side, round) -> sides.get(side).takeTurnAtRate();
            Turns.take(sides.size(), SETTLING_ROUNDS, atRate);
            final Turns<Side.Turn> paced = Turns.take(sides.size(), rounds, atRate);
            printMedians(sides, paced, false);
            lines.add(ratio(sides, paced, "p99 ratio", Side.Turn::p99Us, " us p99"));
        }
        summary.addAll(lines);
    }

    private void printMedians(final List<Side> sides, final Turns<Side.Turn> turns, final boolean isClosedLoop)
    {
        out.printf("%n  %-36s %9s %11s %10s %10s %8s %6s %8s%n", "medians of " + rounds,
            isClosedLoop ? "in flight" : "due/s", "replies/s", "p50 us", "p99 us", "cpu ns", "jit %", "stall %");
        boolean isSpoilt = false;
        for (int i = 0; i < sides.size(); i++)
        {
            final Side side = sides.get(i);
            final double stillShare = turns.median(i, Side.Turn::stillShare);
            isSpoilt |= stillShare >= MachineFigures.SPOILING_SHARE;
            out.printf(Locale.ROOT, "  %-36s %,9d %,11.0f %,10.0f %,10.0f %,8.0f %6.1f %9s%n",
                side.title(), isClosedLoop ? side.inFlight() : side.perSecond(), turns.median(i, Side.Turn::perSecond),
                turns.median(i, Side.Turn::p50Us), turns.median(i, Side.Turn::p99Us),
                turns.median(i, Side.Turn::cpuNs), 100 * turns.median(i, Side.Turn::compilerShare),
                MachineFigures.stillText(stillShare));
        }
        if (isSpoilt)
        {
            out.println("  " + MachineFigures.SPOILT_NOTE);
        }
    }

    /** Prints the ratio of a figure, and returns its line in the summary. */
    private String ratio(
        final List<Side> sides,
        final Turns<Side.Turn> turns,
        final String name,
        final ToDoubleFunction<Side.Turn> figure,
        final String unit)
    {
        final Turns.Ratio ratio = turns.ratio(0, 1, figure);
        final String text = String.format(Locale.ROOT, "%.2f (%s: %.2f to %.2f)", ratio.median(),
            rounds < ROUNDS_FOR_INTERVAL ? "all rounds" : "95 % interval", ratio.low(), ratio.high());
        out.println("  " + name + " of " + sides.getFirst().title() + " to " + sides.getLast().title() + ": " + text);
        return String.format(Locale.ROOT, "  %-14s %,11.0f%-7s  %-36s %,11.0f%-7s  %s",
            sides.getFirst().title(), turns.median(0, figure), unit,
            sides.getLast().title(), turns.median(1, figure), unit, text);
    }

    /** A line for each pair so far with both rates and their ratio, and one with the p99 if there is a fixed rate. */
    List<String> summary()
    {
        return summary;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(references);
    }
}
