package io.ukehi.trials;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The trials that every change must pass. */
class TrialsTest
{
    private static final int CANNOT_RUN = 2;
    private static final long TIMEOUT_MINUTES = 15;

    @ParameterizedTest
    @CsvSource({"rolling-upgrade.sh, writes are there", "relay-kills.sh, each once and in order"})
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void shouldBeGood(final String script, final String verdict, @TempDir final Path directory) throws Exception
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
