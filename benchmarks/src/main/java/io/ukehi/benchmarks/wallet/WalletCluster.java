package io.ukehi.benchmarks.wallet;

import io.aeron.CommonContext;
import io.ukehi.benchmarks.OtherRelease;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.trial.TrialCluster;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.thread.Rehearsal;
import io.ukehi.log.Durability;
import io.ukehi.node.NodeContext;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Three {@link WalletMember}s and a {@link WalletLoad} of one release, as processes that end with this one. */
final class WalletCluster implements AutoCloseable
{
    private static final int SIZE = 3;
    private static final long EXIT_S = 10;
    /** Beside a full load, a rehearsal would last until the measurement. */
    private static final List<String> NO_REHEARSAL =
        List.of("-D" + NodeContext.WARM_UP_PROP_NAME + "=false", "-D" + ClientContext.WARM_UP_PROP_NAME + "=false");

    /** What a turn has measured. The CPU time is that of all four processes, for one transfer. */
    record Turn(double perSecond, double p50Us, double p99Us, double cpuUs)
    {
    }

    private final Path directory;
    private final String classPath;
    private final String[] flags;
    private final TrialCluster members;
    private Process client;

    /** @param engine the jar of a release; null for the engine in the benchmarks' jar. */
    WalletCluster(final Path engine, final Path directory, final List<String> flags) throws IOException
    {
        this.directory = Files.createDirectories(directory);
        // An earlier release refuses settings that it does not know.
        final boolean hasRehearsal = null == engine || OtherRelease.has(engine, Rehearsal.class);
        this.flags = Stream.concat(hasRehearsal ? NO_REHEARSAL.stream() : Stream.empty(), flags.stream())
            .toArray(String[]::new);
        classPath =
            OtherRelease.classPath(engine).stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        members = new TrialCluster(SIZE, directory, CommonContext.generateRandomDirName(), Durability.BATCH, null);
    }

    /** Returns when the accounts are open. */
    void start(final int accounts) throws IOException
    {
        final Jvm jvm = Jvm.with("-XX:+UseG1GC", "-Xmx1g").flags(flags).classPath(classPath);
        for (int id = 1; id <= SIZE; id++)
        {
            members.start(id, jvm.program(WalletMember.class, id, members.members(SIZE), members.data(id)));
        }
        client = jvm.program(WalletLoad.class, members.endpoints(), accounts)
            .redirectError(directory.resolve("client.out").toFile()).start();
        readLine();
    }

    Turn measure(final int inFlight, final Duration duration, final boolean isNamed) throws IOException
    {
        final long cpuBeforeNs = cpuNs();
        final long startNs = System.nanoTime();
        client.getOutputStream().write(
            (inFlight + " " + duration.toMillis() + " " + isNamed + "\n").getBytes(StandardCharsets.US_ASCII));
        client.getOutputStream().flush();
        final double[] figures = Stream.of(readLine().split(" ")).mapToDouble(Double::parseDouble).toArray();
        final double count = figures[0] * (System.nanoTime() - startNs) / 1e9;
        return new Turn(figures[0], figures[1], figures[2], (cpuNs() - cpuBeforeNs) / 1e3 / count);
    }

    private long cpuNs()
    {
        return Stream.concat(members.handles().stream(), Stream.of(client.toHandle()))
            .mapToLong(process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos()).sum();
    }

    /**
     * Returns the client's next answer. Two members would still answer, and faster than three. So the end of any
     * process ends the benchmark.
     */
    private String readLine() throws IOException
    {
        final String line = client.inputReader(StandardCharsets.US_ASCII).lines()
            .filter(text -> text.startsWith(WalletLoad.ANSWER)).findFirst().orElse(null);
        members.checkRunning();
        if (null == line)
        {
            throw new IllegalStateException(
                "the client has ended:\n" + Files.readString(directory.resolve("client.out")));
        }
        return line.substring(WalletLoad.ANSWER.length());
    }

    /** Each process ends with its standard input, and then removes its files in shared memory. */
    @Override
    public void close()
    {
        Stream.concat(Stream.of(client), IntStream.rangeClosed(1, SIZE).mapToObj(members::process))
            .filter(Objects::nonNull).forEach(process ->
            {
                CloseHelper.quietClose(process.getOutputStream());
                process.onExit().completeOnTimeout(process, EXIT_S, TimeUnit.SECONDS).join().destroyForcibly();
            });
        members.close();
    }
}
