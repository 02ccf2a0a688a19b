package io.ukehi.benchmarks.cluster;

import io.aeron.AeronVersion;
import io.ukehi.benchmarks.Turns;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.trial.ScratchDirectory;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ukehi bench compare}: Ukehi with its defaults beside a tuned Aeron Cluster. Aeron Cluster stays throughout,
 * and the other systems take turns with it one after the other. So their pauses are short enough for default timeouts.
 */
@Command(
    name = "compare",
    description = "Compares the highest synced rate of Ukehi with its defaults and of a tuned Aeron Cluster, each on " +
        "three processes, in alternating turns.",
    footer = "%nFlags -Daeron.* and -Dagrona.* in UKEHI_JAVA_OPTS change the settings of Aeron Cluster alone.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true)
final class Comparison implements Callable<Integer>
{
    /** The bytes of a command. */
    static final int LENGTH = 64;
    /** Ukehi's defaults allow no more. */
    static final int MAX_IN_FLIGHT = 65_536;

    private static final int MEMBERS = 3;
    private static final int PORTS_OF_SIDE = 50;
    private static final int MAX_BASE_PORT = 65_536 - 2 * PORTS_OF_SIDE;
    /** Aeron Cluster's timeouts must outlast the warm-up of another system. */
    private static final int MAX_WARM_UP_S = 1800;
    private static final int CLEAN_UP_S = 180;
    /** With fewer rounds, not even the lowest and the highest ratio enclose the median with 95 % confidence. */
    private static final int ROUNDS_FOR_INTERVAL = 6;

    @Option(names = "--systems", split = ",",
        defaultValue = "ukehi," + UkehiSystem.IPC + "," + EmbeddedSystem.TITLE + "," + FloorSystem.TITLE,
        description = "The systems that take turns with Aeron Cluster.")
    private List<String> systems;

    @Option(names = "--outstanding", split = ",", defaultValue = "1024,4096,16384," + MAX_IN_FLIGHT,
        description = "The numbers in flight among which a sweep finds each system's best. One number needs no sweep.")
    private List<Integer> outstanding;

    @Option(names = "--rounds", defaultValue = "7", description = "The turns of each system, of one second each.")
    private int rounds;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "90s", converter = SecondsConverter.class,
        description = "The longest warm-up of each system. It ends sooner when the JVMs' compilers are quiet.")
    private int warmUpS;

    @Option(names = "--directory", defaultValue = "ukehi-data/compare",
        description = "A new or empty directory for the members' files. It is removed at the end.")
    private Path directory;

    @Option(names = "--port", defaultValue = "" + ClusterSettings.DEFAULT_PORT, description = "First of 100 ports.")
    private int basePort;

    @Override
    public Integer call() throws IOException
    {
        check();
        final List<String> chosen = ManagementFactory.getRuntimeMXBean().getInputArguments();
        final List<String> common = chosen.stream().filter(flag -> !AeronTuning.isForAeron(flag)).toList();
        final AeronTuning tuning = AeronTuning.ofThisMachine();
        final List<String> tuned = tuning.flags(chosen);
        printSettings(tuning, common, tuned);
        try (StopSignal stop = new StopSignal(TimeUnit.SECONDS.toMillis(warmUpS + CLEAN_UP_S));
            ScratchDirectory scratch = ScratchDirectory.open(directory.toAbsolutePath());
            SideProcesses aeron = new SideProcesses(Systems.REFERENCE, settings(scratch, 0),
                Stream.concat(common.stream(), tuned.stream()).toList(), stop))
        {
            final Side reference = prepare("tuned " + Systems.REFERENCE, aeron);
            for (final String system : systems)
            {
                try (SideProcesses processes = new SideProcesses(system, settings(scratch, 1), common, stop))
                {
                    compare(List.of(prepare(system, processes), reference));
                }
            }
            return 0;
        }
        catch (final IllegalStateException ex)
        {
            System.err.println("ukehi bench: " + ex.getMessage());
            return 1;
        }
    }

    private void check()
    {
        if (rounds < 1 || warmUpS > MAX_WARM_UP_S)
        {
            throw new IllegalArgumentException(
                "--rounds must be 1 or more, and --warmup at most " + MAX_WARM_UP_S + "s");
        }
        if (outstanding.isEmpty() || outstanding.stream().anyMatch(count -> count < 1 || count > MAX_IN_FLIGHT))
        {
            throw new IllegalArgumentException("--outstanding must be from 1 to " + MAX_IN_FLIGHT);
        }
        if (basePort < 1 || basePort > MAX_BASE_PORT)
        {
            throw new IllegalArgumentException("--port must be from 1 to " + MAX_BASE_PORT);
        }
        for (final String name : systems)
        {
            final EchoSystem system = Systems.compared(name);
            if (system.isInProcessOnly() || system.threading().isInvoked())
            {
                throw new IllegalArgumentException(name + " runs only in one process: leave it out of --systems");
            }
        }
    }

    private static void printSettings(final AeronTuning tuning, final List<String> common, final List<String> tuned)
    {
        System.out.printf("Three members echo commands of %d bytes, on %d CPUs with JDK %s.%n" +
            "Ukehi's client has useDriverInvoker(true) and fragmentLimit(256). Its members have their defaults, " +
            "with the durability BATCH,%napart from these flags of all JVMs:%n",
            LENGTH, tuning.cpus(), Runtime.version());
        common.forEach(flag -> System.out.println("  " + flag));
        System.out.println("Aeron Cluster " + AeronVersion.VERSION + " has sync level 1, and also these flags:");
        tuned.forEach(flag -> System.out.println("  " + flag));
        if (tuning.isLimitedByKernel())
        {
            System.out.println("The kernel limits the socket buffers, so Aeron Cluster may not reach its best: raise " +
                "net.core.rmem_max and net.core.wmem_max to " + AeronTuning.SOCKET_LENGTH + " or more.");
        }
    }

    private ClusterSettings settings(final ScratchDirectory scratch, final int side)
    {
        return new ClusterSettings(MEMBERS, ClusterSettings.Layout.PER_NODE, Durability.BATCH, null, false,
            List.of(scratch.path().resolve("side-" + side)), Drivers.directory() + "-" + side,
            basePort + side * PORTS_OF_SIDE, 0, null);
    }

    private Side prepare(final String title, final Side.Load load) throws IOException
    {
        System.out.printf("%n%s starts and warms up%n", title);
        return new Side(title, load, System.out).prepare(outstanding, TimeUnit.SECONDS.toMillis(warmUpS));
    }

    private void compare(final List<Side> sides) throws IOException
    {
        final Turns<Side.Turn> turns = Turns.take(sides.size(), rounds, (side, round) -> sides.get(side).takeTurn());
        System.out.printf("  %-20s %9s %11s %10s %10s %8s %6s%n",
            "medians of " + rounds, "in flight", "echoes/s", "p50 us", "p99 us", "cpu ns", "jit %");
        for (int i = 0; i < sides.size(); i++)
        {
            System.out.printf(Locale.ROOT, "  %-20s %,9d %,11.0f %,10.0f %,10.0f %,8.0f %6.1f%n",
                sides.get(i).title(), sides.get(i).inFlight(), turns.median(i, Side.Turn::perSecond),
                turns.median(i, Side.Turn::p50Us), turns.median(i, Side.Turn::p99Us),
                turns.median(i, Side.Turn::cpuNs), 100 * turns.median(i, Side.Turn::compilerShare));
        }
        final Turns.Ratio ratio = turns.ratio(0, 1, Side.Turn::perSecond);
        System.out.printf(Locale.ROOT, "  ratio of %s to the tuned %s: %.2f (%s: %.2f to %.2f)%n",
            sides.getFirst().title(), Systems.REFERENCE, ratio.median(),
            rounds < ROUNDS_FOR_INTERVAL ? "all rounds" : "95 % interval", ratio.low(), ratio.high());
    }
}
