package io.ukehi.internal.cli.load;

import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * Follows a load over time: prints a line each second, keeps the highest latency of each step of time, and notices
 * pauses and new leaders. It ends the run on request, or if the cluster has stopped answering.
 */
final class LoadMonitor implements LoadObserver
{
    /** Three times Aeron Cluster's default time for a failover. */
    static final int SILENCE_LIMIT_S = 30;

    private static final long LINE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int STEPS = 500;
    private static final String LINE = "%8s %12s %10s %10s %10s  %s%n";

    private final EchoClient client;
    private final PrintStream out;
    private final Executor printer;
    private final BooleanSupplier isStopped;
    private final long stepNs;
    private final long[] highestNs = new long[STEPS];
    private final Histogram recent = new Histogram(LoadGenerator.LONGEST_NS, 2);
    private boolean hasBegun;
    private boolean isWarmUp;
    private boolean isSilent;
    private long fromNs;
    private long fromEpochMs;
    private long lineNs;
    private long nextLineNs;
    private long lastEchoNs;
    private long longestPauseNs;
    private long firstIndex;
    private long lastIndex;
    private long term;
    private int leaderChanges;

    /** @param printer formats and prints the lines on another thread, so that a slow terminal delays no command. */
    LoadMonitor(
        final EchoClient client,
        final int seconds,
        final PrintStream out,
        final Executor printer,
        final BooleanSupplier isStopped)
    {
        this.client = client;
        this.out = out;
        this.printer = printer;
        this.isStopped = isStopped;
        stepNs = TimeUnit.SECONDS.toNanos(seconds) / STEPS;
        term = client.term();
        out.printf(LINE, "time", "answers/s", "p50 us", "p99 us", "max us", "leader");
    }

    @Override
    public void onBegin(final long nowNs, final boolean isWarmUpNow)
    {
        if (!hasBegun)
        {
            hasBegun = true;
            lastEchoNs = nowNs;
            beginLines(nowNs);
        }
        if (!isWarmUpNow)
        {
            beginLines(nowNs);
        }
        isWarmUp = isWarmUpNow;
        fromNs = nowNs;
        fromEpochMs = System.currentTimeMillis();
        longestPauseNs = 0;
        leaderChanges = 0;
        firstIndex = Long.MAX_VALUE;
        lastIndex = 0;
        Arrays.fill(highestNs, 0);
    }

    private void beginLines(final long nowNs)
    {
        recent.reset();
        lineNs = nowNs;
        nextLineNs = nowNs + LINE_NS;
    }

    @Override
    public void onEcho(final long index, final long dueNs, final long nowNs, final boolean isMeasured)
    {
        final long latencyNs = Math.clamp(nowNs - dueNs, 1, LoadGenerator.LONGEST_NS);
        recent.recordValue(latencyNs);
        onPause(nowNs);
        lastEchoNs = nowNs;
        if (isMeasured)
        {
            final int step = (int)Math.min((dueNs - fromNs) / stepNs, STEPS - 1);
            highestNs[step] = Math.max(highestNs[step], latencyNs);
            firstIndex = 0 == index ? firstIndex : Math.min(firstIndex, index);
            lastIndex = Math.max(lastIndex, index);
        }
    }

    private void onPause(final long nowNs)
    {
        longestPauseNs = Math.max(longestPauseNs, Math.min(nowNs - lastEchoNs, nowNs - fromNs));
    }

    @Override
    public boolean onTick(final long nowNs)
    {
        onPause(nowNs);
        if (client.leaderId() >= 0 && client.term() != term)
        {
            term = client.term();
            leaderChanges++;
        }
        if (nowNs - nextLineNs >= 0)
        {
            printLine(nowNs);
        }
        isSilent = nowNs - lastEchoNs > TimeUnit.SECONDS.toNanos(SILENCE_LIMIT_S);
        return !isSilent && !isStopped.getAsBoolean();
    }

    private void printLine(final long nowNs)
    {
        final long second = isWarmUp ? -1 : (nowNs - fromNs) / LINE_NS;
        final double perSecond = recent.getTotalCount() * 1e9 / (nowNs - lineNs);
        final long p50Ns = recent.getValueAtPercentile(50);
        final long p99Ns = recent.getValueAtPercentile(99);
        final long maxNs = recent.getMaxValue();
        final String leader = client.leaderText();
        printer.execute(() -> out.print(String.format(Locale.ROOT, LINE, second < 0 ? "warm-up" : second + " s",
            LoadTable.number(perSecond), LoadTable.micros(p50Ns), LoadTable.micros(p99Ns), LoadTable.micros(maxNs),
            leader)));
        recent.reset();
        lineNs = nowNs;
        nextLineNs += (1 + (nowNs - nextLineNs) / LINE_NS) * LINE_NS;
    }

    /** Whether it has ended the run because nothing came back. */
    boolean isSilent()
    {
        return isSilent;
    }

    /** What happened over the time of the measurement. */
    LoadReport.Timeline timeline(final long durationNs)
    {
        final int steps = (int)Math.min(STEPS, Math.ceilDiv(durationNs, stepNs));
        return new LoadReport.Timeline(
            fromEpochMs, TimeUnit.NANOSECONDS.toMillis(durationNs), TimeUnit.NANOSECONDS.toMillis(stepNs),
            Arrays.stream(highestNs, 0, steps).boxed().toList(), longestPauseNs, leaderChanges,
            Math.min(firstIndex, lastIndex), lastIndex);
    }
}
