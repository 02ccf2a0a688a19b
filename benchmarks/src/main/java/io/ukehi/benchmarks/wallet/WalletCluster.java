package io.ukehi.benchmarks.wallet;

import io.ukehi.benchmarks.OtherRelease;
import io.ukehi.internal.os.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three {@link WalletMember}s and a {@link WalletLoad} of one release, as processes that end with this one. */
final class WalletCluster implements AutoCloseable
{
    private static final int SIZE = 3;
    private static final long EXIT_S = 10;

    /** What a turn has measured. The CPU time is that of all four processes, for one transfer. */
    record Turn(double perSecond, double p50Us, double p99Us, double cpuUs)
    {
    }

    private final Path directory;
    private final String classPath;
    private final List<String> flags;
    private final List<Process> processes = new ArrayList<>();

    /** @param engine the jar of a release; null for the engine in the benchmarks' jar. */
    WalletCluster(final Path engine, final Path directory, final List<String> flags) throws IOException
    {
        this.directory = directory;
        this.flags = flags;
        classPath =
            OtherRelease.classPath(engine).stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns when the accounts are open. */
    void start(final int accounts) throws IOException
    {
        Files.createDirectories(directory);
        final int[] ports = FreePorts.pick(2 * SIZE);
        final String members = IntStream.range(0, SIZE)
            .mapToObj(i -> i + 1 + "=localhost:" + ports[2 * i] + ":" + ports[2 * i + 1])
            .collect(Collectors.joining(","));
        for (int id = 1; id <= SIZE; id++)
        {
            start(WalletMember.class, Integer.toString(id), members, directory.resolve("node-" + id).toString());
        }
        start(WalletLoad.class, members.replaceAll(":\\d+(:\\d+)", "$1"), Integer.toString(accounts));
        readLine();
    }

    private void start(final Class<?> main, final String... arguments) throws IOException
    {
        final ProcessBuilder builder = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "-XX:+UseG1GC", "-Xmx1g", "-cp", classPath);
        builder.command().addAll(flags);
        builder.command().add(main.getName());
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(name -> name.startsWith("UKEHI_"));
        final File errors = errorsOf(processes.size()).toFile();
        processes.add((WalletLoad.class == main ?
            builder.redirectError(errors) : builder.redirectErrorStream(true).redirectOutput(errors)).start());
    }

    private Path errorsOf(final int process)
    {
        return directory.resolve("errors-" + process);
    }

    Turn measure(final int inFlight, final Duration duration, final boolean isNamed) throws IOException
    {
        final long cpuBeforeNs = cpuNs();
        final long startNs = System.nanoTime();
        processes.getLast().getOutputStream().write(
            (inFlight + " " + duration.toMillis() + " " + isNamed + "\n").getBytes(StandardCharsets.US_ASCII));
        processes.getLast().getOutputStream().flush();
        final double[] figures = Stream.of(readLine().split(" ")).mapToDouble(Double::parseDouble).toArray();
        final double count = figures[0] * (System.nanoTime() - startNs) / 1e9;
        return new Turn(figures[0], figures[1], figures[2], (cpuNs() - cpuBeforeNs) / 1e3 / count);
    }

    private long cpuNs()
    {
        return processes.stream().mapToLong(
            process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos()).sum();
    }

    /**
     * Returns the client's next answer. Two members would still answer, and faster than three. So the end of any
     * process ends the benchmark.
     */
    private String readLine() throws IOException
    {
        final String line = processes.getLast().inputReader(StandardCharsets.US_ASCII).lines()
            .filter(text -> text.startsWith(WalletLoad.ANSWER)).findFirst().orElse(null);
        for (int i = 0; i < processes.size(); i++)
        {
            if (!processes.get(i).isAlive() || null == line && SIZE == i)
            {
                throw new IllegalStateException((SIZE == i ? "the client" : "member " + (i + 1)) + " has ended:\n" +
                    Files.readString(errorsOf(i)));
            }
        }
        return line.substring(WalletLoad.ANSWER.length());
    }

    @Override
    public void close() throws IOException
    {
        for (final Process process : processes.reversed())
        {
            process.getOutputStream().close();
            if (null == process.onExit().completeOnTimeout(null, EXIT_S, TimeUnit.SECONDS).join())
            {
                process.destroyForcibly().onExit().join();
            }
        }
    }
}
