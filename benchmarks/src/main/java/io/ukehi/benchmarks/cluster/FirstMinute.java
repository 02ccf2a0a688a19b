package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.CompilerTime;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures the first minute of new member processes at a steady rate, without a warm-up. Beside the latency of each
 * five seconds it prints who else took the CPUs: the members' compilers, the load tool's, and the host. The load tool
 * is this process, so it is warm from the second round on.
 */
final class FirstMinute implements LoadObserver
{
    static final long DEFAULT_RATE = 10_000;

    private static final int WINDOW_S = 5;
    private static final int WINDOWS = 12;
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(WINDOW_S);
    private static final int STEAL_COLUMN = 8;
    private static final double TICK_NS = 1e7;

    private record Times(double atNs, double membersNs, double toolNs, double stolenNs)
    {
    }

    private final List<Histogram> windows =
        Stream.generate(() -> new Histogram(LoadGenerator.LONGEST_NS, 3)).limit(WINDOWS).toList();
    private final List<Times> times = new CopyOnWriteArrayList<>();
    private final CompilerTime members;
    private final CompilerTime tool = new CompilerTime(List.of(ProcessHandle.current()));
    private long startNs;

    private FirstMinute(final EchoCluster cluster)
    {
        members = new CompilerTime(cluster.processes());
    }

    static void run(
        final EchoCluster cluster, final ClusterSettings settings, final int length, final long perSecond,
        final PrintStream out)
    {
        final FirstMinute minute = new FirstMinute(cluster);
        final LoadGenerator load = new LoadGenerator(cluster, length, settings.newIdleStrategy(), minute);
        minute.readTimes();
        // Reading /proc takes milliseconds, which would count as latency on the generator's thread.
        try (ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor())
        {
            for (int window = 1; window <= WINDOWS; window++)
            {
                reader.schedule(minute::readTimes, window * WINDOW_NS, TimeUnit.NANOSECONDS);
            }
            load.openLoop(perSecond, 0, WINDOWS * WINDOW_NS);
        }
        minute.print(perSecond, out);
    }

    @Override
    public void onBegin(final long fromNs, final boolean isWarmUp)
    {
        startNs = fromNs;
    }

    @Override
    public void onEcho(final long index, final long dueNs, final long nowNs, final boolean isMeasured)
    {
        if (isMeasured)
        {
            windows.get((int)((dueNs - startNs) / WINDOW_NS))
                .recordValue(Math.clamp(nowNs - dueNs, 0, LoadGenerator.LONGEST_NS));
        }
    }

    private void readTimes()
    {
        final double stolenNs = stolenNs();
        // Without /proc, a CompilerTime knows only this process.
        final double membersNs = Double.isNaN(stolenNs) ? Double.NaN : members.totalNs();
        times.add(new Times(System.nanoTime(), membersNs, tool.totalNs(), stolenNs));
    }

    /** The time for which the host has not run this machine's CPUs; NaN without Linux. */
    private static double stolenNs()
    {
        try
        {
            return Long.parseLong(Files.readString(Path.of("/proc/stat")).split("\\s+")[STEAL_COLUMN]) * TICK_NS;
        }
        catch (final IOException ignore)
        {
            return Double.NaN;
        }
    }

    private void print(final long perSecond, final PrintStream out)
    {
        // A command without an answer counts with the longest latency.
        windows.forEach(window -> window.recordValueWithCount(
            LoadGenerator.LONGEST_NS, Math.max(0, perSecond * WINDOW_S - window.getTotalCount())));
        printRow("until second", "%7.0f", window -> (window + 1) * WINDOW_S, out);
        printRow("p50, ms", "%7.2f", window -> windows.get(window).getValueAtPercentile(50) / 1e6, out);
        printRow("p99, ms", "%7.1f", window -> windows.get(window).getValueAtPercentile(99) / 1e6, out);
        printShare("members' compilers, % of a CPU", Times::membersNs, out);
        printShare("load tool's compilers, %", Times::toolNs, out);
        printShare("taken by the host, %", Times::stolenNs, out);
    }

    private void printShare(final String name, final ToDoubleFunction<Times> part, final PrintStream out)
    {
        printRow(name, "%7.0f", window -> 100 * growth(window, part) / growth(window, Times::atNs), out);
    }

    private double growth(final int window, final ToDoubleFunction<Times> part)
    {
        return part.applyAsDouble(times.get(window + 1)) - part.applyAsDouble(times.get(window));
    }

    private static void printRow(
        final String name, final String format, final IntToDoubleFunction figure, final PrintStream out)
    {
        out.printf("  %-30s", name);
        for (int window = 0; window < WINDOWS; window++)
        {
            out.printf(Locale.ROOT, " " + format, figure.applyAsDouble(window));
        }
        out.println();
    }
}
