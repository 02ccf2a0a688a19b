package io.ukehi.internal.cli.common;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ArgumentsTest
{
    @Test
    void shouldNameTheArgumentAndTheRemedyWhenTheJvmHasReplacedBytes()
    {
        final String message = assertThrows(IllegalStateException.class,
            () -> Arguments.check("put", "gr\u00fcn", "schl\ufffdssel")).getMessage();
        assertTrue(message.startsWith("argument 3 is no text in ") && message.contains("LC_ALL"), message);
    }

    @Test
    void shouldTellKeysApartWhenTheyDifferOnlyOutsideOfAscii()
    {
        assertFalse(Arrays.equals(Arguments.bytes("schl\u00fcssel"), Arguments.bytes("schl\u00f6ssel")));
        assertFalse(Arrays.equals(Arguments.bytes("\u9375"), Arguments.bytes("\u9376")));
    }
}
