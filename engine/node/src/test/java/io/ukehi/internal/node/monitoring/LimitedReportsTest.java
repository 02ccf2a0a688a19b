package io.ukehi.internal.node.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.report.ErrorLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitedReportsTest
{
    private final List<Throwable> reported = new ArrayList<>();
    private final ErrorLog errors = new ErrorLog(reported::add);
    private int madeCount;
    private long nowNs = Long.MAX_VALUE;
    private final LimitedReports reports = new LimitedReports(errors, () -> nowNs);

    private int reportedOfFloodAfter(final long pauseNs)
    {
        nowNs += pauseNs;
        reported.clear();
        for (int i = 0; i < 100; i++)
        {
            reports.report(IllegalStateException.class, () ->
            {
                madeCount++;
                return new IllegalStateException();
            });
        }
        return reported.size();
    }

    @Test
    void shouldReportABurstAndThenOneInAnIntervalWhenErrorsFlood()
    {
        assertEquals(LimitedReports.BURST, reportedOfFloodAfter(0));
        assertEquals(0, reportedOfFloodAfter(LimitedReports.INTERVAL_NS - 1));
        assertEquals(1, reportedOfFloodAfter(1));
        assertEquals(LimitedReports.BURST, reportedOfFloodAfter(1000 * LimitedReports.INTERVAL_NS));
        assertEquals(400, errors.count());
        assertEquals(2 * LimitedReports.BURST + 1, madeCount, "a report that is left out costs no exception");
    }
}
