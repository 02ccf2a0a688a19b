package io.ukehi.internal.http;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.ukehi.internal.timing.LatencyHistogram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PrometheusTextTest
{
    private static final String ODD = "a \"b\" \\ c\nd \u00fc";

    @Test
    void shouldWriteWhatTheLibraryOfPrometheusWrites() throws IOException
    {
        final LatencyHistogram durations = new LatencyHistogram();
        durations.record(70_000, 3);
        durations.record(9_000_000_000L, 1);
        final Metrics metrics = new Metrics();
        metrics.ofGroup(1).gauge("g", ODD, 1e12);
        metrics.ofGroup(0).histogram("h_seconds", "Durations", durations);
        metrics.ofGroup(0).counters("c", "Events", "kind", Map.of(ODD, 2L));
        metrics.ofGroup(0).gauge("g", ODD, Double.NEGATIVE_INFINITY);
        metrics.gauges("none", "Without series", "task", Map.of());

        final double[] bounds = new double[LatencyHistogram.bucketCount()];
        final long[] counts = new long[bounds.length];
        Arrays.setAll(bounds, i -> LatencyHistogram.boundNs(i) / 1e9);
        Arrays.setAll(counts, durations::count);
        bounds[bounds.length - 1] = Double.POSITIVE_INFINITY;
        final Labels first = Labels.of("group", "0");
        final ByteArrayOutputStream expected = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(expected, MetricSnapshots.of(
            GaugeSnapshot.builder().name("g").help(ODD)
                .dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(1e12, Labels.of("group", "1"), null))
                .dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(Double.NEGATIVE_INFINITY, first, null)).build(),
            CounterSnapshot.builder().name("c").help("Events")
                .dataPoint(new CounterSnapshot.CounterDataPointSnapshot(2, first.add("kind", ODD), null, 0)).build(),
            HistogramSnapshot.builder().name("h_seconds").help("Durations")
                .dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder().labels(first).sum(9.00021)
                    .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts)).build()).build()),
            EscapingScheme.UNDERSCORE_ESCAPING);

        assertEquals(expected.toString(StandardCharsets.UTF_8), PrometheusText.of(metrics.list()));
        assertEquals(PrometheusTextFormatWriter.CONTENT_TYPE, PrometheusText.CONTENT_TYPE);
    }
}
