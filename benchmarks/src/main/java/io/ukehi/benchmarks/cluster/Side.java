package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * One system in a {@link Comparison}: it warms up, finds its best number in flight, and then takes turns with that.
 * It closes its cluster when that fails, and can then start a new one.
 */
final class Side implements AutoCloseable
{
    /** Loads a cluster, which rests between two calls. */
    @FunctionalInterface
    interface Load extends AutoCloseable
    {
        /** The load runs unmeasured for the lead-in. Throws an {@link IllegalStateException} if the cluster fails. */
        Turn run(int inFlight, long leadInMs, long measuredMs) throws IOException;

        @Override
        default void close()
        {
        }
    }

    /** Starts a new cluster. */
    @FunctionalInterface
    interface Launcher
    {
        Load launch() throws IOException;
    }

    /** @param isSteady whether the leader stayed the same, and answered every command. */
    record Turn(double perSecond, double p50Us, double p99Us, double cpuNs, double compilerShare, boolean isSteady)
    {
    }

    /** After a pause, the pipeline and the CPU's caches have to fill again. */
    private static final long LEAD_IN_MS = 300;
    /** A side rests for two turns of the other, which must stay well below Ukehi's default timeouts. */
    private static final long TURN_MS = 1000;
    /** Compilers work in bursts, so a shorter turn could fall between two of them. */
    private static final long WARM_UP_TURN_MS = 2000;
    /** The compilers are quiet while they take less than this share of one CPU. */
    private static final double QUIET_SHARE = 0.02;
    private static final long SWEEP_TURN_MS = 500;
    private static final int SWEEP_ROUNDS = 5;
    private static final int ATTEMPTS = 5;

    private final String title;
    private final Launcher launcher;
    private final List<Integer> candidates;
    private final long longestWarmUpMs;
    private final PrintStream out;
    /** Null while no cluster runs. */
    private Load load;
    private int inFlight;

    /** @param candidates the numbers in flight among which it chooses. */
    Side(
        final String title,
        final Launcher launcher,
        final List<Integer> candidates,
        final long longestWarmUpMs,
        final PrintStream out)
    {
        this.title = title;
        this.launcher = launcher;
        this.candidates = candidates;
        this.longestWarmUpMs = longestWarmUpMs;
        this.out = out;
    }

    /** Starts a cluster and prepares it for its turns, unless one runs. */
    void start() throws IOException
    {
        if (!isRunning())
        {
            out.printf("%n%s starts and warms up%n", title);
            load = launcher.launch();
            warmUp();
            inFlight = candidates.size() > 1 ? sweep() : candidates.getFirst();
        }
    }

    /** It has the turns and the numbers in flight of the measurement, so that the compilers see all of its paths. */
    private void warmUp() throws IOException
    {
        final long startNs = System.nanoTime();
        final long longestTurnMs = Math.clamp(longestWarmUpMs, SWEEP_TURN_MS, WARM_UP_TURN_MS);
        int count = 0;
        Turn turn;
        do
        {
            turn = run(candidates.get(count++ % candidates.size()), longestTurnMs);
        }
        while (count * (LEAD_IN_MS + longestTurnMs) < longestWarmUpMs &&
            !(count >= candidates.size() && turn.isSteady() && turn.compilerShare() < QUIET_SHARE));
        out.printf(Locale.ROOT, "  start and warm-up: %d s, with %.1f %% jit at the end%n",
            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs), 100 * turn.compilerShare());
    }

    /**
     * A busy machine slows many turns down, and luck speeds few up. So the second best turn of each number counts.
     * These turns are no part of the result, because the best of several is partly luck.
     */
    private int sweep() throws IOException
    {
        final Turns<Turn> sweep =
            Turns.take(candidates.size(), SWEEP_ROUNDS, (i, round) -> run(candidates.get(i), SWEEP_TURN_MS));
        int chosen = candidates.getFirst();
        double best = 0;
        for (int i = 0; i < candidates.size(); i++)
        {
            final double[] rates = sweep.sides().get(i).stream().mapToDouble(Turn::perSecond).sorted().toArray();
            final double rate = rates[SWEEP_ROUNDS - 2];
            out.printf(Locale.ROOT, "  sweep: %,6d in flight %,11.0f/s (%,.0f to %,.0f)%n",
                candidates.get(i), rate, rates[0], rates[SWEEP_ROUNDS - 1]);
            chosen = rate > best ? candidates.get(i) : chosen;
            best = Math.max(best, rate);
        }
        return chosen;
    }

    /** The pause may cause an election, which must not count against the system. Such a turn is repeated. */
    Turn takeTurn() throws IOException
    {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++)
        {
            final Turn turn = run(inFlight, TURN_MS);
            if (turn.isSteady())
            {
                return turn;
            }
            out.println("  A turn of " + title + " does not count: it had an election or unanswered commands.");
        }
        close();
        throw new IllegalStateException(title + " had no steady turn in " + ATTEMPTS + " attempts: stop other " +
            "programs on this machine, or lower --outstanding");
    }

    private Turn run(final int count, final long measuredMs) throws IOException
    {
        try
        {
            return load.run(count, LEAD_IN_MS, measuredMs);
        }
        catch (final IllegalStateException ex)
        {
            close();
            throw ex;
        }
    }

    boolean isRunning()
    {
        return null != load;
    }

    String title()
    {
        return title;
    }

    int inFlight()
    {
        return inFlight;
    }

    @Override
    public void close()
    {
        if (isRunning())
        {
            load.close();
            load = null;
        }
    }
}
