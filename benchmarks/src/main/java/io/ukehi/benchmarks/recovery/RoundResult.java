package io.ukehi.benchmarks.recovery;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * What a {@link Round} has measured. Times and the floor are sums over its starts.
 *
 * @param isInTime false if the timeout has ended the round, so that its time is only a lower bound.
 * @param entries  after the newest snapshot, for each start. For a new member they are those of the leader.
 */
record RoundResult(
    double seconds,
    boolean isInTime,
    List<Long> entries,
    long floorLength,
    double floorS,
    Latency before,
    Latency meanwhile,
    long failedCount,
    Usage usage)
{
    @Override
    public String toString()
    {
        final String counts =
            entries.stream().map(count -> String.format(Locale.ROOT, "%,d", count)).collect(Collectors.joining(" + "));
        return String.format(Locale.ROOT,
            "%sup to date after %.2f s, with %s entries after the snapshot; floor %.2f s for %,.0f MiB%n" +
            "  p50 / p99 / max: %s meanwhile, %s before; %,d failed%n  %s; %s",
            isInTime ? "" : "NOT ", seconds, counts, floorS, floorLength / Usage.MIB, meanwhile, before, failedCount,
            usage.writtenText(), usage.peakText());
    }
}
