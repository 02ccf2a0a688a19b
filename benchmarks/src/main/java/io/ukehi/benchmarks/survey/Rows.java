package io.ukehi.benchmarks.survey;

import io.ukehi.benchmarks.Launcher;
import io.ukehi.benchmarks.Turns;
import io.ukehi.benchmarks.cluster.ClosedLoop;
import io.ukehi.benchmarks.cluster.NodeLogs;
import io.ukehi.benchmarks.recovery.FileFloor;
import io.ukehi.benchmarks.survey.Floor.Step;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.load.CompilerTime;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** The process of one {@link Group}. It lets each row take turns with its floor, and reports the results. */
final class Rows implements AutoCloseable
{
    private static final long TURN_MS = 300;
    private static final long FLOOR_TURN_MS = 150;
    /** A row is warm when the compilers have used less than this share of a CPU in a turn. */
    private static final double QUIET_SHARE = 0.05;
    private static final int MAX_WARM_UP_TURNS = 25;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    final Inputs inputs;
    final Launcher launcher;
    final Path directory;
    /** The data directory from which the steps READ and COPY take their bytes. */
    Path memberFiles;

    private final Pattern wanted;
    private final int rounds;
    private final Path results;
    private final BooleanSupplier isStopped;
    private final BareCluster bare;
    private UkehiNode leader;

    /** The arguments are the group, the pattern of its rows, the seed, the rounds, the launcher and the results. */
    public static void main(final String[] args) throws Exception
    {
        NodeLogs.showOnlyProblems();
        int exitCode = 1;
        try (StopSignal signal = new StopSignal(Survey.CLEAN_UP_MS);
            Rows rows = new Rows(Pattern.compile(args[1]), Long.parseLong(args[2]), Integer.parseInt(args[3]),
            new Launcher(Path.of(args[4])), Path.of(args[5]), signal::isAsked))
        {
            Group.valueOf(args[0]).measure(rows);
            exitCode = 0;
        }
        catch (final Exception ex)
        {
            System.err.println("ukehi bench: " + describe(ex));
        }
        System.exit(exitCode);
    }

    Rows(
        final Pattern wanted,
        final long seed,
        final int rounds,
        final Launcher launcher,
        final Path results,
        final BooleanSupplier isStopped) throws IOException
    {
        this.wanted = wanted;
        this.rounds = rounds;
        this.launcher = launcher;
        this.results = results;
        this.isStopped = isStopped;
        inputs = new Inputs(seed);
        directory = Files.createTempDirectory(results.getParent(), "group");
        bare = new BareCluster(directory, inputs);
    }

    /** From now on, a load is measured only while this member leads. */
    void ledBy(final UkehiNode member)
    {
        leader = member;
        awaitTerm();
    }

    boolean wants(final String name)
    {
        checkStopped();
        return wanted.matcher(name).find();
    }

    /** Measures a row for each shape. They share a load, unless one fails. */
    void load(final String prefix, final Floor floor, final List<Shape> shapes, final Callable<Load> opener)
        throws IOException
    {
        Load load = null;
        try
        {
            for (final Shape shape : shapes)
            {
                final String name = prefix + "/" + shape;
                try
                {
                    if (wants(name))
                    {
                        load = null == load ? opener.call() : load;
                        report(measure(name, floor, shape, load));
                    }
                }
                catch (final Exception ex)
                {
                    fail(name, ex);
                    CloseHelper.quietClose(load);
                    load = null;
                }
            }
        }
        finally
        {
            CloseHelper.close(load);
        }
    }

    private Result measure(final String name, final Floor floor, final Shape shape, final Load load)
    {
        final ClosedLoop floorLoop = bare.loop(floor, shape.length());
        shape.timeNs(floorLoop, FLOOR_TURN_MS);
        awaitTerm();
        load.prepare(shape.length());
        warmUp(shape, load);
        final long term = awaitTerm();
        final Turns<Double> turns = Turns.take(2, rounds,
            (side, round) -> 0 == side ? shape.timeNs(load, TURN_MS) : shape.timeNs(floorLoop, FLOOR_TURN_MS));
        Load.require(term == awaitTerm(), "an election has disturbed the row: repeat it");
        load.verify();
        return resultOf(name, floor, turns);
    }

    private void warmUp(final Shape shape, final Load load)
    {
        final CompilerTime compilers = new CompilerTime(
            Stream.concat(Stream.of(ProcessHandle.current()), ProcessHandle.current().children()).toList());
        long usedNs = Long.MAX_VALUE;
        for (int i = 0; i < MAX_WARM_UP_TURNS && usedNs > QUIET_SHARE * TimeUnit.MILLISECONDS.toNanos(TURN_MS); i++)
        {
            checkStopped();
            final long beforeNs = compilers.totalNs();
            shape.timeNs(load, TURN_MS);
            usedNs = compilers.totalNs() - beforeNs;
        }
    }

    private long awaitTerm()
    {
        if (null == leader)
        {
            return 0;
        }
        await("member 1 does not lead", leader::isLeader);
        return leader.term();
    }

    /**
     * Measures a row that is one job, such as a run of a command.
     *
     * @param length the bytes that the job must handle.
     * @param job    checks its result, and returns the nanoseconds that it took without that check.
     */
    void job(final String name, final Floor floor, final long length, final Callable<Long> job) throws IOException
    {
        job(name, floor, length, rounds, job);
    }

    /** For a job that cannot be repeated as often as the user wants. */
    void job(final String name, final Floor floor, final long length, final int times, final Callable<Long> job)
        throws IOException
    {
        try
        {
            if (wants(name))
            {
                // The floor's code runs in this JVM, and its first run would include the compilers' work.
                floorNs(floor, length);
                report(resultOf(name, floor, Turns.<Double, Exception>take(
                    2, times, (side, round) -> 0 == side ? (double)job.call() : floorNs(floor, length))));
            }
        }
        catch (final Exception ex)
        {
            fail(name, ex);
        }
    }

    private double floorNs(final Floor floor, final long length) throws IOException
    {
        checkStopped();
        final long startNs = System.nanoTime();
        if (floor.has(Step.JVM))
        {
            final Process jvm = new ProcessBuilder(Jvm.JAVA, "-XX:+UseSerialGC", "-XX:-UsePerfData", "--version")
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
            Load.expect(0, jvm.onExit().join().exitValue());
        }
        for (long left = length; left > 0; left -= BareCluster.MAX_BATCH_LENGTH)
        {
            bare.exchange(floor, (int)Math.min(left, BareCluster.MAX_BATCH_LENGTH));
        }
        return System.nanoTime() - startNs + 1e9 * (floor.has(Step.READ) ? FileFloor.read(memberFiles, length) :
            floor.has(Step.COPY) ? FileFloor.copy(memberFiles, length) : 0);
    }

    private static Result resultOf(final String name, final Floor floor, final Turns<Double> turns)
    {
        final List<Double> times = turns.sides().getFirst();
        final double[] gaps = IntStream.range(0, times.size())
            .mapToDouble(round -> times.get(round) / turns.sides().getLast().get(round)).sorted().toArray();
        return Result.of(name, turns.median(0, Double::doubleValue), turns.median(1, Double::doubleValue), gaps, floor);
    }

    private void fail(final String name, final Exception cause) throws IOException
    {
        checkStopped();
        report(Result.failed(name, describe(cause)));
    }

    private static String describe(final Exception cause)
    {
        return cause instanceof IllegalStateException ?
            Objects.requireNonNullElseGet(cause.getMessage(), cause::toString) : cause.toString();
    }

    private void report(final Result result) throws IOException
    {
        System.out.println(result);
        Files.writeString(results, result.stored(), StandardOpenOption.APPEND);
    }

    private void checkStopped()
    {
        if (isStopped.getAsBoolean())
        {
            throw new CancellationException("stopped by a signal");
        }
    }

    static void await(final String problem, final BooleanSupplier condition)
    {
        for (final long startNs = System.nanoTime(); !condition.getAsBoolean(); LockSupport.parkNanos(POLL_NS))
        {
            Load.require(System.nanoTime() - startNs < TIMEOUT_NS, problem);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(bare, () -> OwnDirectory.delete(directory));
    }
}
