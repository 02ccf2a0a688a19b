package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.benchmarks.Turns;
import io.ukehi.benchmarks.cluster.Measurement.Entrant;
import java.io.StringReader;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class RateChartTest
{
    private static final int HIGHEST_RATE = 500_000;

    private final Side system = side("a<b");
    private final Side reference = side("reference");

    @Test
    void shouldDrawEqualFactorsAsEqualSteps() throws Exception
    {
        final List<Element> dots = dots(at(system, 100_000, 3000), at(system, 1000, 30), at(system, 10_000, 300));

        assertEquals(3 * 2 * 3, dots.size(), "percentiles, sides and rates");
        assertTrue(step(dots, 0, "cx") > 0 && step(dots, 0, "cy") < 0);
        assertEquals(step(dots, 0, "cx"), step(dots, 1, "cx"), 1);
        assertEquals(step(dots, 0, "cy"), step(dots, 1, "cy"), 1);
    }

    @Test
    void shouldDrawAReferenceOnceWhenThereAreSeveralSystems() throws Exception
    {
        assertEquals(3 * 3, dots(at(system, 1000, 30), at(side("second"), 1000, 30)).size());
    }

    @Test
    void shouldMarkAndExplainAPointWhenItsRateWasMissed() throws Exception
    {
        final Measurement missed = at(system, 2 * HIGHEST_RATE, 9000);

        assertEquals(List.of(false, true), dots(at(system, 1000, 30), missed).stream()
            .limit(2).map(dot -> "#fff".equals(dot.getAttribute("fill"))).toList());
        assertTrue(new RateChart(List.of(missed)).draw("").contains("did not keep up"));
        assertFalse(new RateChart(List.of(at(system, 1000, 30))).draw("").contains("did not keep up"));
    }

    @Test
    void shouldLeaveOutAPointWhenNothingWasAnswered() throws Exception
    {
        assertEquals(List.of(), dots(at(system, 1000, 0)));
    }

    private static double step(final List<Element> dots, final int from, final String name)
    {
        return Double.parseDouble(dots.get(from + 1).getAttribute(name)) -
            Double.parseDouble(dots.get(from).getAttribute(name));
    }

    private static List<Element> dots(final Measurement... measurements) throws Exception
    {
        final NodeList dots = DocumentBuilderFactory.newInstance().newDocumentBuilder()
            .parse(new InputSource(new StringReader(new RateChart(List.of(measurements)).draw("title"))))
            .getElementsByTagName("circle");
        return IntStream.range(0, dots.getLength()).mapToObj(i -> (Element)dots.item(i)).toList();
    }

    private Measurement at(final Side side, final int perSecond, final double us)
    {
        final Side.Pace pace = new Side.Pace(0, perSecond, false);
        final List<Side.Turn> turns =
            List.of(new Side.Turn(Math.min(HIGHEST_RATE, perSecond), us, 2 * us, 3 * us, 0, 0, 0, true, true));
        return new Measurement(Rate.parse("" + perSecond),
            List.of(new Entrant(side, pace), new Entrant(reference, pace)), new Turns<>(List.of(turns, turns)));
    }

    private static Side side(final String title)
    {
        return new Side(title, null, List.of(), false, 0, null);
    }
}
