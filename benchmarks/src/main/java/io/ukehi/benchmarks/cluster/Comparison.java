package io.ukehi.benchmarks.cluster;

import static io.aeron.driver.Configuration.MAX_UDP_PAYLOAD_LENGTH;
import static io.aeron.driver.Configuration.MTU_LENGTH_DEFAULT;

import io.aeron.AeronVersion;
import io.ukehi.benchmarks.OtherRelease;
import io.ukehi.internal.aeron.offload.DatagramLength;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.trial.ScratchDirectory;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ukehi bench compare}: Ukehi with its defaults beside a tuned Aeron Cluster. */
@Command(
    name = "compare",
    description = "Compares the highest synced rate of Ukehi with its defaults and of a tuned Aeron Cluster, and " +
        "their latencies by rate, in alternating turns. Each member is a process.",
    footer = "%nFlags -Daeron.* and -Dagrona.* in UKEHI_JAVA_OPTS change the settings of Aeron Cluster alone.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true)
final class Comparison implements Callable<Integer>
{
    /** The bytes of a command of the echo, by default. */
    static final int LENGTH = 64;
    /** Ukehi's defaults allow no more. */
    static final int MAX_IN_FLIGHT = 65_536;

    private static final int MEMBERS = 3;
    private static final int MAX_LENGTH = 16 * 1024;
    private static final String NONE = "none";
    private static final String PACED = "paced";
    private static final String PACKED = "packed";
    /** The bytes of the longest datagram, for each value of {@code --aeron}. */
    private static final Map<String, Integer> MTUS = Map.of(
        "64k", MAX_UDP_PAYLOAD_LENGTH, "8k", 8 * 1024, "1408", MTU_LENGTH_DEFAULT, PACKED, MAX_UDP_PAYLOAD_LENGTH);
    /** After the system, which is 0, and the Aeron Clusters. */
    private static final int OTHER_RELEASE_SIDE = 1 + MTUS.size();
    private static final int PORTS_OF_SIDE = 40;
    private static final int MAX_BASE_PORT = 65_536 - (OTHER_RELEASE_SIDE + 1) * PORTS_OF_SIDE;
    /** The launchers of releases up to 0.8.0 had this flag, without which these send each datagram by itself. */
    private static final String OTHER_RELEASE_FLAG = "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED";
    /** Aeron Cluster's timeouts must outlast the warm-ups of all other systems. */
    private static final int MAX_WARM_UP_S = 1800;
    private static final int CLEAN_UP_S = 180;

    @Option(names = "--systems", split = ",",
        defaultValue = "ukehi," + UkehiSystem.IPC + "," + EmbeddedSystem.TITLE + "," + FloorSystem.TITLE,
        description = "The systems that take turns with Aeron Cluster. The ways in are ukehi, and ukehi-WAY for " +
            "default, ipc, async, typed, relay, gateway, embedded, reads and subscriber. Each has security if its " +
            "name ends with " + UkehiSystem.SECURE_SUFFIX + ". " + BookSystem.TITLE + " stands alone: with it, all " +
            "sides run an order book instead of the echo.")
    private List<String> systems;

    @Option(names = "--aeron", split = ",", paramLabel = "KIND",
        description = "The Aeron Clusters. 64k, 8k and 1408 are the lengths of their datagrams, and each command is " +
            "a message. " + PACKED + " has 64k, and its application packs many commands into a message. " +
            PACED + " adds turns of 64k at each rate, in which its application offers only every " +
            PacedClient.GAP_US + " us. By default all take part, but " + PACKED + " has no order book. " + NONE +
            " leaves all out.")
    private List<String> kinds;

    @Option(names = "--beside", paramLabel = "JAR",
        description = "Each system also takes turns with itself on this engine of another release.")
    private Path otherEngine;

    @Option(names = "--rate", split = ",", paramLabel = "RATE",
        description = "Also compares the latency at each of these:%n10000: so many commands a second.%n" +
            "25%%: a share of each side's own highest rate.%n50%%aeron: a share of that of the first Aeron Cluster.%n" +
            "one: one command in flight.")
    private List<String> rateTexts;

    @Option(names = "--chart", paramLabel = "FILE", description = "Draws the latency by rate into this file, as SVG.")
    private Path chart;

    @Option(names = "--length", defaultValue = "" + LENGTH, description = "The bytes of a command of the echo.")
    private int length;

    @Option(names = "--members", defaultValue = "" + MEMBERS, description = "The members of each cluster, at most 3.")
    private int members;

    @Option(names = "--pin", description = "Pins each process of a side to a CPU of its own, with taskset.")
    private boolean isPinned;

    @Option(names = "--outstanding", split = ",",
        description = "The numbers in flight among which a sweep finds each system's best. One number needs no " +
            "sweep. The default is 1024,4096,16384," + MAX_IN_FLIGHT + ", or the number of --clients.")
    private List<Integer> outstanding;

    @Option(names = "--clients", defaultValue = "1",
        description = "If there are several, each has at most one command in flight. Only for the systems ukehi and " +
            UkehiSystem.SECURE + ", and not for " + PACKED + ".")
    private int clients;

    @Option(names = "--client-processes", defaultValue = "1", description = "The clients are spread over these.")
    private int clientProcesses;

    @Option(names = "--rounds", defaultValue = "7",
        description = "The turns of each side at each load, a second each.")
    private int rounds;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "90s", converter = SecondsConverter.class,
        description = "The longest warm-up of each system. It ends sooner when the JVMs' compilers are quiet.")
    private int warmUpS;

    @Option(names = "--directory", defaultValue = "ukehi-data/compare",
        description = "A new or empty directory for the members' files. It is removed at the end.")
    private Path directory;

    @Option(names = "--port", defaultValue = "" + ClusterSettings.DEFAULT_PORT, description = "First of 240 ports.")
    private int basePort;

    @Override
    public Integer call() throws IOException
    {
        final List<String> clusters = check();
        final List<String> chosen = ManagementFactory.getRuntimeMXBean().getInputArguments();
        final List<String> common = chosen.stream().filter(flag -> !AeronTuning.isForAeron(flag)).toList();
        final List<String> own = embedderFlags(common, System.getenv().getOrDefault("UKEHI_JAVA_OPTS", ""));
        final AeronTuning tuning = AeronTuning.ofThisMachine(members);
        final List<List<String>> tuned = clusters.stream()
            .map(kind -> Stream.concat(common.stream(), tuning.flags(MTUS.get(kind), chosen).stream()).toList())
            .toList();
        printSettings(tuning, own, tuned);
        try (StopSignal stop = new StopSignal(TimeUnit.SECONDS.toMillis(CLEAN_UP_S));
            ScratchDirectory scratch = ScratchDirectory.open(directory.toAbsolutePath());
            Pairings pairings = new Pairings(IntStream.range(0, clusters.size())
                .mapToObj(i -> reference(clusters.get(i), tuned.get(i), settings(scratch, 1 + i), stop)).toList(),
                rates(), rounds, System.out))
        {
            for (final String system : systems)
            {
                pairings.compare(releases(system, own, scratch, stop));
            }
            pairings.summary().forEach(System.out::println);
            if (null != chart)
            {
                Files.writeString(
                    chart, new RateChart(pairings.measurements()).draw("Latency by rate. " + job(tuning)));
            }
            return 0;
        }
        catch (final IllegalStateException ex)
        {
            System.err.println("ukehi bench: " + ex.getMessage());
            return 1;
        }
    }

    /**
     * Of the flags of this JVM, those that an embedder adds to the one that Agrona needs: settings and a heap size.
     *
     * @param usersOptions what the user has added to the launcher's flags, which all stays.
     */
    static List<String> embedderFlags(final List<String> flags, final String usersOptions)
    {
        final List<String> users = List.of(usersOptions.split("\\s+"));
        return flags.stream()
            .filter(flag -> users.contains(flag) || flag.startsWith("-D") || flag.startsWith("-Xmx"))
            .toList();
    }

    /** Returns the Aeron Clusters that run. */
    List<String> check() throws IOException
    {
        if (null == kinds)
        {
            kinds = Stream.of("64k", "8k", "1408", PACKED, PACED)
                .filter(kind -> !isBook() && 1 == clients || !PACKED.equals(kind)).toList();
        }
        if (null == outstanding)
        {
            outstanding = 1 == clients ? List.of(1024, 4096, 16_384, MAX_IN_FLIGHT) : List.of(clients);
        }
        checkClients();
        checkCluster();
        checkChart();
        if (rounds < 1 || warmUpS > MAX_WARM_UP_S)
        {
            throw new IllegalArgumentException(
                "--rounds must be 1 or more, and --warmup at most " + MAX_WARM_UP_S + "s");
        }
        if (outstanding.isEmpty() || outstanding.stream().anyMatch(count -> count < 1 || count > MAX_IN_FLIGHT))
        {
            throw new IllegalArgumentException("--outstanding must be from 1 to " + MAX_IN_FLIGHT);
        }
        final List<String> clusters = List.of(NONE).equals(kinds) ? List.of() :
            kinds.stream().map(kind -> PACED.equals(kind) ? "64k" : kind).distinct().toList();
        if (!MTUS.keySet().containsAll(clusters) || Set.copyOf(kinds).size() < kinds.size())
        {
            throw new IllegalArgumentException(
                "--aeron takes 64k, 8k, 1408, " + PACKED + " and " + PACED + ", each at most once, or only " + NONE);
        }
        if (clusters.isEmpty() && rates().stream().anyMatch(rate -> Rate.Kind.SHARE_OF_AERON == rate.kind()))
        {
            throw new IllegalArgumentException("a share of Aeron Cluster's rate needs one in --aeron");
        }
        if (isBook() && (systems.size() > 1 || kinds.contains(PACKED)))
        {
            throw new IllegalArgumentException(
                BookSystem.TITLE + " must be the only one of --systems, and --aeron must not have " + PACKED);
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
        return clusters;
    }

    private void checkCluster() throws IOException
    {
        if (length < LoadGenerator.STAMP_LENGTH || length > MAX_LENGTH || members < 1 || members > MEMBERS)
        {
            throw new IllegalArgumentException("--length must be from " + LoadGenerator.STAMP_LENGTH + " to " +
                MAX_LENGTH + ", and --members from 1 to " + MEMBERS);
        }
        if (systems.contains(FloorSystem.TITLE) && (LENGTH != length || MEMBERS != members) ||
            isBook() && LENGTH != length)
        {
            throw new IllegalArgumentException("leave " + FloorSystem.TITLE + " out of --systems for another " +
                "--length or --members, and " + BookSystem.TITLE + " for another --length");
        }
        if (isPinned && members + clientProcesses > Runtime.getRuntime().availableProcessors())
        {
            throw new IllegalArgumentException("--pin needs a CPU for each member and each process with clients");
        }
        if (null != otherEngine && systems.contains(NodeSystem.TITLE))
        {
            throw new IllegalArgumentException(NodeSystem.TITLE + " runs only on this release: leave out --beside");
        }
        // Fails now if the jar is no engine.
        OtherRelease.classPath(otherEngine);
    }

    private void checkChart()
    {
        if (null == chart)
        {
            return;
        }
        if (rates().stream().noneMatch(Rate::isOpenLoop))
        {
            throw new IllegalArgumentException("--chart needs a fixed --rate");
        }
        if (Files.isDirectory(chart) || !Files.isWritable(chart.toAbsolutePath().getParent()))
        {
            throw new IllegalArgumentException(
                "--chart cannot write " + chart + ": name a file in a directory that exists and is writable");
        }
        if (chart.toAbsolutePath().normalize().startsWith(directory.toAbsolutePath().normalize()))
        {
            throw new IllegalArgumentException("--chart must lie outside --directory, which is removed at the end");
        }
    }

    private List<Rate> rates()
    {
        return null == rateTexts ? List.of() : Rate.parse(rateTexts);
    }

    private void checkClients()
    {
        if (clients < 1 || clients > Callers.MAX_CLIENTS || clientProcesses < 1 || clientProcesses > clients)
        {
            throw new IllegalArgumentException("--clients must be from 1 to " + Callers.MAX_CLIENTS +
                ", and --client-processes from 1 to the number of clients");
        }
        if (clients > 1 && (!Set.of("ukehi", UkehiSystem.SECURE).containsAll(systems) || kinds.contains(PACKED)))
        {
            throw new IllegalArgumentException("with several clients, --systems takes only ukehi and " +
                UkehiSystem.SECURE + ", and --aeron must not have " + PACKED);
        }
        final boolean isTooSlow = rates().stream().map(rate -> rate.pace(0, 0))
            .anyMatch(pace -> pace.inFlight() + pace.perSecond() < clientProcesses);
        if (clients > 1 &&
            (isTooSlow || outstanding.stream().anyMatch(count -> count < clientProcesses || count > clients)))
        {
            throw new IllegalArgumentException("with several clients, --outstanding must be at most their number, " +
                "and both it and --rate at least --client-processes");
        }
    }

    private Callers callers()
    {
        return new Callers(clients, clientProcesses);
    }

    private boolean isBook()
    {
        return systems.contains(BookSystem.TITLE);
    }

    private String job(final AeronTuning tuning)
    {
        return "%s, synced by %s, on %d CPUs with JDK %d.".formatted(
            isBook() ? "An order book" : "An echo of " + length + " bytes",
            1 == members ? "one member" : members + " members", tuning.cpus(), Runtime.version().feature());
    }

    private void printSettings(final AeronTuning tuning, final List<String> own, final List<List<String>> tuned)
    {
        System.out.printf(Locale.ROOT, "%s%nUkehi has its defaults, with the durability BATCH and datagrams of " +
            "%,d bytes.%nIts %s fragmentLimit(256), but not in " + UkehiSystem.DEFAULT + ".%n" +
            "Its JVMs have the default collector, the flag that Agrona needs, and these:%n",
            job(tuning), DatagramLength.chosen(),
            1 == clients ? "polled client has useDriverInvoker(true) and" : clients + " clients have");
        own.forEach(flag -> System.out.println("  " + flag));
        if (null != otherEngine)
        {
            System.out.println("The other release is " + otherEngine + ", and also has " + OTHER_RELEASE_FLAG);
        }
        if (tuned.isEmpty())
        {
            return;
        }
        System.out.println("Aeron Cluster " + AeronVersion.VERSION + " has sync level 1. The first one has these " +
            "flags, and the others differ only in their MTUs:");
        tuned.getFirst().forEach(flag -> System.out.println("  " + flag));
        if (tuning.isLimitedByKernel())
        {
            System.out.println("The kernel limits the socket buffers, so Aeron Cluster may not reach its best: raise " +
                "net.core.rmem_max and net.core.wmem_max to " + AeronTuning.SOCKET_LENGTH + " or more.");
        }
    }

    private ClusterSettings settings(final ScratchDirectory scratch, final int side)
    {
        return new ClusterSettings(members, ClusterSettings.Layout.PER_NODE, Durability.BATCH, null, false,
            List.of(scratch.path().resolve("side-" + side)), Drivers.directory() + "-" + side,
            basePort + side * PORTS_OF_SIDE, 0, null);
    }

    /** The system on this release, and on the other one if there is one. */
    private List<Side> releases(
        final String system, final List<String> flags, final ScratchDirectory scratch, final StopSignal stop)
        throws IOException
    {
        final List<Side> sides = new ArrayList<>(List.of(side(system, false,
            () -> new SideProcesses(system, settings(scratch, 0), callers(), setup(flags), stop))));
        if (null != otherEngine)
        {
            final SideProcesses.Setup setup = new SideProcesses.Setup(
                Stream.concat(flags.stream(), Stream.of(OTHER_RELEASE_FLAG)).toList(),
                OtherRelease.classPath(otherEngine, LoadGenerator.class, scratch.path().resolve("load")),
                length, isPinned);
            sides.add(side(system + " " + otherEngine.getFileName().toString().replaceAll("^ukehi-engine-|.jar$", ""),
                false, () -> new SideProcesses(system, settings(scratch, OTHER_RELEASE_SIDE), callers(), setup, stop)));
        }
        return sides;
    }

    /** The title takes the MTU from the flags, because the user may have replaced it. */
    private Side reference(
        final String kind, final List<String> flags, final ClusterSettings settings, final StopSignal stop)
    {
        final String system =
            PACKED.equals(kind) ? PackedEcho.TITLE : isBook() ? BookService.TITLE : Systems.REFERENCE;
        final String prefix = "-D" + AeronTuning.MTU + "=";
        final String mtu = flags.stream().filter(flag -> flag.startsWith(prefix)).findFirst().orElseThrow();
        return side(system + " with MTU " + mtu.substring(prefix.length()), "64k".equals(kind) && kinds.contains(PACED),
            () -> new SideProcesses(system, settings, callers(), setup(flags), stop));
    }

    private SideProcesses.Setup setup(final List<String> flags)
    {
        return new SideProcesses.Setup(flags, System.getProperty("java.class.path"), length, isPinned);
    }

    private Side side(final String title, final boolean isPacedToo, final Side.Launcher launcher)
    {
        return new Side(title, launcher, outstanding, isPacedToo, TimeUnit.SECONDS.toMillis(warmUpS), System.out);
    }
}
