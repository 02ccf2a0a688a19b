package io.ukehi.typed;

import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

final class Failures
{
    private Failures()
    {
    }

    /** The tester must fail a step with all of these words. */
    static void assertFails(final Executable step, final String... parts)
    {
        final String message = assertThrows(AssertionError.class, step).getMessage();
        assertTrue(Stream.of(parts).allMatch(message::contains), message);
    }
}
