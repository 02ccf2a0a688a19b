package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** One system in a {@link Comparison}: it warms up, finds its best number in flight, and then takes turns with that. */
final class Side
{
    /** Loads a cluster, which rests between two calls. */
    @FunctionalInterface
    interface Load
    {
        /** The load first runs unmeasured: for the lead-in, and up to the longest lead-in while compilers are busy. */
        Turn run(int inFlight, long leadInMs, long longestLeadInMs, long measuredMs) throws IOException;
    }

    /** @param isSteady whether the leader stayed the same, and answered every command. */
    record Turn(double perSecond, double p50Us, double p99Us, double cpuNs, double compilerShare, boolean isSteady)
    {
    }

    /** After a pause, the pipeline and the CPU's caches have to fill again. */
    private static final long LEAD_IN_MS = 300;
    /** A side rests for two turns of the other, which must stay well below Ukehi's default timeouts. */
    private static final long TURN_MS = 1000;
    private static final long SWEEP_TURN_MS = 400;
    private static final int SWEEP_ROUNDS = 3;
    private static final int ATTEMPTS = 5;

    private final String title;
    private final Load load;
    private final PrintStream out;
    private int inFlight;

    Side(final String title, final Load load, final PrintStream out)
    {
        this.title = title;
        this.load = load;
        this.out = out;
    }

    /** The turns of the sweep do not count, because the best of several is partly luck. Returns this. */
    Side prepare(final List<Integer> candidates, final long longestWarmUpMs) throws IOException
    {
        inFlight = candidates.get(candidates.size() / 2);
        final long startNs = System.nanoTime();
        load.run(inFlight, LEAD_IN_MS, longestWarmUpMs, SWEEP_TURN_MS);
        out.println("  start and warm-up: " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs) + " s");
        if (candidates.size() > 1)
        {
            final Turns<Turn> sweep = Turns.take(candidates.size(), SWEEP_ROUNDS,
                (i, round) -> load.run(candidates.get(i), LEAD_IN_MS, LEAD_IN_MS, SWEEP_TURN_MS));
            double best = 0;
            for (int i = 0; i < candidates.size(); i++)
            {
                final double rate = sweep.median(i, Turn::perSecond);
                out.printf(Locale.ROOT, "  sweep: %,6d in flight %,11.0f/s%n", candidates.get(i), rate);
                inFlight = rate > best ? candidates.get(i) : inFlight;
                best = Math.max(best, rate);
            }
        }
        return this;
    }

    /** The pause may cause an election, which must not count against the system. Such a turn is repeated. */
    Turn takeTurn() throws IOException
    {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++)
        {
            final Turn turn = load.run(inFlight, LEAD_IN_MS, LEAD_IN_MS, TURN_MS);
            if (turn.isSteady())
            {
                return turn;
            }
            out.println("  A turn of " + title + " does not count: it had an election or unanswered commands.");
        }
        throw new IllegalStateException(title + " had no steady turn in " + ATTEMPTS + " attempts: stop other " +
            "programs on this machine, or lower --outstanding");
    }

    String title()
    {
        return title;
    }

    int inFlight()
    {
        return inFlight;
    }
}
