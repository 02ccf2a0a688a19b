package io.ukehi.benchmarks.recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryTableTest
{
    @Test
    void shouldPrintMediansAndRatiosAndHideNoFailureWhenOneRoundIsBad()
    {
        final RecoveryTable table = new RecoveryTable();
        for (final RoundResult round : List.of(round(300, false, 7), round(6, true, 0), round(8, true, 0)))
        {
            table.add(RecoveryOptions.Scenario.RESTART, 1, round);
            table.add(RecoveryOptions.Scenario.RESTART, 2, round(2, true, 0));
        }

        final String text = table.toString().replaceAll(" +", " ");

        assertTrue(text.contains("until up to date, s 8.00 2.00 0.25\n"), text);
        assertTrue(text.contains("failed commands in all rounds 7 0 "), text);
        assertTrue(text.contains("rounds ended by the timeout 1 0 "), text);
        assertFalse(text.contains("p50"), text);
    }

    private static RoundResult round(final double seconds, final boolean isInTime, final long failedCount)
    {
        return new RoundResult(
            seconds, isInTime, List.of(1L), 1, 1, Latency.NONE, Latency.NONE, failedCount, Usage.NONE);
    }
}
