package io.ukehi.benchmarks;

import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs JMH as a process, through the entry point of the jar. */
class JmhMainTest
{
    private static final String BRIEFLY = "Crc32cBenchmark.overDirectMemory -wi 0 -i 1 -r 10ms ";

    /** JMH's lock would fail the tests while somebody else runs JMH on the machine. */
    private final List<String> flags = new ArrayList<>(List.of("-Djmh.ignoreLock=true"));

    @TempDir
    private Path directory;

    /** The first JVM lacks that flag here, so the fork cannot inherit it. */
    @Test
    @Tag("long")
    void shouldGiveAForkTheFlagForAgronaBesideTheFlagsOfTheUser() throws Exception
    {
        assertPrints(0, BRIEFLY + "-p length=64 -jvmArgsPrepend -Dchosen=1", JmhMain.OPENS + " -Dchosen=1", "ns/op");
    }

    @Test
    @Tag("long")
    void shouldExitWithOneWhenABenchmarkFails() throws Exception
    {
        assertPrints(1, BRIEFLY + "-p length=many -v SILENT", "a benchmark has failed", "\"many\"");
    }

    @Test
    @Tag("long")
    void shouldRunNothingWhenTheCommandLineIsWrong() throws Exception
    {
        assertPrints(2, "Ledgre " + BRIEFLY, "no benchmark matches \"Ledgre\"");
        assertPrints(2, "Ledger -e transfer", "-e excludes all");
        assertPrints(2, "*Ledger", "ukehi bench jmh: ", "*Ledger");
        assertPrints(2, "-i many", "ukehi bench jmh: ", "many");
    }

    @Test
    @Tag("long")
    void shouldListTheBenchmarksAndExplainItself() throws Exception
    {
        assertPrints(0, "-l", "LedgerBenchmark.transfer", "RaftCommitBenchmark.commit");
        assertPrints(0, "--help", "Usage: ukehi bench jmh [PATTERN...]");
        assertPrints(0, "check --help", "--print-baseline");
    }

    /** No other test notices when a change of the engine breaks a benchmark. One JVM for all saves minutes. */
    @Tag("long")
    @Test
    void shouldRunEveryBenchmark() throws Exception
    {
        flags.add(JmhMain.OPENS);
        assertPrints(0, "-f 0 -wi 0 -i 2 -r 1ms", "Run complete");
    }

    private void assertPrints(final int exitCode, final String arguments, final String... parts)
        throws IOException, InterruptedException
    {
        final String output = Child.run(exitCode,
            new Jvm().flags(flags.toArray(String[]::new)).program(BenchmarkMain.class, (Object[])arguments.split(" ")));
        for (final String part : parts)
        {
            assertTrue(output.contains(part), () -> "\"" + part + "\" is missing in: " + output);
        }
    }
}
