package io.ukehi.example;

import io.ukehi.Repository;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What the README shows works as it stands there. */
@Tag("long")
@Tag("smoke")
class ReadmeTest
{
    private static final Path README = Repository.ROOT.resolve("README.md");

    @Test
    @Timeout(120)
    void shouldShowAShortProgramThatRuns(@TempDir final Path directory) throws Exception
    {
        final String program = between("```java\n", "```");
        assertTrue(program.lines().count() <= 25, program);
        // Other tests may use the default ports.
        final int[] ports = FreePorts.pick(2);
        Files.writeString(directory.resolve("Hello.java"),
            program.replace("alone()", "alone().members(\"1=localhost:" + ports[0] + ":" + ports[1] + "\")"));
        final String shown = between("\njava ", "\n");
        assertEquals(between("Hello.java\n```\n\n```text\n", "```"), run(shown, directory));
        assertEquals(between("A second run prints `", "`,").replace("` and `", "\n") + "\n", run(shown, directory));
        assertTrue(run(shown.replaceFirst("--add-opens\\S* ", ""), directory)
            .contains("Start it with " + shown.split(" ")[0]));
    }

    private static String between(final String start, final String end) throws IOException
    {
        final String page = Files.readString(README);
        assertTrue(page.contains(start), start);
        final int from = page.indexOf(start) + start.length();
        return page.substring(from, page.indexOf(end, from));
    }

    /** The jars are not built yet when this test runs, so it uses its own class path. */
    private static String run(final String arguments, final Path directory) throws Exception
    {
        final List<String> command = new ArrayList<>(List.of(Jvm.JAVA, "-XX:TieredStopAtLevel=1"));
        for (final String argument : arguments.split(" "))
        {
            command.add(argument.startsWith("'engine") ? System.getProperty("java.class.path") : argument);
        }
        final Path log = directory.resolve("log");
        final Process process =
            new ProcessBuilder(command).directory(directory.toFile()).redirectError(log.toFile()).start();
        try
        {
            final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            // The node logs its events to the standard error.
            return 0 == process.waitFor() ? output : output + Files.readString(log);
        }
        finally
        {
            process.destroyForcibly().waitFor();
        }
    }
}
