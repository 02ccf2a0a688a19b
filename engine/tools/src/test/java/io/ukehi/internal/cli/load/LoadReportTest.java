package io.ukehi.internal.cli.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.http.Json;
import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.HdrHistogram.Histogram;
import org.json.JSONObject;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class LoadReportTest
{
    private static final LoadReport.Work PUTS = new LoadReport.Work("ukehi", "a", "puts", 64);

    /** Of ten seconds, in steps of one. The second step has the only answers. */
    private static LoadReport report(
        final LoadReport.Work work, final long beganMs, final int count, final long latencyNs)
    {
        final Histogram histogram = new Histogram(LoadGenerator.LONGEST_NS, 3);
        histogram.recordValueWithCount(latencyNs, count);
        return new LoadReport(work, List.of("run " + beganMs), 0, count / 10, count / 10.0, 1, 0.02, histogram,
            new LoadReport.Timeline(beganMs, 10_000, 1_000, List.of(0L, latencyNs), latencyNs, 1,
                beganMs, beganMs + 10_000));
    }

    @Test
    void shouldReadWhatItHasWritten() throws Exception
    {
        final LoadReport report = report(PUTS, 1_700_000_000_000L, 980, 123_456);
        assertEquals(report, LoadReport.of(new JSONObject(Json.of(report.toJson()))));
    }

    @Test
    void shouldTakePercentilesOfAllAnswersWhenItAddsClients()
    {
        final List<LoadReport> sums =
            LoadReport.merge(List.of(report(PUTS, 1_000, 980, 1_000), report(PUTS, 0, 20, 2_000)));

        assertEquals(1, sums.size());
        final LoadReport sum = sums.getFirst();
        assertEquals("ukehi: puts of 64 bytes, 100 a second, 2 clients", sum.title());
        assertEquals(100, sum.perSecond());
        assertEquals(2, sum.unanswered());
        assertEquals(1_000, sum.histogram().getValueAtPercentile(97));
        assertEquals(2_000, sum.histogram().getValueAtPercentile(99));
        assertEquals(List.of(0L, 2_000L, 1_000L, 0L), sum.timeline().highestNs().subList(0, 4));
        assertEquals(1, sum.timeline().leaderChanges(), "both saw the same one");
    }

    @Test
    void shouldNotAddOtherWorkOrAnotherTime()
    {
        final List<LoadReport> reports = List.of(
            report(PUTS, 0, 10, 1_000),
            report(PUTS, 1_001, 10, 1_000),
            report(new LoadReport.Work("ukehi", "b", "puts", 64), 0, 10, 1_000),
            report(new LoadReport.Work("ukehi", "a", "puts", 65), 0, 10, 1_000));
        assertEquals(reports, LoadReport.merge(reports));
    }

    @Test
    void shouldNotAddClientsWhoseClocksDiffer()
    {
        final LoadReport first = report(PUTS, 0, 10, 1_000);
        final LoadReport later = new LoadReport(PUTS, List.of("later"), 0, 1, 1, 0, 0, first.histogram(),
            new LoadReport.Timeline(0, 10_000, 1_000, List.of(), 0, 0, 9_000, 19_000));
        assertEquals(2, LoadReport.merge(List.of(first, later)).size());
    }

    @Test
    void shouldDrawWellFormedPicturesOfOddReports() throws Exception
    {
        final LoadReport odd = report(new LoadReport.Work("<a> & %s", "a", "puts", 64), 0, 1_000, 50_000);
        final LoadReport empty = report(PUTS, 0, 0, 0);
        for (final List<LoadReport> reports : List.of(List.of(empty, odd), List.of(empty)))
        {
            final Document picture = DocumentBuilderFactory.newInstance().newDocumentBuilder()
                .parse(new InputSource(new StringReader(LoadPicture.of(reports))));
            final String text = picture.getDocumentElement().getTextContent();
            assertTrue(text.contains(reports.getLast().title()) && text.contains("10 us"), text);
        }
    }
}
