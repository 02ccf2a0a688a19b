package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher in a tree of its own, with a small program in the place of the tool. */
@Timeout(120)
class LauncherTest
{
    private static final Path LAUNCHER = Repository.ROOT.resolve("ukehi");
    private static final String TREE_FUNCTIONS = "src/build/source-tree.bash";

    private static final String JDK = System.getProperty("java.home");

    /** Waits for its input to end before it loads another class, as a member does that elects a leader one day. */
    private static final String PROGRAM = """
        package io.ukehi.cli;
        public class UkehiTool
        {
            public static void main(final String[] args) throws Exception
            {
                // Refused where the JVM knows ASCII alone.
                java.nio.file.Path.of("gr\\u00f6\\u00dfe");
                System.out.println("started " + String.join(" ", args));
                System.out.println("classes " + System.getProperty("java.class.path") + ";");
                System.in.read();
                new Late();
            }
        }
        class Late
        {
            Late()
            {
                System.out.println("went on");
            }
        }
        """;

    @TempDir
    private Path tree;

    private Path jar;
    private Path output;

    @BeforeEach
    void build() throws IOException
    {
        Files.copy(LAUNCHER, tree.resolve("ukehi"));
        assertTrue(tree.resolve("ukehi").toFile().setExecutable(true));
        Files.createDirectories(tree.resolve(TREE_FUNCTIONS).getParent());
        Files.copy(Repository.ROOT.resolve(TREE_FUNCTIONS), tree.resolve(TREE_FUNCTIONS));
        Files.createDirectories(tree.resolve("engine/target/lib"));
        output = tree.resolve("output");
        jar = tree.resolve("engine/target/ukehi-engine-1.jar");
        final Path source = tree.resolve("UkehiTool.java");
        final Path classes = Files.createDirectory(tree.resolve("classes"));
        Files.writeString(source, PROGRAM);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(
            null, null, null, "-proc:none", "-d", classes.toString(), source.toString()));
        writeJar(classes);
        for (final String other : new String[]{"-sources", "-tests", "-javadoc"})
        {
            final Path newer = Files.createFile(tree.resolve("engine/target/ukehi-engine-1" + other + ".jar"));
            assertTrue(newer.toFile().setLastModified(System.currentTimeMillis() + 60_000));
        }
    }

    private void writeJar(final Path classes) throws IOException
    {
        try (OutputStream file = Files.newOutputStream(jar);
            JarOutputStream entries = new JarOutputStream(file);
            Stream<Path> files = Files.walk(classes))
        {
            for (final Path path : files.filter(Files::isRegularFile).toList())
            {
                entries.putNextEntry(new JarEntry(classes.relativize(path).toString()));
                entries.write(Files.readAllBytes(path));
            }
        }
    }

    private Process launch(final Map<String, String> environment) throws IOException
    {
        return launch(environment, "a  b", "@c");
    }

    private Process launch(final Map<String, String> environment, final String... arguments) throws IOException
    {
        final List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, tree.resolve("ukehi").toString());
        final ProcessBuilder builder = new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.environment().putAll(environment);
        return builder.start();
    }

    private void awaitOutput(final String text) throws Exception
    {
        while (!Files.readString(output).contains(text))
        {
            Thread.sleep(20);
        }
    }

    private void assertEnds(final Process process) throws Exception
    {
        process.getOutputStream().close();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        assertEquals(0, process.exitValue(), Files.readString(output));
        assertTrue(Files.readString(output).contains("went on"), Files.readString(output));
    }

    private List<Path> copies() throws IOException
    {
        try (Stream<Path> copies = Files.list(tree.resolve(".ukehi")))
        {
            return copies.toList();
        }
    }

    /** The program fails if its JVM knows only ASCII. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldChooseUtf8WhenAVariableNamesALocaleThatIsMissing() throws Exception
    {
        assertEnds(launch(
            Map.of("UKEHI_NO_BUILD", "1", "JAVA_HOME", JDK, "LANG", "C.UTF-8", "LC_TIME", "xx_XX.UTF-8")));
    }

    @Test
    void shouldGoOnWhenTheJarIsWrittenAnew() throws Exception
    {
        final Process process = launch(Map.of("UKEHI_NO_BUILD", "1", "JAVA_HOME", JDK));
        awaitOutput("started a  b @c");
        final byte[] whole = Files.readAllBytes(jar);
        Files.write(jar, new byte[whole.length]);
        assertEnds(process);

        Files.write(jar, whole);
        Files.write(tree.resolve("engine/target/lib/new.jar"), new byte[0], StandardOpenOption.CREATE);
        final Path old = copies().get(0);
        final Process next = launch(Map.of("UKEHI_NO_BUILD", "1", "JAVA_HOME", JDK));
        awaitOutput("started");
        // Without flock the launcher cannot tell that nobody runs from the old copy any more.
        final boolean hasLocks = 0 == new ProcessBuilder("sh", "-c", "command -v flock").start().waitFor();
        assertEquals(!hasLocks, Files.exists(old));
        assertEquals(hasLocks ? 1 : 2, copies().size());
        assertEnds(next);
    }

    @Test
    @Tag("long")
    @EnabledForJreRange(minVersion = 25)
    @EnabledOnOs(OS.LINUX)
    void shouldKeepMachineCodeOutOfTheCacheThatAnImageTakesToOtherCpus() throws Exception
    {
        final Path classes = tree.resolve("classes");
        final Path source = Files.writeString(tree.resolve("AotTraining.java"),
            "package io.ukehi.internal.cli; public class AotTraining { public static void main(String[] args) {} }");
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(
            null, null, null, "-proc:none", "-d", classes.toString(), source.toString()));
        writeJar(classes);

        assertEnds(launch(Map.of("JAVA_HOME", JDK, "UKEHI_JAVA_OPTS", "-Xlog:aot")));

        // The JVM names each region of the cache that it maps.
        final String log = Files.readString(output);
        assertTrue(log.contains("(ReadOnly)") && !log.contains("(Code)"), log);
    }

    /** After a checkout, sources are newer than a jar that holds the same: a build leaves it as it is. */
    @Test
    @Tag("long")
    void shouldBuildOnceWhereSourcesHaveOtherTimesAlone() throws Exception
    {
        final Path builds = tree.resolve("builds");
        Files.writeString(tree.resolve("mvnw"), "#!/bin/sh\necho built >> " + builds + "\n");
        assertTrue(tree.resolve("mvnw").toFile().setExecutable(true));
        Files.writeString(tree.resolve("pom.xml"), "<project/>");
        for (int i = 0; i < 2; i++)
        {
            // The flag keeps the launcher from preparing faster starts.
            assertEnds(launch(Map.of("JAVA_HOME", JDK, "UKEHI_JAVA_OPTS", "-Xshare:auto")));
            assertEquals(1, Files.readAllLines(builds).size());
        }
    }

    /** A package has no sources: the jars are beside the launcher's directory, and its command is a link. */
    @Test
    void shouldRunFromAPackage() throws Exception
    {
        final Path installed = Files.createDirectories(tree.resolve("installed/bin")).getParent();
        Files.copy(tree.resolve("ukehi"), installed.resolve("bin/ukehi"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(jar, Files.createDirectory(installed.resolve("lib")).resolve(jar.getFileName()));
        Files.delete(tree.resolve("ukehi"));
        Files.createSymbolicLink(tree.resolve("ukehi"), installed.resolve("bin/ukehi"));
        final Map<String, String> environment =
            Map.of("JAVA_HOME", JDK, "UKEHI_JAVA_OPTS", "-Xshare:auto", "UKEHI_CLASSPATH", "own classes");
        assertEnds(launch(environment));
        assertTrue(Files.readString(output).contains("started a  b @c"), Files.readString(output));
        assertTrue(Files.readString(output).contains(".jar:own classes;"), Files.readString(output));
        try (Stream<Path> files = Files.list(installed))
        {
            assertEquals(2, files.count(), "nothing is built or copied");
        }

        final Process benchmark = launch(environment, "bench");
        assertTrue(benchmark.waitFor(60, TimeUnit.SECONDS));
        assertEquals(2, benchmark.exitValue());
        assertTrue(Files.readString(output).contains("needs the source tree"), Files.readString(output));
    }

    /** JMH's forks would inherit a heap that is meant for the benchmarks of clusters. */
    @Test
    @Tag("long")
    void shouldFindAJdkForJmhAndSetNoHeap() throws Exception
    {
        final Path java = Files.createDirectories(tree.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\nprintf '%s|' \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));
        Files.writeString(tree.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        final Map<String, String> environment =
            Map.of("UKEHI_NO_BUILD", "1", "PATH", java.getParent() + ":/usr/bin:/bin");

        assertEquals(0, launch(environment, "bench", "jmh", ".*", "-jvmArgs", "-Da -Db").waitFor());
        final String arguments = Files.readString(output);
        assertTrue(arguments.endsWith("benchmarks.jar|io.ukehi.benchmarks.JmhMain|.*|-jvmArgs|-Da -Db|"), arguments);
        assertFalse(arguments.contains("-Xmx"), arguments);
    }

    @ParameterizedTest
    @CsvSource({"node, true, false", "relay, false, false", "status, false, true"})
    @Tag("long")
    void shouldChooseTheCompilersFlagsByTheCommand(final String command, final boolean isMember, final boolean isBrief)
        throws Exception
    {
        assertEnds(launch(
            Map.of("UKEHI_NO_BUILD", "1", "JAVA_HOME", JDK, "UKEHI_JAVA_OPTS", "-XX:+PrintCommandLineFlags"), command));
        final String said = Files.readString(output);
        assertEquals(isMember, said.contains("dontinline,io.ukehi.*::doWork"), said);
        assertEquals(isBrief, said.contains("TieredStopAtLevel=1"), said);
    }

    /** They come last, so that a jar with another Aeron in it does not replace the launcher's. */
    @ParameterizedTest
    @CsvSource({
        "UKEHI_CLASSPATH, OWN/*",
        "UKEHI_CLASSPATH, OWN/a.jar:OWN/b.jar",
        "UKEHI_JAVA_OPTS, -Xmx64m -cp OWN/* -Dother=1",
        "UKEHI_JAVA_OPTS, --class-path=OWN/a.jar:OWN/b.jar",
        "JDK_JAVA_OPTIONS, -classpath OWN/a.jar:OWN/b.jar"})
    @Tag("long")
    void shouldAddTheUsersClassesAfterItsOwn(final String variable, final String value) throws Exception
    {
        final Path own = Files.createDirectory(tree.resolve("own"));
        Files.copy(jar, own.resolve("a.jar"));
        Files.copy(jar, own.resolve("b.jar"));

        assertEnds(launch(
            Map.of("UKEHI_NO_BUILD", "1", "JAVA_HOME", JDK, variable, value.replace("OWN", own.toString()))));

        final String said = Files.readString(output);
        assertTrue(said.matches("(?s).*ukehi-engine-1.jar.*(:[^:]*/own/[ab].jar){2};.*"), said);
    }

    /** A user's service or authenticator may bring its own Bouncy Castle, whose jars do not mix with other versions. */
    @ParameterizedTest
    @CsvSource({"certificates, true", "chaos, true", "bridge, false", "node, false"})
    @Tag("long")
    void shouldAddBouncyCastleOnlyToWriteCertificates(final String command, final boolean isAdded) throws Exception
    {
        Files.copy(jar, tree.resolve("engine/target/lib/bcprov-jdk18on-1.jar"));
        Files.copy(jar, tree.resolve("engine/target/lib/agrona-1.jar"));

        assertEnds(launch(Map.of("UKEHI_NO_BUILD", "1", "JAVA_HOME", JDK, "UKEHI_CLASSPATH", "own.jar"), command));

        final String said = Files.readString(output);
        assertTrue(said.matches("(?s).*/agrona-1.jar.*:own.jar;.*"), said);
        assertEquals(isAdded, said.contains("/bcprov-jdk18on-1.jar"), said);
    }

    /** As cron and systemd start it. Whether this machine has a JDK where the launcher looks is not known. */
    @Tag("long")
    @Test
    void shouldLookForAJdkWithoutAHome() throws Exception
    {
        final Process process = launch(Map.of("UKEHI_NO_BUILD", "1"));
        process.getOutputStream().close();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        final String said = Files.readString(output);
        assertFalse(said.contains("unbound variable"), said);
        assertTrue(said.contains("went on") || said.contains("no JDK of at least 25 was found"), said);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "UKEHI_JAVA_OPTS, -XX:+UseZGC, +UseZGC",
        "UKEHI_JAVA_OPTS, -Xms1g, MaxHeapSize=1073741824",
        "UKEHI_JAVA_OPTS, -Xms128m, MaxHeapSize=536870912",
        "UKEHI_JAVA_OPTS, -Xmx32M, MaxHeapSize=33554432",
        "UKEHI_JAVA_OPTS, -XX:MaxRAM=2g -XX:MaxRAMPercentage=50, MaxHeapSize=1073741824",
        "UKEHI_JAVA_OPTS, -XX:+UnlockDiagnosticVMOptions -XX:+DisableExplicitGC, +UseParallelGC",
        "UKEHI_JAVA_OPTS, @FILE, +UseSerialGC",
        "JAVA_TOOL_OPTIONS, -XX:+UseG1GC -Xmx1g, MaxHeapSize=1073741824",
        "JDK_JAVA_OPTIONS, -XX:-ExitOnOutOfMemoryError, -ExitOnOutOfMemoryError"})
    void shouldPreferTheUsersOptions(final String variable, final String options, final String flag) throws Exception
    {
        final Path file = Files.writeString(tree.resolve("options"), "# -Xms1t\n-XX:+UseSerialGC");
        assertEnds(launch(Map.of("UKEHI_NO_BUILD", "1", "JAVA_HOME", JDK,
            variable, options.replace("FILE", file.toString()) + " -XX:+PrintCommandLineFlags")));
        assertTrue(Files.readAllLines(output).stream()
            .anyMatch(line -> line.startsWith("-XX:") && line.contains("-XX:" + flag)), Files.readString(output));
    }
}
