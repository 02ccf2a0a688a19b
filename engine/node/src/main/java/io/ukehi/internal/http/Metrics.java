package io.ukehi.internal.http;

import io.ukehi.internal.timing.LatencyHistogram;
import io.ukehi.metrics.Metric;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the metrics of one moment. Callers pass names, help texts and the names of labels as literals, because the
 * manual's reference is generated from these calls.
 */
public final class Metrics
{
    private static final double NS_PER_SECOND = 1e9;

    private final List<Metric> series;
    /** Of all measurements that are added. */
    private final Map<String, String> common;

    /** Measurements of a member with one group. */
    public Metrics()
    {
        this(new ArrayList<>(), Map.of());
    }

    private Metrics(final List<Metric> series, final Map<String, String> common)
    {
        this.series = series;
        this.common = common;
    }

    /** Adds to the same collection, with the label of a group. */
    public Metrics ofGroup(final int id)
    {
        return new Metrics(series, Map.of("group", Integer.toString(id)));
    }

    /** A value that may rise and fall. */
    public void gauge(final String name, final String help, final double value)
    {
        series.add(new Metric(name, help, Metric.Type.GAUGE, common, value, List.of()));
    }

    /** A value for each of a label's values. */
    public void gauges(final String name, final String help, final String label, final Map<String, Double> values)
    {
        values.forEach((key, value) -> labelled(label, key).gauge(name, help, value));
    }

    /** Says what does not change while the process runs, in labels. */
    public void info(final String name, final String help, final Map<String, String> labels)
    {
        new Metrics(series, labels).gauge(name, help, 1);
    }

    /** A number of events since the start. This method adds {@code _total} to the name. */
    public void counter(final String name, final String help, final double value)
    {
        series.add(new Metric(name + "_total", help, Metric.Type.COUNTER, common, value, List.of()));
    }

    /** Numbers of events for each of a label's values. */
    public void counters(final String name, final String help, final String label, final Map<String, Long> values)
    {
        values.forEach((key, value) -> labelled(label, key).counter(name, help, value));
    }

    private Metrics labelled(final String label, final String value)
    {
        final Map<String, String> labels = new HashMap<>(common);
        labels.put(label, value);
        return new Metrics(series, labels);
    }

    /** Durations, in seconds. */
    public void histogram(final String name, final String help, final LatencyHistogram durations)
    {
        final List<Metric.Bucket> buckets = new ArrayList<>();
        long count = 0;
        for (int i = 0; i < LatencyHistogram.bucketCount(); i++)
        {
            final long boundNs = LatencyHistogram.boundNs(i);
            count += durations.count(i);
            buckets.add(new Metric.Bucket(
                Long.MAX_VALUE == boundNs ? Double.POSITIVE_INFINITY : boundNs / NS_PER_SECOND, count));
        }
        series.add(new Metric(name, help, Metric.Type.HISTOGRAM, common, durations.sumNs() / NS_PER_SECOND, buckets));
    }

    /** All series, sorted by name and then by labels. */
    public List<Metric> list()
    {
        return series.stream()
            .sorted(Comparator.comparing(Metric::name).thenComparing(metric -> metric.labels().toString())).toList();
    }
}
