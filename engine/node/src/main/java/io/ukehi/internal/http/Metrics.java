package io.ukehi.internal.http;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.ukehi.internal.timing.LatencyHistogram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects measurements for one answer in Prometheus' text format. Names and units follow its conventions: base units,
 * and {@code _total} for counters, which the writer adds.
 */
public final class Metrics
{
    static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private static final double NS_PER_SECOND = 1e9;

    private static final String GROUP = "group";

    private final List<MetricSnapshot> snapshots;
    /** Of all measurements that are added. */
    private final Labels common;

    /** Measurements of a member with one group. */
    public Metrics()
    {
        this(new ArrayList<>(), Labels.EMPTY);
    }

    private Metrics(final List<MetricSnapshot> snapshots, final Labels common)
    {
        this.snapshots = snapshots;
        this.common = common;
    }

    /** Adds to the same answer, with the label of a group. */
    Metrics ofGroup(final int id)
    {
        return new Metrics(snapshots, Labels.of(GROUP, Integer.toString(id)));
    }

    /** A value that may rise and fall. */
    public void gauge(final String name, final String help, final double value)
    {
        snapshots.add(new GaugeSnapshot(
            new MetricMetadata(name, help), List.of(new GaugeDataPointSnapshot(value, common, null))));
    }

    /** A value for each of a label's values. */
    public void gauges(final String name, final String help, final String label, final Map<String, Double> values)
    {
        snapshots.add(new GaugeSnapshot(new MetricMetadata(name, help), values.entrySet().stream()
            .map(entry -> new GaugeDataPointSnapshot(entry.getValue(), common.add(label, entry.getKey()), null))
            .toList()));
    }

    /** Says what does not change while the process runs, in labels. */
    public void info(final String name, final String help, final String... labels)
    {
        snapshots.add(new GaugeSnapshot(
            new MetricMetadata(name, help), List.of(new GaugeDataPointSnapshot(1, Labels.of(labels), null))));
    }

    /** A number of events since the start. */
    public void counter(final String name, final String help, final double value)
    {
        snapshots.add(new CounterSnapshot(
            new MetricMetadata(name, help), List.of(new CounterDataPointSnapshot(value, common, null, 0))));
    }

    /** Numbers of events for each of a label's values. */
    public void counters(final String name, final String help, final String label, final Map<String, Long> values)
    {
        snapshots.add(new CounterSnapshot(new MetricMetadata(name, help), values.entrySet().stream()
            .map(entry -> new CounterDataPointSnapshot(entry.getValue(), common.add(label, entry.getKey()), null, 0))
            .toList()));
    }

    /** Durations, in seconds. */
    public void histogram(final String name, final String help, final LatencyHistogram durations)
    {
        final double[] bounds = new double[LatencyHistogram.bucketCount()];
        final long[] counts = new long[bounds.length];
        for (int i = 0; i < bounds.length; i++)
        {
            final long boundNs = LatencyHistogram.boundNs(i);
            bounds[i] = Long.MAX_VALUE == boundNs ? Double.POSITIVE_INFINITY : boundNs / NS_PER_SECOND;
            counts[i] = durations.count(i);
        }
        snapshots.add(new HistogramSnapshot(new MetricMetadata(name, help), List.of(new HistogramDataPointSnapshot(
            ClassicHistogramBuckets.of(bounds, counts), durations.sumNs() / NS_PER_SECOND, common,
            Exemplars.EMPTY, 0))));
    }

    byte[] text() throws IOException
    {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(
            text, new MetricSnapshots(joined()), EscapingScheme.UNDERSCORE_ESCAPING);
        return text.toByteArray();
    }

    /** The format has each name once, with the values of all groups. */
    private Collection<MetricSnapshot> joined()
    {
        final Map<String, MetricSnapshot> byName = new LinkedHashMap<>();
        snapshots.forEach(snapshot -> byName.merge(snapshot.getMetadata().getName(), snapshot, Metrics::join));
        return byName.values();
    }

    private static MetricSnapshot join(final MetricSnapshot first, final MetricSnapshot second)
    {
        return switch (first)
        {
            case final GaugeSnapshot gauge -> new GaugeSnapshot(
                gauge.getMetadata(), both(gauge.getDataPoints(), ((GaugeSnapshot)second).getDataPoints()));
            case final CounterSnapshot counter -> new CounterSnapshot(
                counter.getMetadata(), both(counter.getDataPoints(), ((CounterSnapshot)second).getDataPoints()));
            case final HistogramSnapshot histogram -> new HistogramSnapshot(
                histogram.getMetadata(), both(histogram.getDataPoints(), ((HistogramSnapshot)second).getDataPoints()));
            default -> throw new IllegalStateException("no such kind is added: " + first.getMetadata().getName());
        };
    }

    private static <T> List<T> both(final List<T> first, final List<T> second)
    {
        final List<T> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }
}
