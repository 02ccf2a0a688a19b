package io.ukehi.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The way in which these benchmarks compare. A machine's speed can drift twofold within a minute, so whole runs would
 * hide a gain of a third. The sides therefore take short turns, and a ratio is the median over the rounds.
 *
 * @param sides for each side, what it has measured in each round.
 * @param <R>   what one turn measures.
 */
public record Turns<R>(List<List<R>> sides)
{
    /**
     * Measures one turn.
     *
     * @param <R> what it measures.
     * @param <E> what it may throw.
     */
    @FunctionalInterface
    public interface Measure<R, E extends Exception>
    {
        /** Both arguments count from 0. */
        R of(int side, int round) throws E;
    }

    /** The median of the ratios of all rounds, and the ends of its 95 % confidence interval. */
    public record Ratio(double median, double low, double high)
    {
        @Override
        public String toString()
        {
            return String.format(Locale.ROOT, "%.3f (95 %% interval: %.3f to %.3f)", median, low, high);
        }
    }

    /** Gives each side one turn in each round. The sides go first one after the other. */
    public static <R, E extends Exception> Turns<R> take(
        final int sideCount, final int rounds, final Measure<R, E> measure) throws E
    {
        final Turns<R> turns = none(sideCount);
        for (int round = 0; round < rounds; round++)
        {
            turns.takeRound(measure);
        }
        return turns;
    }

    /** Sides that have had no turn yet. */
    public static <R> Turns<R> none(final int sideCount)
    {
        return new Turns<>(Stream.<List<R>>generate(ArrayList::new).limit(sideCount).toList());
    }

    /** Adds one round as {@link #take} does. */
    public <E extends Exception> void takeRound(final Measure<R, E> measure) throws E
    {
        final int round = sides.getFirst().size();
        for (int i = 0; i < sides.size(); i++)
        {
            final int side = (round + i) % sides.size();
            sides.get(side).add(measure.of(side, round));
        }
    }

    /** The median of a figure of one side. */
    public double median(final int side, final ToDoubleFunction<R> figure)
    {
        return median(sides.get(side), figure);
    }

    /** The figure of one side, divided by that of another side in the same round. */
    public Ratio ratio(final int side, final int otherSide, final ToDoubleFunction<R> figure)
    {
        final int rounds = sides.get(side).size();
        final double[] ratios = IntStream.range(0, rounds).mapToDouble(round ->
            figure.applyAsDouble(sides.get(side).get(round)) / figure.applyAsDouble(sides.get(otherSide).get(round)))
            .sorted().toArray();
        // Each round lies below the true median with a chance of one half, so the interval needs no model of the noise.
        final int outside = (int)Math.max(0, Math.round((rounds - 1.96 * Math.sqrt(rounds)) / 2) - 1);
        return new Ratio(median(ratios, rounds), ratios[outside], ratios[rounds - 1 - outside]);
    }

    /** The median of a figure of some results; NaN if there are none. */
    public static <T> double median(final List<T> results, final ToDoubleFunction<T> figure)
    {
        return median(results.stream().mapToDouble(figure).toArray(), results.size());
    }

    /** Sorts the first values of an array, and returns their median; NaN if there are none. */
    public static double median(final double[] values, final int count)
    {
        Arrays.sort(values, 0, count);
        return 0 == count ? Double.NaN : (values[(count - 1) / 2] + values[count / 2]) / 2;
    }
}
