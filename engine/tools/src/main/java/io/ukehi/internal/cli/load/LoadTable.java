package io.ukehi.internal.cli.load;

import java.io.PrintStream;
import java.util.List;
import java.util.Locale;

/** Prints reports of loads for people, one below the other with the same columns. */
final class LoadTable
{
    private static final String ROW = "%12s %9s %9s %9s %9s %11s %11s %8s%n";

    private LoadTable()
    {
    }

    static void print(final List<LoadReport> reports, final PrintStream out)
    {
        out.printf(ROW, "answers/s", "p50 us", "p90 us", "p99 us", "p99.9 us", "max us", "unanswered", "stall %");
        for (final LoadReport report : reports)
        {
            out.println(report.title());
            out.printf(ROW, number(report.perSecond()), at(report, 50), at(report, 90), at(report, 99),
                at(report, 99.9), at(report, 100), number(report.unanswered()),
                MachineFigures.stillText(report.stillShare()));
            final int changes = report.timeline().leaderChanges();
            if (changes > 0)
            {
                out.printf("  the leader changed %s; the longest time without any answer was %s ms%n",
                    1 == changes ? "once" : changes + " times", number(report.timeline().longestPauseNs() / 1e6));
            }
        }
        if (reports.stream().anyMatch(report -> report.unanswered() > 0))
        {
            out.println("The percentiles leave out unanswered requests. They were lost, or the rate is too high for " +
                "the cluster or for one client.");
        }
        if (reports.stream().anyMatch(report -> report.stillShare() >= MachineFigures.SPOILING_SHARE))
        {
            out.println(MachineFigures.SPOILT_NOTE);
        }
    }

    private static String at(final LoadReport report, final double percentile)
    {
        return micros(report.histogram().getValueAtPercentile(percentile));
    }

    /** A dash for 0, which is what an empty histogram has. */
    static String micros(final long ns)
    {
        return 0 == ns ? "-" : number(ns / 1e3);
    }

    static String number(final double value)
    {
        return String.format(Locale.ROOT, "%,.0f", value);
    }
}
