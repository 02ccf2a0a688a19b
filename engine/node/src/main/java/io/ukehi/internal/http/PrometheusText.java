package io.ukehi.internal.http;

import io.ukehi.metrics.Metric;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Writes metrics in the text format of Prometheus, version 0.0.4. The node does not use the library of Prometheus for
 * this, because an embedding program may have another version of it.
 */
final class PrometheusText
{
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private PrometheusText()
    {
    }

    /** @param metrics in which the series of each name follow each other, as the format demands. */
    static String of(final List<Metric> metrics)
    {
        final StringBuilder text = new StringBuilder();
        String name = null;
        for (final Metric metric : metrics)
        {
            if (!metric.name().equals(name))
            {
                name = metric.name();
                text.append("# HELP ").append(name).append(' ').append(escaped(metric.help()))
                    .append("\n# TYPE ").append(name).append(' ')
                    .append(metric.type().name().toLowerCase(Locale.ROOT)).append('\n');
            }
            addSamples(metric, text);
        }
        return text.toString();
    }

    private static void addSamples(final Metric metric, final StringBuilder text)
    {
        final String name = metric.name();
        if (Metric.Type.HISTOGRAM != metric.type())
        {
            addSample(name, metric.labels(), number(metric.value()), text);
            return;
        }
        final Map<String, String> labels = new LinkedHashMap<>(metric.labels());
        for (final Metric.Bucket bucket : metric.buckets())
        {
            labels.put("le", number(bucket.upperBound()));
            addSample(name + "_bucket", labels, Long.toString(bucket.count()), text);
        }
        addSample(name + "_count", metric.labels(), Long.toString(metric.buckets().getLast().count()), text);
        addSample(name + "_sum", metric.labels(), number(metric.value()), text);
    }

    private static void addSample(
        final String name, final Map<String, String> labels, final String value, final StringBuilder text)
    {
        final StringJoiner joined = new StringJoiner(",", "{", "}").setEmptyValue("");
        labels.forEach((label, content) -> joined.add(label + "=\"" + escaped(content).replace("\"", "\\\"") + '"'));
        text.append(name).append(joined).append(' ').append(value).append('\n');
    }

    private static String escaped(final String text)
    {
        return text.replace("\\", "\\\\").replace("\n", "\\n");
    }

    private static String number(final double value)
    {
        if (Double.isInfinite(value))
        {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return Double.toString(value);
    }
}
