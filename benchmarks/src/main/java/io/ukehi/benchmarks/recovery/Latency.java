package io.ukehi.benchmarks.recovery;

import java.util.Locale;
import org.HdrHistogram.Histogram;

/** The latencies of some puts, from when they were due. They are NaN if there was no put. */
record Latency(double p50Ms, double p99Ms, double maxMs)
{
    static final Latency NONE = new Latency(Double.NaN, Double.NaN, Double.NaN);

    static Latency of(final Histogram timesNs)
    {
        return 0 == timesNs.getTotalCount() ? NONE : new Latency(timesNs.getValueAtPercentile(50) / 1e6,
            timesNs.getValueAtPercentile(99) / 1e6, timesNs.getMaxValue() / 1e6);
    }

    @Override
    public String toString()
    {
        return equals(NONE) ? "none" : String.format(Locale.ROOT, "%.1f / %.1f / %.1f ms", p50Ms, p99Ms, maxMs);
    }
}
