package io.ukehi.metrics;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One series of a node's metrics at one moment. Names and labels are those of the route {@code /metrics}, and follow
 * the conventions of Prometheus: values are in bytes and seconds, and a counter's name ends in {@code _total}.
 *
 * @param name    such as {@code ukehi_term}. Series with the same name differ in the values of their labels.
 * @param help    says what the metric measures.
 * @param type    how the value changes.
 * @param labels  sorted by name.
 * @param value   of a gauge or a counter; for a histogram, the sum of all durations in seconds.
 * @param buckets of a histogram, by rising bound; empty for the other types.
 */
public record Metric(
    String name, String help, Type type, Map<String, String> labels, double value, List<Bucket> buckets)
{
    /** How a value changes. */
    public enum Type
    {
        /** It rises and falls. */
        GAUGE,

        /** It counts since the node's launch. */
        COUNTER,

        /** It counts durations since the node's launch, in buckets. */
        HISTOGRAM
    }

    /**
     * A bucket of a histogram.
     *
     * @param upperBound in seconds, included; infinite for the last bucket.
     * @param count      of all durations up to the bound, so the last bucket counts every duration.
     */
    public record Bucket(double upperBound, long count)
    {
    }

    /** Copies the labels and the buckets. */
    public Metric
    {
        labels = Collections.unmodifiableMap(new TreeMap<>(labels));
        buckets = List.copyOf(buckets);
    }
}
