package io.ukehi.sim.scenario.procedures;

import io.ukehi.sim.environment.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Counts how many runs have combined each pair of {@link Feature features}. Any thread. */
public final class FeaturePairs
{
    private static final Feature[] ALL = Feature.values();

    private final long[][] counts = new long[ALL.length][ALL.length];

    /**
     * Counts a finished run if it is one of {@link Procedures}. A procedure or a fault counts only if it has happened,
     * not if it was merely drawn.
     */
    public synchronized void add(final Simulation run)
    {
        if (run instanceof Procedures procedures)
        {
            final Set<Feature> used = procedures.used;
            used.forEach(one -> used.forEach(other -> counts[one.ordinal()][other.ordinal()]++));
        }
    }

    /** The pairs that no run has combined. Every pair can occur. */
    synchronized List<String> missing()
    {
        final List<String> missing = new ArrayList<>();
        for (int i = 0; i < ALL.length; i++)
        {
            for (int k = i + 1; k < ALL.length; k++)
            {
                if (0 == counts[i][k])
                {
                    missing.add(ALL[i] + " with " + ALL[k]);
                }
            }
        }
        return missing;
    }

    @Override
    public synchronized String toString()
    {
        final List<String> missing = missing();
        return !missing.isEmpty() ? "pairs of features that no run has combined: " + String.join(", ", missing) :
            "each pair of features was combined in " +
            Arrays.stream(counts).flatMapToLong(Arrays::stream).min().orElseThrow() + " runs or more";
    }
}
