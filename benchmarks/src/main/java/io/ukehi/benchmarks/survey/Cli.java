package io.ukehi.benchmarks.survey;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Runs commands through the launcher, and checks what they print. */
final class Cli
{
    private static final long TIMEOUT_MINUTES = 5;

    /** The standard input of each command. */
    final Path input;

    private final Rows rows;
    private final Path output;
    private final Path errors;

    Cli(final Rows rows) throws IOException
    {
        this.rows = rows;
        input = Files.createFile(rows.directory.resolve("input"));
        output = rows.directory.resolve("output");
        errors = rows.directory.resolve("errors");
    }

    /** Returns the nanoseconds from the start of the process to its end. Throws unless the exit code is 0. */
    long run(final String command, final Object... arguments) throws IOException, InterruptedException
    {
        final ProcessBuilder builder =
            rows.launcher.command(command, Stream.of(arguments).map(String::valueOf).toArray(String[]::new))
            .redirectInput(input.toFile()).redirectOutput(output.toFile()).redirectError(errors.toFile());
        // It takes time to truncate a long file.
        Files.deleteIfExists(output);
        final long startNs = System.nanoTime();
        final Process process = builder.start();
        try
        {
            Load.require(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES), "ukehi " + command + " does not end");
            final long tookNs = System.nanoTime() - startNs;
            Load.require(0 == process.exitValue(),
                "ukehi " + command + " has exited with " + process.exitValue() + ": " + Files.readString(errors));
            return tookNs;
        }
        finally
        {
            process.destroyForcibly();
        }
    }

    /** What the last command has printed. */
    String output() throws IOException
    {
        return Files.readString(output);
    }

    /** Throws unless the last command has printed so many lines, and each suits its number, which counts from 0. */
    void checkLines(final int count, final BiPredicate<Integer, String> isRight) throws IOException
    {
        try (Stream<String> lines = lines())
        {
            int number = 0;
            for (final Iterator<String> all = lines.iterator(); all.hasNext(); number++)
            {
                if (number == count || !isRight.test(number, all.next()))
                {
                    throw new IllegalStateException("line " + (number + 1) + " of the output is wrong");
                }
            }
            Load.require(number == count, "the output has " + number + " lines instead of " + count);
        }
    }

    Stream<String> lines() throws IOException
    {
        return Files.lines(output);
    }
}
