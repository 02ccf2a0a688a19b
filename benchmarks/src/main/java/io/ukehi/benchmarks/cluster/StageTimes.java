package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.timing.Stage;
import io.ukehi.internal.timing.StageMarks;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Where the time of commands went. For each command whose stages were marked, it takes the time from one stage to the
 * next, from when the command was due until its echo came. Runs on the load generator's thread, and allocates nothing
 * while it measures.
 */
final class StageTimes implements LoadObserver
{
    private static final Stage[] STAGES = Stage.values();
    /** The rows after those of the stages: from the last stage to the client, and all parts together. */
    private static final int REPLY = STAGES.length;
    private static final int WHOLE = REPLY + 1;

    private final int acks;
    private final StageMarks marks = Stage.marks();
    private final long[] timesNs = new long[STAGES.length];
    private final Histogram[] rows = new Histogram[WHOLE + 1];
    /** A histogram rounds its values, so its means would not add up. */
    private final long[] sumsNs = new long[rows.length];
    /** Commands of which a mark was missing, because the ring had gone on. They are in no figure. */
    private long incomplete;
    /** Commands that passed the stages in another order: a new leader, or an entry sent twice. In no figure either. */
    private long disordered;

    /** @param members of the cluster, the leader included. A node has been started. */
    StageTimes(final int members)
    {
        acks = members / 2;
        Arrays.setAll(rows, row -> new Histogram(LoadGenerator.LONGEST_NS, 3));
    }

    @Override
    public void onBegin(final long fromNs, final boolean isWarmUp)
    {
        for (final Histogram row : rows)
        {
            row.reset();
        }
        Arrays.fill(sumsNs, 0);
        incomplete = 0;
        disordered = 0;
    }

    @Override
    public void onEcho(final long index, final long dueNs, final long nowNs, final boolean isMeasured)
    {
        if (!isMeasured || 0 == index || !marks.isMarked(index))
        {
            return;
        }
        if (!marks.read(index, acks, timesNs))
        {
            incomplete++;
        }
        else if (!isInOrder(dueNs, nowNs))
        {
            disordered++;
        }
        else
        {
            recordParts(dueNs, nowNs);
        }
    }

    private boolean isInOrder(final long dueNs, final long nowNs)
    {
        long beforeNs = dueNs;
        for (final long timeNs : timesNs)
        {
            if (StageMarks.UNKNOWN != timeNs)
            {
                if (timeNs - beforeNs < 0)
                {
                    return false;
                }
                beforeNs = timeNs;
            }
        }
        return nowNs - beforeNs >= 0 && nowNs - dueNs <= LoadGenerator.LONGEST_NS;
    }

    private void recordParts(final long dueNs, final long nowNs)
    {
        long beforeNs = dueNs;
        for (int i = 0; i < timesNs.length; i++)
        {
            if (StageMarks.UNKNOWN != timesNs[i])
            {
                record(i, timesNs[i] - beforeNs);
                beforeNs = timesNs[i];
            }
        }
        record(REPLY, nowNs - beforeNs);
        record(WHOLE, nowNs - dueNs);
    }

    private void record(final int row, final long timeNs)
    {
        rows[row].recordValue(timeNs);
        sumsNs[row] += timeNs;
    }

    /** Adds what another run found. Returns this. */
    StageTimes add(final StageTimes other)
    {
        for (int row = 0; row < rows.length; row++)
        {
            rows[row].add(other.rows[row]);
            sumsNs[row] += other.sumsNs[row];
        }
        incomplete += other.incomplete;
        disordered += other.disordered;
        return this;
    }

    /** @param all latencies of all commands, also of those without marks. */
    void print(final PrintStream out, final String title, final Histogram all)
    {
        out.printf("%n%s (%d commands; %d incomplete, %d out of order)%n",
            title, rows[WHOLE].getTotalCount(), incomplete, disordered);
        out.printf("  %-24s %10s %10s %10s %10s %7s%n", "", "p50 us", "p99 us", "p99.9 us", "mean us", "share");
        final double[] sum = new double[4];
        for (int row = 0; row < WHOLE; row++)
        {
            // A member that is alone lacks some stages.
            if (rows[row].getTotalCount() > 0)
            {
                final double[] figures = figuresNs(rows[row], meanNs(row));
                print(out, REPLY == row ? "reply" : STAGES[row].name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    figures);
                Arrays.setAll(sum, i -> sum[i] + figures[i]);
            }
        }
        print(out, "sum of the rows", sum);
        print(out, "whole, of the same", figuresNs(rows[WHOLE], meanNs(WHOLE)));
        print(out, "whole, of all commands", figuresNs(all, all.getMean()));
    }

    private double meanNs(final int row)
    {
        return (double)sumsNs[row] / Math.max(1, rows[WHOLE].getTotalCount());
    }

    private static double[] figuresNs(final Histogram times, final double meanNs)
    {
        return new double[]{
            times.getValueAtPercentile(50), times.getValueAtPercentile(99), times.getValueAtPercentile(99.9), meanNs};
    }

    private void print(final PrintStream out, final String name, final double[] figuresNs)
    {
        out.printf("  %-24s %10.1f %10.1f %10.1f %10.1f %6.1f%%%n", name, figuresNs[0] / 1e3, figuresNs[1] / 1e3,
            figuresNs[2] / 1e3, figuresNs[3] / 1e3, 100 * figuresNs[3] / meanNs(WHOLE));
    }
}
