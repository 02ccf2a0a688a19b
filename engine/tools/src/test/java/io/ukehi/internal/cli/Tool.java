package io.ukehi.internal.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.function.IntSupplier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Runs commands in this process. */
public final class Tool
{
    private Tool()
    {
    }

    /** How a command has ended. */
    public record Result(int code, byte[] bytes, String complaint)
    {
        public String printed()
        {
            return new String(bytes, UTF_8);
        }
    }

    /** As {@link #run}, with a text as standard input. */
    static String feed(final String input, final int expectedCode, final String... args)
    {
        final Result result =
            capture(new ByteArrayInputStream(input.getBytes(UTF_8)), true, () -> QuickStart.run(args));
        assertEquals(expectedCode, result.code(), result.printed());
        return result.printed();
    }

    /** What a command prints, on both outputs. */
    public static String run(final int expectedCode, final String... args)
    {
        return feed("", expectedCode, args);
    }

    /** Runs a command through picocli, with a text as standard input, and both outputs in one. */
    public static Result type(final String input, final String... args)
    {
        return capture(new ByteArrayInputStream(input.getBytes(UTF_8)), true, () -> RootCommand.run(args));
    }

    /** Runs a command through picocli, and keeps its outputs apart. */
    public static Result apart(final byte[] input, final String... args)
    {
        return capture(new ByteArrayInputStream(input), false, () -> RootCommand.run(args));
    }

    public static Result capture(final InputStream input, final boolean areOutputsJoined, final IntSupplier command)
    {
        final InputStream in = System.in;
        final PrintStream out = System.out;
        final PrintStream err = System.err;
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        final ByteArrayOutputStream errors = new ByteArrayOutputStream();
        System.setIn(input);
        System.setOut(new PrintStream(output, true, UTF_8));
        System.setErr(areOutputsJoined ? System.out : new PrintStream(errors, true, UTF_8));
        try
        {
            return new Result(command.getAsInt(), output.toByteArray(), errors.toString(UTF_8));
        }
        finally
        {
            System.setIn(in);
            System.setOut(out);
            System.setErr(err);
        }
    }
}
