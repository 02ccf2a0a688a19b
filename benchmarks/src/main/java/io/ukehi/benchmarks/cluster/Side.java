package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One system in a {@link Comparison}: it warms up, finds its best number in flight, and then takes turns with that,
 * or at a fixed rate. It closes its cluster when that fails, and can then start a new one.
 */
final class Side implements AutoCloseable
{
    /** Loads a cluster, which rests between two calls. */
    @FunctionalInterface
    interface Load extends AutoCloseable
    {
        /** The load runs unmeasured for the lead-in. Throws an {@link IllegalStateException} if the cluster fails. */
        Turn run(Pace pace, long leadInMs, long measuredMs) throws IOException;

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

    /** Either the commands in flight of a closed loop, or the commands a second of an open one. The other is 0. */
    record Pace(int inFlight, int perSecond)
    {
    }

    /**
     * @param stillShare of the time in which the machine stood still.
     * @param isSteady   whether the leader stayed the same, and answered every command.
     */
    record Turn(
        double perSecond, double p50Us, double p99Us, double cpuNs, double compilerShare, double stillShare,
        boolean isSteady)
    {
        /** Adds the turn of other clients at the same time. The latencies are the worse ones. */
        Turn plus(final Turn other)
        {
            final double sum = perSecond + other.perSecond;
            return new Turn(sum, Math.max(p50Us, other.p50Us), Math.max(p99Us, other.p99Us),
                (cpuNs * perSecond + other.cpuNs * other.perSecond) / Math.max(1, sum),
                compilerShare + other.compilerShare, Math.max(stillShare, other.stillShare),
                isSteady && other.isSteady);
        }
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
    private final int perSecond;
    private final long longestWarmUpMs;
    private final PrintStream out;
    /** Null while no cluster runs. */
    private Load load;
    private int inFlight;

    /**
     * @param candidates the numbers in flight among which it chooses.
     * @param perSecond  the fixed rate; 0 if it takes no turns at one.
     */
    Side(
        final String title,
        final Launcher launcher,
        final List<Integer> candidates,
        final int perSecond,
        final long longestWarmUpMs,
        final PrintStream out)
    {
        this.title = title;
        this.launcher = launcher;
        this.candidates = candidates;
        this.perSecond = perSecond;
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

    /** It has the turns and the paces of the measurement, so that the compilers see all of its paths. */
    private void warmUp() throws IOException
    {
        final long startNs = System.nanoTime();
        final long longestTurnMs = Math.clamp(longestWarmUpMs, SWEEP_TURN_MS, WARM_UP_TURN_MS);
        final List<Pace> paces = Stream.concat(
            candidates.stream().map(count -> new Pace(count, 0)),
            perSecond > 0 ? Stream.of(new Pace(0, perSecond)) : Stream.empty()).toList();
        int count = 0;
        Turn turn;
        do
        {
            turn = run(paces.get(count++ % paces.size()), longestTurnMs);
        }
        while (count * (LEAD_IN_MS + longestTurnMs) < longestWarmUpMs &&
            !(count >= paces.size() && turn.isSteady() && turn.compilerShare() < QUIET_SHARE));
        out.printf(Locale.ROOT, "  start and warm-up: %d s, with %.1f %% jit at the end%n",
            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs), 100 * turn.compilerShare());
    }

    /**
     * A busy machine slows many turns down, and luck speeds few up. So the second best turn of each number counts.
     * These turns are no part of the result, because the best of several is partly luck.
     */
    private int sweep() throws IOException
    {
        final Turns<Turn> sweep = Turns.take(
            candidates.size(), SWEEP_ROUNDS, (i, round) -> run(new Pace(candidates.get(i), 0), SWEEP_TURN_MS));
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

    Turn takeTurn() throws IOException
    {
        return takeTurn(new Pace(inFlight, 0));
    }

    Turn takeTurnAtRate() throws IOException
    {
        return takeTurn(new Pace(0, perSecond));
    }

    /** The pause may cause an election, which must not count against the system. Such a turn is repeated. */
    private Turn takeTurn(final Pace pace) throws IOException
    {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++)
        {
            final Turn turn = run(pace, TURN_MS);
            if (turn.isSteady())
            {
                return turn;
            }
            out.println("  A turn of " + title + " does not count: it had an election or unanswered commands.");
        }
        close();
        throw new IllegalStateException(title + " had no steady turn in " + ATTEMPTS + " attempts: stop other " +
            "programs on this machine, or lower " + (pace.inFlight() > 0 ? "--outstanding" : "--rate"));
    }

    private Turn run(final Pace pace, final long measuredMs) throws IOException
    {
        try
        {
            return load.run(pace, LEAD_IN_MS, measuredMs);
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

    int perSecond()
    {
        return perSecond;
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
