package io.ukehi.internal.cli.load;

import java.math.BigDecimal;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;

/**
 * Draws reports of loads as SVG, a colour for each. The upper chart has latency by percentile. The lower one has the
 * highest latency over time, which shows a failover. Both have the same logarithmic scale of latency.
 */
final class LoadPicture
{
    private static final String[] PERCENTILES = {"0", "90", "99", "99.9", "99.99", "99.999"};
    private static final int POINTS_PER_NINE = 10;
    private static final int WIDTH = 900;
    private static final int LEFT = 70;
    private static final int CHART_WIDTH = 790;
    private static final int CHART_HEIGHT = 220;
    private static final int LINE_HEIGHT = 20;
    private static final int SECTION_HEIGHT = CHART_HEIGHT + 3 * LINE_HEIGHT;

    private final Svg svg;
    private final List<LoadReport> reports;
    /** Exponents of powers of ten, for latencies in nanoseconds. */
    private final int lowest;
    private final int highest;
    /** Of the chart that is being drawn. */
    private int top;

    private LoadPicture(final List<LoadReport> reports)
    {
        this.reports = reports;
        final LongSummaryStatistics range = reports.stream().map(LoadReport::histogram)
            .filter(histogram -> histogram.getTotalCount() > 0)
            .flatMapToLong(histogram -> LongStream.of(Math.max(1, histogram.getMinValue()), histogram.getMaxValue()))
            .summaryStatistics();
        lowest = 0 == range.getCount() ? 3 : (int)Math.log10(range.getMin());
        highest = Math.max(lowest + 1, (int)Math.ceil(Math.log10(Math.max(1, range.getMax()))));
        top = (reports.size() + 3) * LINE_HEIGHT;
        svg = new Svg(WIDTH, top + 2 * SECTION_HEIGHT - LINE_HEIGHT);
    }

    static String of(final List<LoadReport> reports)
    {
        return new LoadPicture(reports).draw();
    }

    private String draw()
    {
        for (int i = 0; i < reports.size(); i++)
        {
            final LoadReport report = reports.get(i);
            svg.legend(LEFT, (i + 1) * LINE_HEIGHT, i, report.title() +
                (0 == report.unanswered() ? "" : "; " + LoadTable.number(report.unanswered()) + " unanswered"));
        }
        drawPercentiles();
        top += SECTION_HEIGHT;
        drawTimeline();
        return svg.end();
    }

    private void drawPercentiles()
    {
        drawScale("Latency by percentile");
        final int nines = PERCENTILES.length - 1;
        for (int i = 0; i <= nines; i++)
        {
            drawTick((double)i / nines, PERCENTILES[i] + " %");
        }
        for (int i = 0; i < reports.size(); i++)
        {
            final LoadReport report = reports.get(i);
            final StringBuilder path = new StringBuilder();
            for (int point = 0; point <= nines * POINTS_PER_NINE; point++)
            {
                final double rest = Math.pow(10, -(double)point / POINTS_PER_NINE);
                // A thousand answers say nothing about the slowest of a million.
                if (rest * report.histogram().getTotalCount() >= 1)
                {
                    addPoint(path, 0 == point, (double)point / (nines * POINTS_PER_NINE),
                        report.histogram().getValueAtPercentile(100 * (1 - rest)));
                }
            }
            svg.path(path, i);
        }
    }

    private void drawTimeline()
    {
        drawScale("Highest latency, by the time at which requests were due; a gap where none was due or answered");
        final long durationMs =
            Math.max(1, reports.stream().mapToLong(report -> report.timeline().durationMs()).max().orElse(0));
        final long tickMs = tickMs(durationMs);
        for (long ms = 0; ms <= durationMs; ms += tickMs)
        {
            drawTick((double)ms / durationMs, BigDecimal.valueOf(ms, 3).stripTrailingZeros().toPlainString() + " s");
        }
        for (int i = 0; i < reports.size(); i++)
        {
            final LoadReport.Timeline timeline = reports.get(i).timeline();
            final List<Long> highestNs = timeline.highestNs();
            final StringBuilder path = new StringBuilder();
            for (int step = 0; step < highestNs.size(); step++)
            {
                if (highestNs.get(step) > 0)
                {
                    addPoint(path, 0 == step || highestNs.get(step - 1) <= 0,
                        (double)step * timeline.stepMs() / durationMs, highestNs.get(step));
                }
            }
            svg.path(path, i);
        }
    }

    /** 1, 2 or 5 times a power of ten, for at most ten ticks. */
    private static long tickMs(final long durationMs)
    {
        final long power = (long)Math.pow(10, Math.max(0, (int)Math.log10(durationMs) - 1));
        return LongStream.of(1, 2, 5, 10).map(factor -> factor * power)
            .filter(tick -> durationMs <= 10 * tick).findFirst().orElseThrow();
    }

    private void drawScale(final String title)
    {
        svg.text(LEFT, top - LINE_HEIGHT / 2, "start", title);
        for (int power = lowest; power <= highest; power++)
        {
            final int y = y(Math.pow(10, power));
            svg.gridLine(LEFT, y, CHART_WIDTH, 0);
            svg.text(LEFT - 8, y + 4, "end", Svg.timeOfPower(power));
        }
    }

    private void drawTick(final double share, final String label)
    {
        svg.gridLine(x(share), top, 0, CHART_HEIGHT);
        svg.text(x(share), top + CHART_HEIGHT + LINE_HEIGHT, "middle", label);
    }

    /** A line that begins has a length of 0 at first, so that a single point shows as a dot. */
    private void addPoint(final StringBuilder path, final boolean isFirst, final double share, final long latencyNs)
    {
        path.append(isFirst ? 'M' : 'L').append(x(share)).append(' ').append(y(latencyNs)).append(isFirst ? "h0" : "");
    }

    private static int x(final double share)
    {
        return LEFT + (int)Math.round(share * CHART_WIDTH);
    }

    private int y(final double latencyNs)
    {
        final double share = (highest - Math.log10(Math.max(1, latencyNs))) / (highest - lowest);
        return top + (int)Math.round(share * CHART_HEIGHT);
    }
}
