package io.ukehi.benchmarks;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import io.ukehi.node.UkehiNode;
import org.agrona.DirectBuffer;
import org.apache.commons.io.ByteOrderMark;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * An application that is a module: it names the module {@code io.ukehi} alone, and sees the API alone. The test is here
 * because the descriptors are in the engine's and the codecs' jars, not among their classes: so it needs a build that
 * packs them, as {@code ./mvnw verify} does.
 */
class ModulePathTest
{
    private static final String MODULE = "module stock { requires io.ukehi; }";
    private static final String MAIN = """
        package io.ukehi.example;

        import io.ukehi.client.ClientContext;
        import io.ukehi.client.UkehiClient;
        import io.ukehi.node.UkehiNode;
        import java.time.Duration;

        public final class Main
        {
            public static void main(final String[] args) throws Exception
            {
                final String members = "1=localhost:" + args[0] + ":" + args[1];
                try (UkehiNode node = UkehiNode.launch(
                    EmbeddingExample.context(1, members).segmentLength(4 * 1024 * 1024)))
                {
                    while (!node.isLeader())
                    {
                        Thread.sleep(10);
                    }
                    System.out.println(EmbeddingExample.change(node, 100));
                    try (UkehiClient client = UkehiClient.connect(
                        new ClientContext().embeddedDriver(true).endpoints("1=localhost:" + args[1])))
                    {
                        System.out.println("members " + client.members(Duration.ofSeconds(30)).size());
                    }
                }
            }
        }
        """;

    @TempDir
    private Path directory;

    /** What an application has on its module path. */
    private static String modulePath() throws Exception
    {
        final List<String> places = new ArrayList<>();
        for (final Class<?> type : List.of(
            UkehiNode.class, NodeRole.class, DirectBuffer.class, Aeron.class, MediaDriver.class, ByteOrderMark.class))
        {
            places.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
        }
        return String.join(File.pathSeparator, places);
    }

    /** Compiles the module from the sources in the directory; returns what the compiler says, nothing if it is done. */
    private String compile() throws Exception
    {
        final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        final StringWriter messages = new StringWriter();
        try (Stream<Path> sources = Files.list(directory);
            StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8))
        {
            final List<Path> java = sources.filter(file -> file.toString().endsWith(".java")).toList();
            final boolean isDone = compiler.getTask(messages, files, null, List.of(
                "-proc:none", "--module-path", modulePath(), "-d", directory.resolve("stock").toString()), null,
                files.getJavaFileObjectsFromPaths(java)).call();
            return isDone ? "" : messages.toString();
        }
    }

    private void write(final String name, final String source) throws Exception
    {
        Files.writeString(directory.resolve(name + ".java"), source);
    }

    @BeforeAll
    static void requireJars() throws Exception
    {
        assumeTrue(modulePath().contains("ukehi-engine") && !modulePath().contains("classes"), "there are no jars");
    }

    @Test
    @Timeout(120)
    @Tag("long")
    void shouldRunANodeAndAClient() throws Exception
    {
        write("module-info", MODULE);
        write("Main", MAIN);
        write("EmbeddingExample", Files.readString(
            Path.of("../engine/system-tests/src/test/java/io/ukehi/example/EmbeddingExample.java")));
        assertEquals("", compile());

        final int[] ports = FreePorts.pick(2);
        final Path output = directory.resolve("output");
        final Process process = new ProcessBuilder(
            Jvm.JAVA, "--add-opens=java.base/jdk.internal.misc=org.agrona", "-Xmx256m",
            "--module-path", modulePath() + File.pathSeparator + directory.resolve("stock"),
            "--module", "stock/io.ukehi.example.Main", Integer.toString(ports[0]), Integer.toString(ports[1]))
            .directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT)
            .redirectOutput(output.toFile()).start();
        try
        {
            assertTrue(process.waitFor(100, TimeUnit.SECONDS), "it runs on, and has said " + Files.readString(output));
        }
        finally
        {
            process.destroyForcibly().waitFor();
        }
        assertEquals(List.of("reply 100 at 2", "members 1"), Files.readAllLines(output));
        assertEquals(0, process.exitValue());
    }

    @Test
    void shouldSeeTheApiAlone() throws Exception
    {
        write("module-info", MODULE);
        write("Main", "package app; class Main { io.ukehi.internal.assertion.Invariant invariant; }");
        final String messages = compile();
        assertTrue(messages.contains("package io.ukehi.internal.assertion is not visible"), messages);
    }
}
