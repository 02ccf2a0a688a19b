package io.ukehi.benchmarks.recovery;

import io.ukehi.benchmarks.Turns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The medians of each scenario, with a column for each launcher, and the ratios to the first launcher. */
final class RecoveryTable
{
    private record Row(String title, String format, ToDoubleFunction<List<RoundResult>> figure)
    {
    }

    private static final String FINE = "%,.2f";
    private static final String WHOLE = "%,.0f";
    private static final List<Row> ROWS = List.of(
        median("until up to date, s", FINE, RoundResult::seconds),
        median("floor, s", FINE, RoundResult::floorS),
        median("entries after the snapshot", WHOLE, round -> round.entries().stream().reduce(0L, Long::sum)),
        median("p50 before, ms", FINE, round -> round.before().p50Ms()),
        median("p50 meanwhile, ms", FINE, round -> round.meanwhile().p50Ms()),
        median("p99 before, ms", FINE, round -> round.before().p99Ms()),
        median("p99 meanwhile, ms", FINE, round -> round.meanwhile().p99Ms()),
        median("max before, ms", FINE, round -> round.before().maxMs()),
        median("max meanwhile, ms", FINE, round -> round.meanwhile().maxMs()),
        median("log written, MiB", WHOLE, round -> round.usage().logWritten() / Usage.MIB),
        median("snapshots written, MiB", WHOLE, round -> round.usage().snapshotsWritten() / Usage.MIB),
        median("most disk, MiB", WHOLE, round -> round.usage().disk() / Usage.MIB),
        median("most resident memory, MiB", WHOLE, round -> round.usage().resident() / Usage.MIB),
        median("most anonymous memory, MiB", WHOLE, round -> round.usage().anonymous() / Usage.MIB),
        sum("failed commands in all rounds", RoundResult::failedCount),
        sum("rounds ended by the timeout", round -> round.isInTime() ? 0 : 1));

    private final Map<RecoveryOptions.Scenario, Map<Integer, List<RoundResult>>> results = new LinkedHashMap<>();

    private static Row median(final String title, final String format, final ToDoubleFunction<RoundResult> figure)
    {
        return new Row(title, format, rounds -> Turns.median(rounds, figure));
    }

    private static Row sum(final String title, final ToDoubleFunction<RoundResult> figure)
    {
        return new Row(title, WHOLE, rounds -> rounds.stream().mapToDouble(figure).sum());
    }

    /** Launchers are numbered from 1. */
    void add(final RecoveryOptions.Scenario scenario, final int launcher, final RoundResult result)
    {
        results.computeIfAbsent(scenario, key -> new TreeMap<>())
            .computeIfAbsent(launcher, key -> new ArrayList<>()).add(result);
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder();
        results.forEach((scenario, launchers) ->
        {
            text.append('\n').append(line(scenario + ", medians of " + launchers.get(1).size(),
                launchers.keySet().stream().map(number -> "launcher " + number),
                launchers.keySet().stream().skip(1).map(number -> number + " / 1")));
            for (final Row row : ROWS)
            {
                final List<Double> figures = launchers.values().stream().map(row.figure::applyAsDouble).toList();
                if (figures.stream().anyMatch(Double::isFinite))
                {
                    text.append(line("  " + row.title, figures.stream().map(figure -> cell(row.format, figure)),
                        figures.stream().skip(1).map(figure -> cell(FINE, figure / figures.getFirst()))));
                }
            }
        });
        return text.toString();
    }

    private static String cell(final String format, final double figure)
    {
        return Double.isFinite(figure) ? String.format(Locale.ROOT, format, figure) : "-";
    }

    private static String line(final String title, final Stream<String> figures, final Stream<String> ratios)
    {
        return Stream.concat(figures, ratios).map(" %12s"::formatted)
            .collect(Collectors.joining("", "%-32s".formatted(title), "\n"));
    }
}
