package io.ukehi.micrometer;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.ukehi.metrics.Metric;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The histograms of one name in a registry of Prometheus. Micrometer has no meter for buckets that were counted
 * elsewhere, so they go directly to the registry below it. Only this class needs the jars of Prometheus.
 * <p>
 * To record each duration in a meter of Micrometer as well would cost time for every command.
 */
final class PrometheusHistograms implements Collector
{
    /** A registry takes each name once, so the nodes of a process share a collector. No value refers to its key. */
    private static final Map<PrometheusRegistry, Map<String, PrometheusHistograms>> COLLECTORS = new WeakHashMap<>();

    private final Map<Labels, Supplier<Metric>> series = new ConcurrentHashMap<>();
    private final String name;
    private final String help;

    private PrometheusHistograms(final Metric metric)
    {
        name = metric.name();
        help = metric.help();
    }

    /**
     * Adds a histogram.
     *
     * @param model a meter whose tags the histogram gets.
     * @return removes the histogram.
     */
    static synchronized Runnable add(final MeterRegistry registry, final Meter model, final Supplier<Metric> histogram)
    {
        final PrometheusRegistry target = ((PrometheusMeterRegistry)registry).getPrometheusRegistry();
        final Metric first = histogram.get();
        final PrometheusHistograms collector = COLLECTORS.computeIfAbsent(target, key -> new HashMap<>())
            .computeIfAbsent(first.name(), key ->
            {
                final PrometheusHistograms created = new PrometheusHistograms(first);
                target.register(created);
                return created;
            });
        final Labels.Builder builder = Labels.builder();
        model.getId().getConventionTags(registry.config().namingConvention())
            .forEach(tag -> builder.label(tag.getKey(), tag.getValue()));
        final Labels labels = builder.build();
        collector.series.put(labels, histogram);
        return () -> collector.series.remove(labels, histogram);
    }

    @Override
    public String getPrometheusName()
    {
        return name;
    }

    @Override
    public MetricSnapshot collect()
    {
        final HistogramSnapshot.Builder snapshot = HistogramSnapshot.builder().name(name).help(help);
        series.forEach((labels, histogram) ->
        {
            final Metric metric = histogram.get();
            final ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
            long below = 0;
            for (final Metric.Bucket bucket : metric.buckets())
            {
                buckets.bucket(bucket.upperBound(), bucket.count() - below);
                below = bucket.count();
            }
            snapshot.dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .labels(labels).sum(metric.value()).classicHistogramBuckets(buckets.build()).build());
        });
        return snapshot.build();
    }
}
