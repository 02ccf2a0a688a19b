package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.CompilerTime;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures how much of a CPU the members of a cluster use when it has no client. It counts all threads of their
 * processes. The JVM's compilers work for minutes after a start, so it also prints their part.
 */
final class IdleShare
{
    /** Default of the time before the measurement, and of its length. */
    static final int DEFAULT_S = 30;

    private IdleShare()
    {
    }

    static void run(
        final EchoSystem system,
        final ClusterSettings settings,
        final boolean isProcessEach,
        final int warmupS,
        final int measureS,
        final PrintStream out) throws Exception
    {
        try (EchoCluster cluster = EchoCluster.launch(system, settings, isProcessEach))
        {
            cluster.closeClient();
            final List<ProcessHandle> processes =
                isProcessEach ? ProcessHandle.current().children().toList() : List.of(ProcessHandle.current());
            final CompilerTime compilers = new CompilerTime(processes);
            // Loads the classes that measure, which would count otherwise.
            compilers.totalNs();
            cpuTimeNs(processes);
            rest(system, cluster, warmupS);
            final long compiledBeforeNs = compilers.totalNs();
            final long cpuBeforeNs = cpuTimeNs(processes);
            final long beganNs = System.nanoTime();
            rest(system, cluster, measureS);
            final double percentNs = (System.nanoTime() - beganNs) / 100.0;
            final long cpuNs = cpuTimeNs(processes) - cpuBeforeNs;
            final long compilersNs = compilers.totalNs() - compiledBeforeNs;

            out.printf("%s: %d members in %s, no client, idle strategy %s, for %d s from %d s after the start%n",
                system.title(), system.memberCount(settings),
                1 == processes.size() ? "one process" : processes.size() + " processes",
                null == settings.idle() ? "not set" : settings.idle(), measureS, warmupS);
            out.printf("  all threads together: %.2f %% of a CPU%n", cpuNs / percentNs);
            out.printf("  of that, the JVM's compilers: %.2f %%%n", compilersNs / percentNs);
        }
    }

    /** Members without a thread are invoked every millisecond. */
    private static void rest(final EchoSystem system, final EchoCluster cluster, final int seconds)
        throws InterruptedException
    {
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (system.isOneThread() && System.nanoTime() - endNs < 0)
        {
            cluster.invokeMembers();
            Thread.sleep(1);
        }
        TimeUnit.NANOSECONDS.sleep(endNs - System.nanoTime());
    }

    private static long cpuTimeNs(final List<ProcessHandle> processes)
    {
        return processes.stream().mapToLong(process -> process.info().totalCpuDuration().orElseThrow(() ->
            new IllegalStateException("process " + process.pid() + " has exited, or its CPU time is unknown"))
            .toNanos()).sum();
    }
}
