package io.ukehi.internal.cli.trial;

import io.ukehi.internal.cli.load.LoadGenerator;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The latencies of the demo, by its phases. In one histogram, the failover would be the p99 of the steady load. A write
 * belongs to the phase in which it is acknowledged, so one that was in flight at the kill counts for the failover.
 */
public final class DemoLatencies
{
    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 100};
    private static final String ROW = "%-39s %9s %9s %9s %9s %9s %9s%n";

    public final Histogram lone = newHistogram();
    public final Histogram steady = newHistogram();
    private final Histogram sinceKill = newHistogram();
    private final long fsyncNs;
    private final long roundTripNs;
    private boolean isKilled;
    /** The time of the kill, or of the last acknowledgement after it. */
    private long heardNs;
    private long silenceNs;

    /** @param fsyncNs 0 if the members do not wait for the disk. */
    public DemoLatencies(final long fsyncNs, final long roundTripNs)
    {
        this.fsyncNs = fsyncNs;
        this.roundTripNs = roundTripNs;
    }

    public static Histogram newHistogram()
    {
        return new Histogram(LoadGenerator.LONGEST_NS, 3);
    }

    public static String micros(final Histogram of, final double percentile)
    {
        return 0 == of.getTotalCount() ? "-" : micros(of.getValueAtPercentile(percentile));
    }

    private static String micros(final long ns)
    {
        return String.format("%,.0f", ns / 1e3);
    }

    public void onKill(final long nowNs)
    {
        isKilled = true;
        heardNs = nowNs;
    }

    /** A write of the timed load is acknowledged. */
    public void onAcknowledged(final long latencyNs, final long nowNs)
    {
        (isKilled ? sinceKill : steady).recordValue(latencyNs);
        if (isKilled)
        {
            silenceNs = Math.max(silenceNs, nowNs - heardNs);
            heardNs = nowNs;
        }
    }

    /** The longest time without an acknowledgement since the kill; null if none has followed a kill. */
    public Long silenceNs()
    {
        return 0 == sinceKill.getTotalCount() ? null : silenceNs;
    }

    /** A write goes to the leader, on to a follower and its disk, and back. */
    public long floorNs()
    {
        return fsyncNs + 2 * roundTripNs;
    }

    /** @param load its name, such as "16 in flight". */
    public void print(final PrintStream out, final String load)
    {
        out.printf(ROW, "latency in us, from when a write is due", "writes", "p50", "p90", "p99", "p99.9", "max");
        print(out, "one in flight", lone);
        print(out, load + ", steady", steady);
        if (isKilled)
        {
            print(out, load + ", from the kill on", sinceKill);
        }
        out.printf("the floor of this machine is %s us: %stwo UDP round trips of %s us each%n", micros(floorNs()),
            0 == fsyncNs ? "" : "an fdatasync of " + micros(fsyncNs) + " us and ", micros(roundTripNs));
        if (isKilled)
        {
            out.println("no write was acknowledged " + (null == silenceNs() ? "" :
                "for " + TimeUnit.NANOSECONDS.toMillis(silenceNs) + " ms ") + "after the leader was killed");
        }
    }

    private static void print(final PrintStream out, final String phase, final Histogram of)
    {
        out.printf("  %-37s %,9d", phase, of.getTotalCount());
        for (final double percentile : PERCENTILES)
        {
            out.printf(" %9s", micros(of, percentile));
        }
        out.println();
    }
}
