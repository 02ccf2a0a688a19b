package io.ukehi;

import java.io.File;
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
}
