package io.ukehi.trials;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios that run with the long tests. */
@EnabledOnOs(OS.LINUX)
class TrialsTest
{
    private static final int CANNOT_RUN = 2;
    /** JUnit waits a minute longer, so that a script that hangs fails with its output. */
    private static final long TIMEOUT_MINUTES = 15;

    @Test
    @Tag("long")
    @Tag("smoke")
    @Timeout(value = TIMEOUT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void shouldLoseNothingInAnUpgrade(@TempDir final Path directory) throws Exception
    {
        assertGood("upgrade.sh", "killed: the archive continues", directory);
    }

    @Test
    @Tag("long")
    @Timeout(value = TIMEOUT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void shouldRelayEachCommandOnceThroughKills(@TempDir final Path directory) throws Exception
    {
        assertGood("relay-kills.sh", "each once and in order", directory);
    }

    @Test
    @Tag("long")
    @Timeout(value = TIMEOUT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void shouldRelayEachFillOnceThroughKills(@TempDir final Path directory) throws Exception
    {
        assertGood("relay-gateway.sh", "each once and in order", directory);
    }

    private static void assertGood(final String script, final String verdict, final Path directory) throws Exception
    {
        final Path output = directory.resolve("output.txt");
        final ProcessBuilder builder = new ProcessBuilder(Path.of("scenarios", script).toAbsolutePath().toString())
            .redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().putAll(Map.of("JAVA_HOME", System.getProperty("java.home"), "LOGS", "1"));
        final Process trial = builder.start();
        try
        {
            final boolean hasEnded = trial.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
            final String said = Files.readString(output).strip();
            assertTrue(hasEnded, said);
            assumeFalse(CANNOT_RUN == trial.exitValue() && said.startsWith("this trial needs"), said);
            assertEquals(0, trial.exitValue(), said);
            assertTrue(said.contains(verdict), said);
        }
        finally
        {
            trial.descendants().forEach(ProcessHandle::destroyForcibly);
            trial.destroyForcibly();
        }
    }
}
