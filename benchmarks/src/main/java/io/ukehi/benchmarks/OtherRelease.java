package io.ukehi.benchmarks;

import io.ukehi.node.UkehiNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the classes of a benchmark on the engine of another release, which the option {@code --beside} names. */
public final class OtherRelease
{
    private OtherRelease()
    {
    }

    /**
     * The class path of this process, after an engine and its libraries, which may differ from ours.
     *
     * @param engine the jar of a release; null for the engine in the benchmarks' jar.
     * @throws IllegalArgumentException if the path is no engine of a built tree.
     */
    public static List<Path> classPath(final Path engine) throws IOException
    {
        final List<Path> entries = new ArrayList<>();
        if (null != engine)
        {
            final Path libraries = engine.resolveSibling("lib");
            // With the jar of the sources or the tests, all classes would be ours.
            if (!Files.isRegularFile(engine) || !Files.isDirectory(libraries) || !has(engine, UkehiNode.class))
            {
                throw new IllegalArgumentException("--beside " + engine + " is no engine with a directory lib next " +
                    "to it: name engine/target/ukehi-engine-VERSION.jar of a built tree");
            }
            entries.add(engine);
            try (Stream<Path> jars = Files.list(libraries))
            {
                jars.sorted().forEach(entries::add);
            }
        }
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)).map(Path::of).forEach(entries::add);
        return entries;
    }

    /**
     * As {@link #classPath(Path)}, but one package of the engine stays ours, so that both releases get the same load.
     *
     * @param kept      a class of that package.
     * @param directory gets a copy of the package.
     */
    public static String classPath(final Path engine, final Class<?> kept, final Path directory) throws IOException
    {
        final String name = kept.getPackageName().replace('.', '/');
        final Path copy = Files.createDirectories(directory.resolve(name));
        for (final Path entry : classPath(null).reversed().stream().filter(Files::exists).toList())
        {
            try (FileSystem jar = Files.isDirectory(entry) ? null : FileSystems.newFileSystem(entry))
            {
                final Path own = null == jar ? entry.resolve(name) : jar.getPath(name);
                try (Stream<Path> files = Files.isDirectory(own) ? Files.list(own) : Stream.empty())
                {
                    for (final Path file : files.toList())
                    {
                        Files.copy(file, copy.resolve("" + file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
        }
        return Stream.concat(Stream.of(directory), classPath(engine).stream())
            .map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** Whether a jar has a class of this name. */
    public static boolean has(final Path jar, final Class<?> type)
    {
        try (JarFile file = new JarFile(jar.toFile()))
        {
            return null != file.getEntry(type.getName().replace('.', '/') + ".class");
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }
}
