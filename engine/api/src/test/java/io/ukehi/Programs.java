package io.ukehi;

import java.io.File;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds the other programs that tests need. */
public final class Programs
{
    private Programs()
    {
    }

    /** Returns the first program of this name on the path, and skips the test if there is none. */
    public static String assumeInstalled(final String name)
    {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(directory -> new File(directory, name)).filter(File::canExecute).map(File::getAbsolutePath)
            .findFirst().orElseGet(() -> Assumptions.abort(name + " is not on the path"));
    }

    /** Skips the test unless {@code strace} can trace a program that it starts. */
    public static void assumeStrace() throws IOException, InterruptedException
    {
        Assumptions.assumeTrue(0 == Child.exitCodeOf("strace", "-f", "-qq", "-o", "/dev/null", "true"),
            "strace is not installed, or may not trace");
    }
}
