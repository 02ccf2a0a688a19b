package io.ukehi.internal.cli.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class DemoLatenciesTest
{
    private static final long MS = 1_000_000;

    private final DemoLatencies latencies = new DemoLatencies(100_000, 10_000);

    private String printed()
    {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        latencies.print(new PrintStream(text, true, StandardCharsets.UTF_8), "8 in flight");
        return text.toString(StandardCharsets.UTF_8);
    }

    @Test
    void shouldKeepAWriteThatWasInFlightAtTheKillOutOfTheSteadyLoad()
    {
        latencies.onAcknowledged(MS, 10 * MS);
        latencies.onKill(500 * MS);
        latencies.onAcknowledged(210 * MS, 700 * MS);
        latencies.onAcknowledged(MS, 701 * MS);

        assertEquals(1, latencies.steady.getTotalCount());
        assertEquals(200 * MS, latencies.silenceNs());
        assertTrue(printed().contains("for 200 ms after the leader was killed"), this::printed);
        assertTrue(printed().contains("the floor of this machine is 120 us"), this::printed);
    }

    @Test
    void shouldNameNoLengthOfASilenceThatHasNotEnded()
    {
        latencies.onKill(500 * MS);

        assertNull(latencies.silenceNs());
        assertTrue(printed().contains("no write was acknowledged after the leader was killed"), this::printed);
    }
}
