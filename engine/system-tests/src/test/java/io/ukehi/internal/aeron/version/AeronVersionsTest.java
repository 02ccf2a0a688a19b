package io.ukehi.internal.aeron.version;

import io.aeron.Aeron;
import io.ukehi.Child;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.bridge.ClusterImport;
import io.ukehi.cli.UkehiTool;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.os.Jvm;
import io.ukehi.node.NodeContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import javax.tools.ToolProvider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Directories with a few classes take the place of other versions' jars. */
@Timeout(60)
class AeronVersionsTest
{
    @TempDir
    private Path jar;

    static final class Program
    {
        public static void main(final String[] args)
        {
            // Each client, tap and node begins with its context.
            for (final Callable<?> start : List.<Callable<?>>of(NodeContext::new, ClientContext::new,
                () -> ClusterGateway.launch(null, null), () -> ClusterImport.toBackup(null, null, null, 1, false)))
            {
                try
                {
                    start.call();
                }
                catch (final Exception ex)
                {
                    System.out.println(ex.getMessage());
                }
            }
            UkehiTool.main(new String[]{"--version"});
        }
    }

    private static void define(final Path directory, final String name, final String body) throws IOException
    {
        final int dot = name.lastIndexOf('.');
        final Path source = Files.writeString(directory.resolve(name.substring(dot + 1) + ".java"),
            "package " + name.substring(0, dot) + "; public class " + name.substring(dot + 1) + " {" + body + "}");
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null,
            "-proc:none", "-cp", directory.toString(), "-d", directory.toString(), source.toString()));
    }

    private static void defineJar(final Path directory, final String name, final String version) throws IOException
    {
        define(directory, name, "");
        define(directory, name + "Version", "public static final String VERSION = \"" + version + "\";");
    }

    private static String problem(final boolean withCluster, final Path... jars) throws IOException
    {
        final URL[] urls = new URL[jars.length];
        for (int i = 0; i < jars.length; i++)
        {
            urls[i] = jars[i].toUri().toURL();
        }
        try (URLClassLoader loader = new URLClassLoader(urls, null))
        {
            return AeronVersions.problem(loader, withCluster);
        }
    }

    private static void assertRefuses(final String found, final String problem)
    {
        assertTrue(null != problem && problem.contains("1.51.x or 1.52.x") && problem.contains(found) &&
            problem.contains("dependency:tree"), problem);
    }

    @ParameterizedTest
    @CsvSource({"1.51.0, 1.51.1, true", "1.52.2, 1.52.2, true", "1.50.4, 1.50.4, false", "1.53.0, 1.53.1, true",
        "1.100.0, 1.100.0, true", "2.0.0, 2.0.0, true", "1.6.0, 1.6.0, false", "1.51.0, 1.52.2, false"})
    @Tag("long")
    void shouldRefuseOnlyOldOrMixedVersions(final String client, final String driver, final boolean isTaken)
        throws IOException
    {
        defineJar(jar, "io.aeron.Aeron", client);
        defineJar(jar, "io.aeron.driver.MediaDriver", driver);

        if (isTaken)
        {
            assertNull(problem(false, jar));
        }
        else
        {
            assertRefuses("Aeron " + driver + " in " + jar, problem(false, jar));
        }
    }

    @Test
    void shouldMindTheVersionOfAeronClusterOnlyForTheBridge() throws IOException
    {
        defineJar(jar, "io.aeron.Aeron", "1.51.0");
        defineJar(jar, "io.aeron.cluster.ConsensusModule", "1.44.1");

        assertNull(problem(false, jar));
        assertRefuses("Aeron 1.44.1", problem(true, jar));
    }

    @Test
    void shouldRefuseAJarWithoutAVersionBeforeASupportedOne(@TempDir final Path supported) throws IOException
    {
        define(jar, "io.aeron.Aeron", "");
        defineJar(supported, "io.aeron.Aeron", "1.51.0");

        assertRefuses("Aeron of an unknown version in " + jar, problem(false, jar, supported));
    }

    @Test
    void shouldRefuseAnOldAgrona() throws IOException
    {
        define(jar, "org.agrona.SystemUtil", "");

        assertRefuses("Agrona of an unknown version in " + jar, problem(false, jar));
    }

    @Tag("long")
    @Test
    void shouldRefuseAtEachStart() throws Exception
    {
        defineJar(jar, "io.aeron.Aeron", "1.50.4");
        try (InputStream real = Aeron.class.getResourceAsStream("Aeron.class"))
        {
            Files.write(jar.resolve("io/aeron/Aeron.class"), real.readAllBytes());
        }
        assertEachStartRefuses("Aeron 1.50.4");
    }

    /** The contexts declare their settings before they can check anything. */
    @Tag("long")
    @Test
    void shouldRefuseAnOldAgronaAtEachStart() throws Exception
    {
        define(jar, "org.agrona.SystemUtil", "");
        assertEachStartRefuses(" in " + jar);
    }

    private void assertEachStartRefuses(final String found) throws Exception
    {
        final String classPath = jar + File.pathSeparator + System.getProperty("java.class.path");
        final String output = Child.run(1, Jvm.brief().classPath(classPath).program(Program.class));
        assertEquals(5, output.lines().count(), output);
        output.lines().forEach(line -> assertRefuses(found, line));
    }
}
