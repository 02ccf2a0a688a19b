package io.ukehi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies directories for tests. */
public final class Directories
{
    private Directories()
    {
    }

    /** Copies all that is in a directory. The target is created if it is missing. */
    public static void copy(final Path from, final Path to) throws IOException
    {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.walk(from))
        {
            for (final Path file : files.skip(1).toList())
            {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
