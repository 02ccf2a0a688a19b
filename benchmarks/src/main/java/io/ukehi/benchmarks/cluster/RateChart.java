package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.cluster.Measurement.Flaw;
import io.ukehi.internal.cli.load.Svg;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Draws the latency by rate as SVG: a panel for each percentile, a line for each side, and logarithmic scales. */
final class RateChart
{
    private static final List<String> NAMES = List.of("p50", "p99", "p99.9");
    private static final List<ToDoubleFunction<Side.Turn>> FIGURES =
        List.of(Side.Turn::p50Us, Side.Turn::p99Us, Side.Turn::p999Us);
    private static final int WIDTH = 900;
    private static final int LEFT = 70;
    private static final int PANEL_WIDTH = 255;
    private static final int PANEL_HEIGHT = 260;
    private static final int GAP = 20;
    private static final int LINE_HEIGHT = 20;
    private static final int LEGEND_COLUMNS = 2;
    /** Powers of ten that stay free beside the lowest and the highest rate. */
    private static final double MARGIN = 0.12;

    private record Point(int perSecond, double[] latenciesNs, List<Flaw> flaws)
    {
    }

    private final Map<String, List<Point>> lines = new LinkedHashMap<>();
    private final List<Point> points;
    private final int top;
    /** Exponents of powers of ten, for the rates and for the latencies in nanoseconds. */
    private final double slowest;
    private final double fastest;
    private final int lowest;
    private final int highest;

    /** @param measurements at least one of which has a fixed rate. */
    RateChart(final List<Measurement> measurements)
    {
        // A reference has taken turns with each system, and its line shows those with the first.
        final Map<Side, Side> systemOfSide = new HashMap<>();
        for (final Measurement one : measurements)
        {
            final Side system = one.entrants().getFirst().side();
            for (int i = 0; i < one.entrants().size(); i++)
            {
                final int side = i;
                final Measurement.Entrant entrant = one.entrants().get(i);
                if (entrant.pace().perSecond() > 0 &&
                    system == systemOfSide.computeIfAbsent(entrant.side(), _ -> system))
                {
                    lines.computeIfAbsent(entrant.title(), _ -> new ArrayList<>()).add(new Point(
                        entrant.pace().perSecond(),
                        FIGURES.stream().mapToDouble(figure -> 1000 * one.turns().median(side, figure)).toArray(),
                        one.flaws(i)));
                }
            }
        }
        // A side that has answered nothing has no latency.
        lines.values().forEach(line -> line.removeIf(point -> 0 == point.latenciesNs()[0]));
        lines.values().forEach(line -> line.sort(Comparator.comparingInt(Point::perSecond)));
        points = lines.values().stream().flatMap(List::stream).toList();
        final double least = Math.log10(points.stream().mapToInt(Point::perSecond).min().orElse(1));
        final double most = Math.log10(points.stream().mapToInt(Point::perSecond).max().orElse(1));
        // Even the axis of a single rate needs a label, and labels are up to 0.4 powers of ten apart.
        final double margin = Math.max(MARGIN, 0.2 - (most - least) / 2);
        slowest = least - margin;
        fastest = most + margin;
        final DoubleSummaryStatistics range =
            points.stream().flatMapToDouble(point -> DoubleStream.of(point.latenciesNs())).summaryStatistics();
        lowest = points.isEmpty() ? 3 : (int)Math.log10(range.getMin());
        highest = points.isEmpty() ? 4 : (int)Math.log10(range.getMax()) + 1;
        top = (3 + Math.ceilDiv(lines.size(), LEGEND_COLUMNS)) * LINE_HEIGHT;
    }

    String draw(final String title)
    {
        final List<String> notes = Stream.of(Flaw.values())
            .filter(flaw -> points.stream().anyMatch(point -> point.flaws().contains(flaw))).map(flaw -> switch (flaw)
            {
                case MISSED -> "At a hollow point, the side did not keep up with the rate.";
                case COMPILERS -> "The JVM's compilers were still busy at some points.";
                case STALLS -> "The machine stood still at some points, which sets their p99.9, and may set their p99.";
            }).toList();
        final int notesTop = top + PANEL_HEIGHT + 3 * LINE_HEIGHT;
        final Svg svg = new Svg(WIDTH, notesTop + notes.size() * LINE_HEIGHT);
        svg.text(LEFT, LINE_HEIGHT, "start", title);
        int line = 0;
        for (final String name : lines.keySet())
        {
            svg.legend(LEFT + line % LEGEND_COLUMNS * (WIDTH - LEFT) / LEGEND_COLUMNS,
                (2 + line / LEGEND_COLUMNS) * LINE_HEIGHT + 4, line++, name);
        }
        for (int panel = 0; panel < NAMES.size(); panel++)
        {
            drawScales(svg, panel);
            drawLines(svg, panel);
        }
        svg.text(left(1) + PANEL_WIDTH / 2, notesTop - LINE_HEIGHT, "middle", "Rate, in operations a second");
        for (int i = 0; i < notes.size(); i++)
        {
            svg.text(LEFT, notesTop + i * LINE_HEIGHT + 6, "start", notes.get(i));
        }
        return svg.end();
    }

    private void drawScales(final Svg svg, final int panel)
    {
        svg.text(left(panel) + PANEL_WIDTH / 2, top - 8, "middle", NAMES.get(panel));
        for (int power = lowest; power <= highest; power++)
        {
            svg.gridLine(left(panel), y(Math.pow(10, power)), PANEL_WIDTH, 0);
            if (0 == panel)
            {
                svg.text(LEFT - 8, y(Math.pow(10, power)) + 4, "end", Svg.timeOfPower(power));
            }
        }
        for (int power = 0; power < fastest; power++)
        {
            for (final int factor : fastest - slowest < 2.3 ? List.of(1, 2, 5) : List.of(1))
            {
                final long rate = factor * (long)Math.pow(10, power);
                if (Math.log10(rate) >= slowest && Math.log10(rate) <= fastest)
                {
                    svg.gridLine(x(panel, rate), top, 0, PANEL_HEIGHT);
                    svg.text(x(panel, rate), top + PANEL_HEIGHT + LINE_HEIGHT, "middle",
                        power >= 6 ? rate / 1_000_000 + "M" : power >= 3 ? rate / 1000 + "k" : "" + rate);
                }
            }
        }
    }

    private void drawLines(final Svg svg, final int panel)
    {
        int number = 0;
        for (final List<Point> line : lines.values())
        {
            final StringBuilder path = new StringBuilder();
            line.forEach(point -> path.append(path.isEmpty() ? 'M' : 'L')
                .append(x(panel, point.perSecond())).append(' ').append(y(point.latenciesNs()[panel])));
            svg.path(path, number);
            for (final Point point : line)
            {
                svg.dot(x(panel, point.perSecond()), y(point.latenciesNs()[panel]), number,
                    point.flaws().contains(Flaw.MISSED));
            }
            number++;
        }
    }

    private static int left(final int panel)
    {
        return LEFT + panel * (PANEL_WIDTH + GAP);
    }

    private int x(final int panel, final double perSecond)
    {
        return left(panel) + (int)Math.round(PANEL_WIDTH * (Math.log10(perSecond) - slowest) / (fastest - slowest));
    }

    private int y(final double latencyNs)
    {
        return top + (int)Math.round(PANEL_HEIGHT * (highest - Math.log10(latencyNs)) / (highest - lowest));
    }
}
