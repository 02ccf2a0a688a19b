package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.os.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ComparisonTest
{
    private static final String OVERRIDE = "-Daeron.term.buffer.length=1m";
    /** Below the ports that other tests pick. */
    private static final int PORT = 11_800;

    @TempDir
    private Path directory;

    @Test
    void shouldRefuseWrongOptionsBeforeItStartsAnything()
    {
        for (final String option : List.of("--rounds=0", "--outstanding=0", "--outstanding=65537", "--warmup=31m",
            "--systems=none", "--systems=ukehi-one-thread", "--aeron=4k", "--aeron=8k,8k", "--port=65400",
            "--rate=-1", "--rate=101%", "--rate=50%aeron --aeron=none", "--aeron=none,8k", "--length=1024",
            "--systems=ukehi --length=7", "--systems=ukehi --members=4", "--beside=missing.jar",
            "--rate=12,500", "--rate=one,1,250,000",
            "--systems=floor-secure", "--chart=a.svg", "--rate=one --chart=a.svg", "--rate=9 --chart=missing/a.svg",
            "--systems=ukehi --clients=2 --client-processes=2 --rate=one",
            "--systems=ukehi-book --aeron=packed", "--systems=ukehi,ukehi-book --aeron=8k",
            "--clients=0", "--clients=2", "--systems=ukehi --clients=2 --client-processes=3",
            "--systems=ukehi --clients=2 --outstanding=3", "--systems=ukehi --clients=2 --aeron=packed"))
        {
            final Comparison comparison = CommandLine.populateCommand(new Comparison(), option.split(" "));
            assertThrows(IllegalArgumentException.class, comparison::call, option);
        }
    }

    @Test
    void shouldLeaveOutThePackedAeronClusterOnlyForTheBook() throws IOException
    {
        assertEquals(List.of("64k", "8k", "1408", "packed"), CommandLine.populateCommand(new Comparison()).check());
        assertEquals(List.of("64k", "8k", "1408"),
            CommandLine.populateCommand(new Comparison(), "--systems=ukehi-book").check());
    }

    @Test
    void shouldStartNoFurtherClusterForThePacedApplication() throws IOException
    {
        assertEquals(List.of("64k"), CommandLine.populateCommand(new Comparison(), "--aeron=64k,paced").check());
        assertEquals(List.of(), CommandLine.populateCommand(new Comparison(), "--aeron=none").check());
    }

    @Test
    void shouldGiveUkehiNoneOfTheLaunchersCollectorAndCompilerFlags()
    {
        assertEquals(List.of("-Xmx1024m", "-Dukehi.warm.up=false", "-XX:+UseZGC"),
            Comparison.embedderFlags(List.of("--add-opens=a/b=c", "-XX:CompileCommand=quiet", "-XX:+UseParallelGC",
            "-Xms1024m", "-Xmx1024m", "-Dukehi.warm.up=false", "-XX:+UseZGC"), "-Daeron.x=1 -XX:+UseZGC"));
    }

    @Test
    void shouldKeepOnlyTheNewestSegmentsOfAeronCluster() throws IOException
    {
        final Path archive = archive(1, "archive.catalog", "0-0.rec", "0-900.rec", "0-1000.rec", "0-1100.rec");
        archive(2, "0-900.rec", "0-1000.rec");

        deleteOldLog();

        assertEquals(Set.of("archive.catalog", "0-1000.rec", "0-1100.rec"), Set.of(archive.toFile().list()));
    }

    @Test
    void shouldFailWhenAMemberOfAeronClusterHasStoppedRecording() throws IOException
    {
        archive(1, "0-1000.rec", "0-1100.rec");
        archive(2, "0-900.rec");

        assertThrows(IllegalStateException.class, this::deleteOldLog);
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void shouldCompareEachSystemAndTuneOnlyAeronCluster() throws Exception
    {
        final Path output = directory.resolve("output");
        final Process bench = Jvm.brief(OVERRIDE).program(ClusterBenchmark.class, "compare",
            "--aeron=1408,packed", "--outstanding=4", "--rounds=1", "--warmup=0", "--port", PORT,
            "--directory", directory.resolve("logs"))
            .redirectErrorStream(true).redirectOutput(output.toFile()).start();
        final Set<ProcessHandle> paused = new HashSet<>();
        try
        {
            while (!bench.waitFor(200, TimeUnit.MILLISECONDS))
            {
                bench.descendants().filter(process -> read(process, "status").contains("(stopped)")).forEach(process ->
                {
                    final String line = read(process, "cmdline");
                    assertEquals(line.contains("\0" + Systems.REFERENCE), line.contains(OVERRIDE), line);
                    paused.add(process);
                });
            }
        }
        finally
        {
            bench.destroy();
            bench.onExit().join();
        }

        final String text = Files.readString(output);
        assertEquals(0, bench.exitValue(), text);
        assertTrue(text.contains(OVERRIDE), text);
        assertEquals(8, text.lines().filter(line -> line.matches("  aeron-cluster.*/s  rate .*")).count(), text);
        assertTrue(text.contains("floor, highest rate"), text);
        assertTrue(text.contains("aeron-cluster-packed with MTU 65504"), text);
        assertEquals(23, paused.size(), "six clients and their members, of which one is embedded");
        assertEquals(List.of(), paused.stream().filter(ProcessHandle::isAlive).toList());
        assertFalse(Files.exists(directory.resolve("logs")));
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void shouldCompareTheThroughputAndTheLatencyOfTheBook() throws Exception
    {
        final String text = compare("--systems=ukehi-book", "--aeron=paced", "--rate=50%aeron");

        assertEquals(1, text.lines().filter(line -> line.matches("  aeron-cluster-book.*/s  rate .*")).count(), text);
        assertEquals(2, text.lines().filter(line -> line.matches("  aeron-cluster-book.* us  p50 .*")).count(), text);
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void shouldMeasureEachWayInWhenItHasSecurity() throws Exception
    {
        final List<String> systems =
            Stream.of("ipc", "async", "typed", "relay", "gateway", "embedded", "reads", "subscriber")
            .map(way -> "ukehi-" + way + UkehiSystem.SECURE_SUFFIX).toList();
        final Path chart = directory.resolve("chart.svg");

        final String text = compare("--systems=" + String.join(",", systems), "--aeron=none", "--members=1",
            "--length=1024", "--rate=100", "--chart=" + chart);

        // A system that has answered nothing gets no points.
        assertEquals(3 * systems.size(), Files.readString(chart).split("<circle").length - 1, text);
    }

    private String compare(final String... options) throws Exception
    {
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = Jvm.brief(OVERRIDE).program(ClusterBenchmark.class, "compare",
            "--outstanding=64", "--rounds=1", "--warmup=0", "--port", PORT, "--directory", directory.resolve("logs"));
        builder.command().addAll(List.of(options));
        final Process bench = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try
        {
            assertEquals(0, bench.waitFor(), Files.readString(output));
        }
        finally
        {
            bench.destroy();
            bench.onExit().join();
        }
        return Files.readString(output);
    }

    private Path archive(final int memberId, final String... names) throws IOException
    {
        final Path archive = Files.createDirectory(directory.resolve("aeron-cluster-archive-" + memberId));
        for (final String name : names)
        {
            Files.createFile(archive.resolve(name));
        }
        return archive;
    }

    private void deleteOldLog() throws IOException
    {
        Systems.named(Systems.REFERENCE).deleteOldLog(
            new ClusterSettings(2, null, null, null, false, List.of(directory), null, 0, 0, null));
    }

    /** Empty if the process has ended. */
    private static String read(final ProcessHandle process, final String name)
    {
        try
        {
            return Files.readString(Path.of("/proc/" + process.pid(), name));
        }
        catch (final IOException ignore)
        {
            return "";
        }
    }
}
