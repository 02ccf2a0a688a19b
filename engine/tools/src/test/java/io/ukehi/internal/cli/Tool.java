package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Runs commands in this process. */
public final class Tool
{
    private Tool()
    {
    }

    /** As {@link #run}, with a text as standard input. */
    static String feed(final String input, final int expectedCode, final String... args)
    {
        final InputStream in = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try
        {
            return run(expectedCode, args);
        }
        finally
        {
            System.setIn(in);
        }
    }

    /** What a command prints, on both outputs. */
    public static String run(final int expectedCode, final String... args)
    {
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        final PrintStream out = System.out;
        final PrintStream err = System.err;
        final PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
        System.setOut(both);
        System.setErr(both);
        try
        {
            final int code = QuickStart.run(args);
            assertEquals(expectedCode, code, output.toString(StandardCharsets.UTF_8));
        }
        finally
        {
            System.setOut(out);
            System.setErr(err);
        }
        return output.toString(StandardCharsets.UTF_8);
    }
}
