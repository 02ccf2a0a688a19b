package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The turns of all sides under one load, and their text. The first side is the system, to which all ratios refer.
 *
 * @param rate null for the highest rate.
 */
record Measurement(Rate rate, List<Entrant> entrants, Turns<Side.Turn> turns)
{
    /** A side under its load. */
    record Entrant(Side side, Side.Pace pace)
    {
        String title()
        {
            return side.title() + (pace.isPaced() ? ", paced" : "");
        }
    }

    /** Why the figures of a side must be read with care. */
    enum Flaw
    {
        MISSED("rate missed", "The side did not keep up: it answered less than 99 % of the rate, left commands " +
            "unanswered, or kept changing its leader. Its latency would grow with longer turns."),
        COMPILERS("compilers", "The compilers took 5 % of a CPU or more, so the side was not warm: raise --warmup."),
        STALLS("stalls", "This machine stood still, which sets the p99.9, and from 1 % of the time on the p99 too. " +
            "A host, a CPU limit or too many busy threads can cause that.");

        private final String mark;
        private final String reason;

        Flaw(final String mark, final String reason)
        {
            this.mark = "[" + mark + "]";
            this.reason = reason;
        }

        String explanation()
        {
            return mark + " " + reason;
        }
    }

    private static final double REACHED_SHARE = 0.99;
    private static final double STILL_SHARE = 0.001;
    private static final double BUSY_COMPILER_SHARE = 0.05;

    List<Flaw> flaws(final int side)
    {
        final int perSecond = entrants.get(side).pace().perSecond();
        return Stream.of(Flaw.values()).filter(flaw -> switch (flaw)
        {
            case MISSED -> turns.median(side, turn -> turn.isWhole() ? turn.perSecond() : 0) <
                REACHED_SHARE * perSecond;
            case COMPILERS -> turns.median(side, Side.Turn::compilerShare) >= BUSY_COMPILER_SHARE;
            case STALLS -> turns.median(side, Side.Turn::stillShare) >= STILL_SHARE;
        }).toList();
    }

    /** All medians of each side. */
    List<String> table()
    {
        final List<String> lines = new ArrayList<>(List.of(title(), "  %-38s %10s %10s %9s %9s %9s %8s %6s %7s"
            .formatted("", null != rate && rate.isOpenLoop() ? "due/s" : "in flight", "replies/s", "p50 us", "p99 us",
            "p99.9 us", "cpu ns", "jit %", "stall %")));
        for (int i = 0; i < entrants.size(); i++)
        {
            final Side.Pace pace = entrants.get(i).pace();
            lines.add(String.format(Locale.ROOT, "  %-38s %,10d %,10.0f %,9.0f %,9.0f %,9.0f %,8.0f %6.1f %7.1f%s",
                entrants.get(i).title(), pace.inFlight() + pace.perSecond(), turns.median(i, Side.Turn::perSecond),
                turns.median(i, Side.Turn::p50Us), turns.median(i, Side.Turn::p99Us),
                turns.median(i, Side.Turn::p999Us), turns.median(i, Side.Turn::cpuNs),
                100 * turns.median(i, Side.Turn::compilerShare), 100 * turns.median(i, Side.Turn::stillShare),
                marks(i)));
        }
        return lines;
    }

    /**
     * The figures that count, and the ratios.
     *
     * @param base null, or the same rounds at another rate, with whose p50 the system's is compared.
     */
    List<String> summary(final Measurement base)
    {
        final List<String> lines = new ArrayList<>(List.of(title()));
        for (int i = 0; i < entrants.size(); i++)
        {
            final String figures = null == rate ?
                String.format(Locale.ROOT, "%,.0f/s", turns.median(i, Side.Turn::perSecond)) :
                String.format(Locale.ROOT, "%,.0f / %,.0f / %,.0f us", turns.median(i, Side.Turn::p50Us),
                turns.median(i, Side.Turn::p99Us), turns.median(i, Side.Turn::p999Us));
            lines.add("  %-38s %30s  %s%s".formatted(
                entrants.get(i).title(), figures, 0 == i ? growth(base) : ratios(i), marks(i)).stripTrailing());
        }
        return lines;
    }

    private String title()
    {
        return "%n%s, %s".formatted(entrants.getFirst().title(), null == rate ? "highest rate" : rate);
    }

    private String growth(final Measurement base)
    {
        return null == base ? "" : "p50 " +
            text(new Turns<>(List.of(turns.sides().getFirst(), base.turns.sides().getFirst()))
            .ratio(0, 1, Side.Turn::p50Us)) + " of its own at " + base.rate;
    }

    private String ratios(final int side)
    {
        return null == rate ? "rate " + ratio(side, Side.Turn::perSecond) : "p50 " + ratio(side, Side.Turn::p50Us) +
            "  p99 " + ratio(side, Side.Turn::p99Us) + "  p99.9 " + ratio(side, Side.Turn::p999Us);
    }

    private String ratio(final int side, final ToDoubleFunction<Side.Turn> figure)
    {
        return text(turns.ratio(0, side, figure));
    }

    private static String text(final Turns.Ratio ratio)
    {
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", ratio.median(), ratio.low(), ratio.high());
    }

    private String marks(final int side)
    {
        return flaws(side).stream().map(flaw -> " " + flaw.mark).collect(Collectors.joining());
    }
}
