package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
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

    /**
     * Either the commands in flight of a closed loop, or the commands a second of an open one. The other is 0.
     *
     * @param isPaced whether the application is a {@link PacedClient}.
     */
    record Pace(int inFlight, int perSecond, boolean isPaced)
    {
    }

    /**
     * @param stillShare of the time in which the machine stood still.
     * @param isSteady   whether the leader stayed the same.
     * @param isAnswered whether there were answers, and one for every command.
     */
    record Turn(
        double perSecond, double p50Us, double p99Us, double p999Us, double cpuNs, double compilerShare,
        double stillShare, boolean isSteady, boolean isAnswered)
    {
        /** Adds the turn of other clients at the same time. The latencies are the worse ones. */
        Turn plus(final Turn other)
        {
            final double sum = perSecond + other.perSecond;
            return new Turn(sum, Math.max(p50Us, other.p50Us), Math.max(p99Us, other.p99Us),
                Math.max(p999Us, other.p999Us), (cpuNs * perSecond + other.cpuNs * other.perSecond) / Math.max(1, sum),
                compilerShare + other.compilerShare, Math.max(stillShare, other.stillShare),
                isSteady && other.isSteady, isAnswered && other.isAnswered);
        }

        boolean isWhole()
        {
            return isSteady && isAnswered;
        }
    }

    /** After a pause, the pipeline and the CPU's caches have to fill again. */
    private static final long LEAD_IN_MS = 300;
    private static final long TURN_MS = 1000;
    /** Ukehi's sessions and streams end after 10 s of silence, and a turn can last 2 s longer than planned. */
    private static final long LONGEST_REST_MS = 3000;
    /** So little load that it leaves no work behind, and a command for each process with clients. */
    private static final Pace KEEP_ALIVE = new Pace(0, Callers.MAX_CLIENTS, false);
    private static final long KEEP_ALIVE_MS = 50;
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
    private final boolean isPacedToo;
    private final long longestWarmUpMs;
    private final PrintStream out;
    /** Null while no cluster runs. */
    private Load load;
    /** 0 until the cluster is warm. */
    private int inFlight;
    /** The best of all turns so far, from which a warm-up takes its shares. */
    private double highestRate;
    private List<Side> keptAlive = List.of();
    private long restedMs;

    /**
     * @param candidates the numbers in flight among which it chooses.
     * @param isPacedToo whether it takes each turn at a fixed rate a second time, with a {@link PacedClient}.
     */
    Side(
        final String title,
        final Launcher launcher,
        final List<Integer> candidates,
        final boolean isPacedToo,
        final long longestWarmUpMs,
        final PrintStream out)
    {
        this.title = title;
        this.launcher = launcher;
        this.candidates = candidates;
        this.isPacedToo = isPacedToo;
        this.longestWarmUpMs = longestWarmUpMs;
        this.out = out;
    }

    /** From now on, this side wakes these others before they have rested for too long. */
    void keepAlive(final List<Side> sides)
    {
        keptAlive = sides.stream().filter(side -> this != side).toList();
    }

    /** Begins to start a cluster, unless one runs. */
    void launch() throws IOException
    {
        if (!isRunning())
        {
            load = launcher.launch();
        }
    }

    /**
     * Starts a cluster and prepares it for its turns, unless that is done.
     *
     * @param aeron the side to which a share of Aeron Cluster's rate refers: this one, or one that has started.
     */
    void start(final List<Rate> rates, final Side aeron) throws IOException
    {
        if (0 == inFlight)
        {
            out.printf("%n%s starts and warms up%n", title);
            launch();
            warmUp(rates, aeron);
            inFlight = candidates.size() > 1 ? sweep() : candidates.getFirst();
        }
    }

    /** It has each pace of the measurement at least once, so that the compilers see all of its paths. */
    private void warmUp(final List<Rate> rates, final Side aeron) throws IOException
    {
        final long startNs = System.nanoTime();
        final double[] compilerShares = new double[warmUpPaces(rates, aeron).size()];
        final long turnMs = Math.clamp(longestWarmUpMs / compilerShares.length, SWEEP_TURN_MS, WARM_UP_TURN_MS);
        int count = 0;
        double compilerShare;
        Turn turn;
        do
        {
            final int next = count++ % compilerShares.length;
            turn = run(warmUpPaces(rates, aeron).get(next), LEAD_IN_MS, turnMs);
            compilerShares[next] = turn.compilerShare();
            compilerShare = Arrays.stream(compilerShares).average().orElseThrow();
        }
        while (count < compilerShares.length ||
            count * (LEAD_IN_MS + turnMs) < longestWarmUpMs && !(turn.isSteady() && compilerShare < QUIET_SHARE));
        out.printf(Locale.ROOT, "  start and warm-up: %d s, with %.1f %% jit at the end%n",
            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs), 100 * compilerShare);
    }

    private List<Pace> warmUpPaces(final List<Rate> rates, final Side aeron)
    {
        return Stream.concat(candidates.stream().map(count -> new Pace(count, 0, false)),
            rates.stream().flatMap(rate -> paces(rate, highestRate, aeron.highestRate))).toList();
    }

    /** The loads of this side for one value of {@code --rate}, given the highest rates. */
    Stream<Pace> paces(final Rate rate, final double own, final double ofAeron)
    {
        final Pace pace = rate.pace(own, ofAeron);
        return isPacedToo && rate.isOpenLoop() ? Stream.of(pace, new Pace(0, pace.perSecond(), true)) : Stream.of(pace);
    }

    /**
     * A busy machine slows many turns down, and luck speeds few up. So the second best turn of each number counts.
     * These turns are no part of the result, because the best of several is partly luck.
     */
    private int sweep() throws IOException
    {
        final Turns<Turn> sweep = Turns.take(candidates.size(), SWEEP_ROUNDS,
            (i, round) -> run(new Pace(candidates.get(i), 0, false), LEAD_IN_MS, SWEEP_TURN_MS));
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

    /** The closed loop with its highest rate. */
    Pace bestPace()
    {
        return new Pace(inFlight, 0, false);
    }

    /**
     * The pause may cause an election, which must not count against the system. Such a turn is repeated. A fixed rate
     * may be more than the system can take, so unanswered commands and repeated elections are a result there.
     */
    Turn takeTurn(final Pace pace) throws IOException
    {
        final boolean isOpenLoop = pace.perSecond() > 0;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++)
        {
            final Turn turn = run(pace, LEAD_IN_MS, TURN_MS);
            if (isOpenLoop ? turn.isSteady() || ATTEMPTS == attempt : turn.isWhole())
            {
                return turn;
            }
            out.println("  A turn of " + title + " does not count: it had " +
                (turn.isSteady() ? "unanswered commands." : "an election."));
        }
        close();
        throw new IllegalStateException(title + " had no steady turn in " + ATTEMPTS + " attempts: stop other " +
            "programs on this machine, or lower --outstanding");
    }

    private Turn run(final Pace pace, final long leadInMs, final long measuredMs) throws IOException
    {
        for (final Side other : keptAlive)
        {
            if (other.restedMs + leadInMs + measuredMs > LONGEST_REST_MS)
            {
                other.runAlone(KEEP_ALIVE, 0, KEEP_ALIVE_MS);
            }
            other.restedMs += leadInMs + measuredMs;
        }
        final Turn turn = runAlone(pace, leadInMs, measuredMs);
        highestRate = Math.max(highestRate, turn.perSecond());
        return turn;
    }

    private Turn runAlone(final Pace pace, final long leadInMs, final long measuredMs) throws IOException
    {
        restedMs = 0;
        try
        {
            return load.run(pace, leadInMs, measuredMs);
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

    @Override
    public void close()
    {
        if (isRunning())
        {
            load.close();
            load = null;
            inFlight = 0;
        }
    }
}
