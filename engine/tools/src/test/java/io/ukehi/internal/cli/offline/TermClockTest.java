package io.ukehi.internal.cli.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.Terms;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermClockTest
{
    private static final long TERM = 315_619_200;

    private final List<String> warnings = new ArrayList<>();
    private long nowMs = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
    private final TermClock clock = new TermClock(() -> nowMs, ms -> nowMs += ms, warnings::add);

    @Test
    void shouldWaitRatherThanOvertakeTheClock()
    {
        assertEquals(TERM, clock.termAfter(3, 3));
        assertEquals(TERM + 9, clock.termAfter(TERM + 1, 0));
        assertEquals(TERM + 9, Terms.at(nowMs));
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldWarnAndSkipAsEarlierReleasesDoIfTheClockIsBehind()
    {
        nowMs = 0;
        assertEquals(TERM + Terms.SKIPPED, clock.termAfter(TERM, 0));
        assertTrue(warnings.getFirst().contains("1970"));
    }

    @Test
    void shouldRefuseAClockThatWouldUseUpTheTerms()
    {
        nowMs = Instant.parse("2230-01-01T00:00:00Z").toEpochMilli();
        assertThrows(IllegalStateException.class, () -> clock.termAfter(3, 0));
    }
}
