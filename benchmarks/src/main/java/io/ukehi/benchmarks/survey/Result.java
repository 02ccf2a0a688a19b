package io.ukehi.benchmarks.survey;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * What a row has measured.
 *
 * @param gap  the median of the rounds' ratios of time to floor; NaN if the row has failed.
 * @param text the rest of its line in the table.
 */
record Result(String name, double gap, String text)
{
    private static final String FIGURES = "%10s %10s %7s  %-14s %s";
    private static final String LINE = "%-36s %s";

    static final String HEADER = LINE.formatted("row", FIGURES.formatted("time", "floor", "gap", "rounds", "floor of"));

    /** @param gaps of all rounds, from the lowest to the highest. */
    static Result of(final String name, final double ns, final double floorNs, final double[] gaps, final Floor floor)
    {
        final double gap = (gaps[(gaps.length - 1) / 2] + gaps[gaps.length / 2]) / 2;
        return new Result(name, gap, FIGURES.formatted(time(ns), time(floorNs), format("%.1f", gap),
            1 == gaps.length ? "one" : format("%.1f to %.1f", gaps[0], gaps[gaps.length - 1]), floor));
    }

    static Result failed(final String name, final String problem)
    {
        return new Result(name, Double.NaN, "FAILED: " + problem.replaceAll("\\s+", " "));
    }

    static Result parse(final String line)
    {
        final String[] fields = line.split("\t");
        return new Result(fields[0], Double.parseDouble(fields[1]), fields[2]);
    }

    /** The line that {@link #parse} reads. */
    String stored()
    {
        return name + "\t" + gap + "\t" + text + "\n";
    }

    boolean hasFailed()
    {
        return Double.isNaN(gap);
    }

    /** Failed rows come first, because NaN sorts above all numbers. */
    static String ranking(final List<Result> results)
    {
        final StringBuilder text = new StringBuilder("\nRanked by the gap:\n" + HEADER + "\n");
        results.stream().sorted(Comparator.comparingDouble(Result::gap).reversed())
            .forEach(result -> text.append(result).append('\n'));
        text.append("\nA floor does only these steps, for as many bytes as the row:\n");
        for (final Floor.Step step : Floor.Step.values())
        {
            text.append(format("  %-10s %s\n", step, step.meaning));
        }
        return text.toString();
    }

    private static String time(final double ns)
    {
        return ns < 1e4 ? format("%,.0f ns", ns) :
            ns < 1e7 ? format("%,.0f us", ns / 1e3) : format("%,.0f ms", ns / 1e6);
    }

    private static String format(final String format, final Object... values)
    {
        return String.format(Locale.ROOT, format, values);
    }

    @Override
    public String toString()
    {
        return LINE.formatted(name, text);
    }
}
