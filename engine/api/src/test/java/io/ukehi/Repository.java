package io.ukehi;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the files of the checkout for tests, whichever module's directory they run in. */
public final class Repository
{
    /** The directory with {@code mvnw}. */
    public static final Path ROOT = findRoot();

    private Repository()
    {
    }

    private static Path findRoot()
    {
        final Path start = Path.of(System.getProperty("basedir", "")).toAbsolutePath();
        for (Path directory = start; null != directory; directory = directory.getParent())
        {
            if (Files.exists(directory.resolve("mvnw")))
            {
                return directory;
            }
        }
        throw new IllegalStateException(start + " is not within a checkout of Ukehi");
    }

    /**
     * The Java files of the engine and of all its modules. The kind is {@code main} for the product, or {@code test}
     * for the tests and the whole simulator.
     */
    public static List<Path> sources(final String kind)
    {
        final Path engine = ROOT.resolve("engine");
        try (Stream<Path> modules = Files.list(engine))
        {
            return Stream.concat(Stream.of(engine), modules).flatMap(module -> directoriesOf(module, kind))
                .filter(Files::isDirectory).flatMap(Repository::javaFilesIn).sorted().toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static Stream<Path> directoriesOf(final Path module, final String kind)
    {
        if (module.endsWith("simulator"))
        {
            return "test".equals(kind) ? Stream.of(module.resolve("src")) : Stream.empty();
        }
        return Stream.of(module.resolve("src/" + kind + "/java"));
    }

    private static Stream<Path> javaFilesIn(final Path directory)
    {
        try
        {
            return Files.walk(directory).filter(file -> file.toString().endsWith(".java"));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
