package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.FsyncProbe;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.os.OwnDirectory;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What this machine takes for the steps that no system can leave out.
 *
 * @param roundTripUs median of a bare Aeron echo.
 * @param fsyncUs     median of a bare fsync while all members that share a disk do the same; 0 if nothing is synced.
 */
record Floor(double roundTripUs, double fsyncUs)
{
    private static final long TIME_NS = TimeUnit.SECONDS.toNanos(1);

    /** Measures and prints it. */
    static Floor measure(final ClusterSettings settings, final boolean isSynced, final PrintStream out) throws Exception
    {
        final double roundTripUs;
        try (EchoCluster echo = EchoCluster.launch(new RawAeronSystem(), settings, false))
        {
            roundTripUs = new LoadGenerator(echo, LoadGenerator.STAMP_LENGTH, echo.idleStrategy(), LoadObserver.NONE)
                .closedLoop(1, 2 * TIME_NS, TIME_NS).micros(50);
        }
        out.printf("a bare Aeron echo: p50 %.1f us%n", roundTripUs);
        if (!isSynced || null != settings.disk())
        {
            return new Floor(roundTripUs, isSynced ? settings.disk().leastFsyncNs() / 1e3 : 0);
        }
        final Path directory = settings.directories().getFirst();
        OwnDirectory.adopt(directory);
        final int writers = Math.ceilDiv(settings.nodes(), settings.directories().size());
        final double aloneUs = fsyncUs(directory, 1, out);
        return new Floor(roundTripUs, 1 == writers ? aloneUs : fsyncUs(directory, writers, out));
    }

    private static double fsyncUs(final Path directory, final int writers, final PrintStream out) throws Exception
    {
        final Callable<Histogram> probe = () -> FsyncProbe.timesNs(directory, 4096);
        final Histogram sum = new Histogram(3);
        try (ExecutorService threads = Executors.newFixedThreadPool(writers))
        {
            for (final Future<Histogram> times : threads.invokeAll(Collections.nCopies(writers, probe)))
            {
                sum.add(times.get());
            }
        }
        out.printf("a bare fsync of 4 KiB on this disk%s: p50 %.1f us, p99 %.1f us (%d of them)%n",
            1 == writers ? "" : ", " + writers + " writers at once", sum.getValueAtPercentile(50) / 1e3,
            sum.getValueAtPercentile(99) / 1e3, sum.getTotalCount());
        return sum.getValueAtPercentile(50) / 1e3;
    }
}
