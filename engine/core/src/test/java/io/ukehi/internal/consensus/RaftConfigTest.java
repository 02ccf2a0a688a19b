package io.ukehi.internal.consensus;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.assertion.Invariant;
import org.junit.jupiter.api.Test;

/** Settings are checked as a whole, once, and a wrong one is named. */
class RaftConfigTest
{
    @Test
    void shouldNameWhatIsWrong()
    {
        new RaftConfig(1, 1, 2, 3).conclude();
        refuses("member id", new RaftConfig(0, 1, 2, 3));
        refuses("commit index", new RaftConfig(1, 1, 2, 3).committedTo(-1));
        final RaftConfig config = new RaftConfig(1, 1, 2, 3);
        config.runId = 0;
        refuses("run id", config);
    }

    private static void refuses(final String part, final RaftConfig config)
    {
        final String message = assertThrows(Invariant.Violation.class, config::conclude).getMessage();
        assertTrue(message.contains(part), message);
    }
}
