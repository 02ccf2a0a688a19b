package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

class ProgressTest
{
    private static final long SECOND_NS = 1_000_000_000L;

    @Test
    void shouldGoOnBeyondItsTimeoutOnlyWhileTheStateChanges()
    {
        final CachedNanoClock clock = new CachedNanoClock();
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        final Progress progress =
            new Progress(3 * SECOND_NS, clock, new PrintStream(printed, true, StandardCharsets.UTF_8));
        for (int second = 1; second <= 9; second++)
        {
            clock.advance(SECOND_NS);
            progress.onState("at " + Math.min(second, 7));
            assertFalse(progress.hasStalled());
        }
        clock.advance(SECOND_NS);
        assertTrue(progress.hasStalled());
        progress.onAlive();
        assertFalse(progress.hasStalled());
        assertEquals(List.of("at 2", "at 4", "at 6"), printed.toString(StandardCharsets.UTF_8).lines().toList());
    }
}
