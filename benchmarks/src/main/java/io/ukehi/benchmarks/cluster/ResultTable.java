package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import io.ukehi.internal.cli.load.LoadResult;
import io.ukehi.internal.cli.load.MachineFigures;
import io.ukehi.log.Durability;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Holds the results of all rounds, and prints their medians and their ratios to the reference system. */
final class ResultTable
{
    private final Map<Scenario, Map<String, List<LoadResult>>> results = new LinkedHashMap<>();
    private final Map<List<Object>, List<Double>> floorsUs = new HashMap<>();

    void add(final Scenario scenario, final String system, final LoadResult result)
    {
        results.computeIfAbsent(scenario, ignore -> new LinkedHashMap<>())
            .computeIfAbsent(system, ignore -> new ArrayList<>())
            .add(result);
    }

    void addFloorUs(final Scenario scenario, final String system, final double us)
    {
        floorsUs.computeIfAbsent(List.of(scenario, system), ignore -> new ArrayList<>()).add(us);
    }

    /** The median over the rounds; NaN if it was not measured. */
    double floorUs(final Scenario scenario, final String system)
    {
        return Turns.median(floorsUs.getOrDefault(List.of(scenario, system), List.of()), Double::doubleValue);
    }

    Map<Scenario, Map<String, List<LoadResult>>> results()
    {
        return results;
    }

    /** The median over the rounds; NaN where there is no result. */
    double median(final Scenario scenario, final String system, final ToDoubleFunction<LoadResult> figure)
    {
        return Turns.median(results.getOrDefault(scenario, Map.of()).getOrDefault(system, List.of()), figure);
    }

    void print(final PrintStream out)
    {
        results.forEach((scenario, systems) ->
        {
            out.printf("%n%s (medians of %d)%n", scenario.title(), systems.values().iterator().next().size());
            out.printf("  %-20s %10s %10s %10s %10s %11s %9s %8s %3s %7s  %5s %5s %5s %8s %10s %8s %6s %9s%n", "",
                "p50 us", "p99 us", "p99.9 us", "max us", "echoes/s", "lost", "B/cmd", "gc", "cpu ns", "p50", "p99",
                "rate", "floor us", "writes/cmd", "stall %", "jit %", "warm-up s");
            systems.keySet().forEach(system -> printRow(out, scenario, system));
        });
        out.printf("%nThe columns p50, p99 and rate are ratios to %s. The floor adds bare round trips and an fsync.%n" +
            "Stall is the time in which the machine stood still, and jit the share of one CPU that compilers took.%n",
            Systems.REFERENCE);
        if (results.entrySet().stream().anyMatch(entry -> entry.getValue().keySet().stream()
            .anyMatch(system -> stillShare(entry.getKey(), system) >= MachineFigures.SPOILING_SHARE)))
        {
            out.println(MachineFigures.SPOILT_NOTE);
        }
    }

    /** The kernel writes an unsynced log much later, so the counts of the measured time say nothing about it. */
    private String writesText(final Scenario scenario, final String system)
    {
        final double writes = median(scenario, system, LoadResult::writesPerCommand);
        return Double.isFinite(writes) && Durability.ASYNC != scenario.durability() ?
            String.format("%.3f", writes) : "-";
    }

    private double stillShare(final Scenario scenario, final String system)
    {
        return median(scenario, system, run -> run.machine().stillShare());
    }

    private void printRow(final PrintStream out, final Scenario scenario, final String system)
    {
        out.printf("  %-20s %10.1f %10.1f %10.1f %10.1f %11.0f %9.0f %8.1f %3.0f %7.0f  %5.2f %5.2f %5.2f", system,
            median(scenario, system, run -> run.micros(50)),
            median(scenario, system, run -> run.micros(99)),
            median(scenario, system, run -> run.micros(99.9)),
            median(scenario, system, run -> run.micros(100)),
            median(scenario, system, LoadResult::perSecond),
            median(scenario, system, LoadResult::unanswered),
            median(scenario, system, LoadResult::bytesPerCommand),
            median(scenario, system, LoadResult::collections),
            median(scenario, system, LoadResult::cpuNsPerCommand),
            ratio(scenario, system, Systems.REFERENCE, run -> run.micros(50)),
            ratio(scenario, system, Systems.REFERENCE, run -> run.micros(99)),
            ratio(scenario, system, Systems.REFERENCE, LoadResult::perSecond));
        out.printf(" %8.0f %10s %8s %6.1f %9.0f%n",
            floorUs(scenario, system),
            writesText(scenario, system),
            MachineFigures.stillText(stillShare(scenario, system)),
            median(scenario, system, run -> 100 * run.machine().compilerShare()),
            median(scenario, system, run -> run.machine().warmUpNs() / 1e9));
    }

    /** Of a system's median to another's. */
    double ratio(
        final Scenario scenario, final String system, final String other, final ToDoubleFunction<LoadResult> figure)
    {
        return median(scenario, system, figure) / median(scenario, other, figure);
    }
}
