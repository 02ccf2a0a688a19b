package io.ukehi.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ErrorPrinterTest
{
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream output = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    private long nowNs = Long.MAX_VALUE - 5;
    private final ErrorPrinter printer = new ErrorPrinter(() -> output, () -> nowNs);

    private List<String> lines()
    {
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void shouldPrintAnErrorInOneLineWithTimeAndLevel()
    {
        printer.onError(new IllegalStateException("member 2 cannot be reached: correct its address"));
        assertEquals(1, lines().size());
        assertTrue(lines().get(0).matches("[-0-9]{10}T[:0-9]{8}(\\.[0-9]{3})?Z ERROR member 2 cannot be reached: " +
            "correct its address"), lines().get(0));
    }

    @Test
    void shouldSayWhatAndWhereWhenAnErrorHasNoMessageForPeople()
    {
        printer.onError(new NullPointerException("x is null"));
        assertTrue(lines().get(0).contains("NullPointerException: x is null at " + ErrorPrinterTest.class.getName()),
            lines().get(0));
    }

    @Test
    void shouldCountWhatRepeats()
    {
        for (int i = 0; i < 1000; i++)
        {
            printer.onError(new IllegalStateException("no room for entry " + i));
            nowNs += TimeUnit.MILLISECONDS.toNanos(10);
        }
        assertEquals(1, lines().size());
        printer.onError(new IllegalStateException("no room for entry 1000"));
        assertEquals(2, lines().size());
        assertTrue(lines().get(1).endsWith("no room for entry 1000 (1000 times since it was printed last)"),
            lines().get(1));
        printer.onError(new IllegalStateException("something else"));
        assertEquals(3, lines().size());
    }

    @Test
    void shouldLetNoQuotedTextControlATerminalOrPassForAnotherEvent()
    {
        assertEquals("a\\u001b[2J\\u009b\n    2030 INFO b", EventLine.asOneEvent("a\u001b[2J\u009b\r2030 INFO b"));
    }
}
