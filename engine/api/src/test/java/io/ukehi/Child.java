package io.ukehi;

import io.ukehi.internal.os.Jvm;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A process of a test, with both outputs in one file. It is killed at the end. */
public final class Child implements AutoCloseable
{
    private final Path file = Files.createTempFile("ukehi-child", null);
    private final Process process;

    public Child(final ProcessBuilder builder) throws IOException
    {
        process = builder.redirectErrorStream(true).redirectOutput(file.toFile()).start();
    }

    /** Runs a program that must end with an exit code within five minutes, and returns its output. */
    public static String run(final int exitCode, final ProcessBuilder builder) throws IOException, InterruptedException
    {
        try (Child child = new Child(builder))
        {
            assertEquals(exitCode, child.awaitExit(300), child.output());
            return child.output();
        }
    }

    /** Runs a command that must end within a minute. The shell gives an exit code even if the program is missing. */
    public static int exitCodeOf(final String... command) throws IOException, InterruptedException
    {
        try (Child child = new Child(Jvm.through(List.of("sh", "-c", "\"$@\"", "sh"), new ProcessBuilder(command))))
        {
            return child.awaitExit(60);
        }
    }

    public boolean endsWithin(final long seconds) throws InterruptedException
    {
        return process.waitFor(seconds, TimeUnit.SECONDS);
    }

    /** Returns the exit code. */
    public int awaitExit(final long seconds) throws IOException, InterruptedException
    {
        assertTrue(endsWithin(seconds), "the process goes on: " + output());
        return process.exitValue();
    }

    /** Waits until the process has printed a text, or has ended. */
    public void awaitOutput(final String text) throws IOException, InterruptedException
    {
        while (process.isAlive() && !output().contains(text))
        {
            Thread.sleep(20);
        }
    }

    public String output() throws IOException
    {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException
    {
        process.destroyForcibly().onExit().join();
        Files.delete(file);
    }
}
