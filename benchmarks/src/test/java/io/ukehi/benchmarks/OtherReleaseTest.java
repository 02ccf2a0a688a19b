package io.ukehi.benchmarks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.cli.load.LoadGenerator;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OtherReleaseTest
{
    private static final String NODE = "io/ukehi/node/UkehiNode.class";
    private static final String LOAD = "io/ukehi/internal/cli/load/LoadGenerator.class";

    @TempDir
    private Path directory;

    @Test
    void shouldKeepOurLoadWhenTheOtherEngineHasItsOwn() throws IOException
    {
        final Path engine = Files.createDirectory(directory.resolve("lib")).resolveSibling("engine.jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(engine)))
        {
            jar.putNextEntry(new JarEntry(NODE));
            jar.putNextEntry(new JarEntry(LOAD));
        }

        final List<URL> entries = new ArrayList<>();
        for (final String entry :
            OtherRelease.classPath(engine, LoadGenerator.class, directory.resolve("load")).split(File.pathSeparator))
        {
            entries.add(Path.of(entry).toUri().toURL());
        }

        try (URLClassLoader loader = new URLClassLoader(entries.toArray(URL[]::new), null))
        {
            assertEquals(0, read(loader, NODE).length);
            assertArrayEquals(read(LoadGenerator.class.getClassLoader(), LOAD), read(loader, LOAD));
        }
    }

    private static byte[] read(final ClassLoader loader, final String name) throws IOException
    {
        try (InputStream in = loader.getResourceAsStream(name))
        {
            return in.readAllBytes();
        }
    }
}
