package io.ukehi.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.ukehi.metrics.Metric;
import io.ukehi.node.UkehiNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Passes the metrics of a node to Micrometer:
 * <pre>
 *   new UkehiMetrics(node).bindTo(registry);
 * </pre>
 * A registry for Prometheus then has the names, labels and buckets of the node's route {@code /metrics}, so Ukehi's
 * alerts and dashboard work with it. In Micrometer the names have dots, such as {@code ukehi.commit.index}. Other
 * registries get the count and the total time of each histogram, without its buckets. Micrometer's filters do not see
 * the histograms of a registry for Prometheus by their names.
 * <p>
 * Series come and go while a node runs, and a daemon thread registers and removes them every two seconds. It removes
 * them all at {@link #close()}. Any thread may call the methods.
 */
public final class UkehiMetrics implements MeterBinder, AutoCloseable
{
    private static final long MAX_AGE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long UPDATE_INTERVAL_S = 2;
    private static final String PROMETHEUS = "io.micrometer.prometheusmetrics.PrometheusMeterRegistry";

    /** @param removers remove the meters of each series from the registry. */
    private record Binding(MeterRegistry registry, Map<Readings.Key, Runnable> removers)
    {
    }

    private final Readings readings;
    private final Tags tags;
    private final List<Binding> bindings = new ArrayList<>();
    private ScheduledExecutorService updater;

    /** The metrics of a node. Each group of a member has its own node, whose metrics have the tag {@code group}. */
    public UkehiMetrics(final UkehiNode node)
    {
        this(node, Tags.empty());
    }

    /** @param tags for all series. They must differ between the members of one process that share a registry. */
    public UkehiMetrics(final UkehiNode node, final Iterable<Tag> tags)
    {
        this(new Readings(node::metrics, MAX_AGE_NS), tags);
    }

    UkehiMetrics(final Readings readings, final Iterable<Tag> tags)
    {
        this.readings = readings;
        this.tags = Tags.of(tags);
    }

    @Override
    public synchronized void bindTo(final MeterRegistry registry)
    {
        if (bindings.stream().noneMatch(binding -> binding.registry == registry))
        {
            bindings.add(new Binding(registry, new HashMap<>()));
        }
        update();
        if (null == updater)
        {
            updater = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("ukehi-micrometer").daemon().factory());
            updater.scheduleWithFixedDelay(this::updateOrLog, UPDATE_INTERVAL_S, UPDATE_INTERVAL_S, TimeUnit.SECONDS);
        }
    }

    /** An exception would end the updates in silence. */
    private void updateOrLog()
    {
        try
        {
            update();
        }
        catch (final RuntimeException | LinkageError ex)
        {
            System.getLogger(UkehiMetrics.class.getName())
                .log(System.Logger.Level.WARNING, "Micrometer has refused a metric of Ukehi", ex);
        }
        catch (final OutOfMemoryError ignore)
        {
            // The executor would never run this task again, and the next update may find room.
        }
    }

    synchronized void update()
    {
        final Map<Readings.Key, Metric> present = readings.all();
        // Histograms come last, because they take their tags from a registered gauge.
        final List<Readings.Key> keys = present.keySet().stream()
            .sorted(Comparator.comparing(key -> Metric.Type.HISTOGRAM == present.get(key).type())).toList();
        for (final Binding binding : bindings)
        {
            keys.forEach(key -> binding.removers.computeIfAbsent(
                key, added -> register(binding.registry, key, present.get(key))));
            List.copyOf(binding.removers.keySet()).stream().filter(key -> !present.containsKey(key))
                .forEach(key -> binding.removers.remove(key).run());
        }
    }

    private Tags tagsOf(final Metric metric)
    {
        return tags.and(metric.labels().entrySet().stream().map(tag -> Tag.of(tag.getKey(), tag.getValue())).toList());
    }

    /** A registry adds the suffix of a counter or a timer by its own convention. */
    private static String nameOf(final Metric metric, final String suffix)
    {
        return metric.name().replaceFirst(suffix + "$", "").replace('_', '.');
    }

    private Runnable register(final MeterRegistry registry, final Readings.Key key, final Metric metric)
    {
        return switch (metric.type())
        {
            case GAUGE -> remover(registry, Gauge.builder(nameOf(metric, ""), () -> readings.value(key))
                .description(metric.help()).tags(tagsOf(metric)).register(registry));
            case COUNTER -> remover(registry, FunctionCounter
                .builder(nameOf(metric, "_total"), readings, source -> source.value(key))
                .description(metric.help()).tags(tagsOf(metric)).register(registry));
            case HISTOGRAM -> registerHistogram(registry, key, metric);
        };
    }

    private static Runnable remover(final MeterRegistry registry, final Meter meter)
    {
        return () -> registry.remove(meter);
    }

    private Runnable registerHistogram(final MeterRegistry registry, final Readings.Key key, final Metric metric)
    {
        if (registry instanceof final CompositeMeterRegistry composite)
        {
            final List<Runnable> removers =
                composite.getRegistries().stream().map(part -> registerHistogram(part, key, metric)).toList();
            return () -> removers.forEach(Runnable::run);
        }
        // This gauge has the labels of a histogram, and also the common tags that the registry's filters add.
        final Gauge model = registry.find("ukehi.term").tags(tagsOf(metric)).gauge();
        if (null != model && isPrometheus(registry.getClass()))
        {
            return PrometheusHistograms.add(registry, model, () -> readings.all().get(key));
        }
        return remover(registry, FunctionTimer
            .builder(nameOf(metric, "_seconds"), readings, source -> source.all().get(key).buckets().getLast().count(),
                source -> source.value(key), TimeUnit.SECONDS)
            .description(metric.help()).tags(null == model ? tagsOf(metric) : model.getId().getTags())
            .register(registry));
    }

    /** By name, because the program may not have that class. */
    private static boolean isPrometheus(final Class<?> type)
    {
        return null != type && (PROMETHEUS.equals(type.getName()) || isPrometheus(type.getSuperclass()));
    }

    /** Removes the meters from all registries, so that those of a new node can take their place. Idempotent. */
    @Override
    public synchronized void close()
    {
        bindings.forEach(binding -> binding.removers.values().forEach(Runnable::run));
        bindings.clear();
        if (null != updater)
        {
            updater.shutdown();
            updater = null;
        }
    }
}
