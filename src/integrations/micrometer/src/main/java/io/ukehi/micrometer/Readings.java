package io.ukehi.micrometer;

import io.ukehi.metrics.Metric;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The newest metrics of a node. Micrometer asks for each series by itself, so one reading serves a whole scrape. */
final class Readings
{
    /** What tells a series apart from the others. */
    record Key(String name, Map<String, String> labels)
    {
    }

    private final Supplier<List<Metric>> source;
    private final long maxAgeNs;
    private Map<Key, Metric> metrics;
    private long readNs;

    Readings(final Supplier<List<Metric>> source, final long maxAgeNs)
    {
        this.source = source;
        this.maxAgeNs = maxAgeNs;
    }

    synchronized Map<Key, Metric> all()
    {
        if (null == metrics || System.nanoTime() - readNs >= maxAgeNs)
        {
            metrics = source.get().stream()
                .collect(Collectors.toMap(metric -> new Key(metric.name(), metric.labels()), metric -> metric));
            readNs = System.nanoTime();
        }
        return metrics;
    }

    /** NaN if the series has gone. */
    double value(final Key key)
    {
        final Metric metric = all().get(key);
        return null == metric ? Double.NaN : metric.value();
    }
}
