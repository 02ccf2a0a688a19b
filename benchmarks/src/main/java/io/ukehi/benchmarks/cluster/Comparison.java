package io.ukehi.benchmarks.cluster;

import static io.aeron.driver.Configuration.MAX_UDP_PAYLOAD_LENGTH;
import static io.aeron.driver.Configuration.MTU_LENGTH_DEFAULT;

import io.aeron.AeronVersion;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.trial.ScratchDirectory;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ukehi bench compare}: Ukehi with its defaults beside a tuned Aeron Cluster. */
@Command(
    name = "compare",
    description = "Compares the highest synced rate of Ukehi with its defaults and of a tuned Aeron Cluster, each on " +
        "three processes, in alternating turns.",
    footer = "%nThe first row is the headline: Ukehi, whose datagrams have 1,408 bytes, beside Aeron Cluster with " +
        "64 KiB.%nFlags -Daeron.* and -Dagrona.* in UKEHI_JAVA_OPTS change the settings of Aeron Cluster alone.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true)
final class Comparison implements Callable<Integer>
{
    /** The bytes of a command of the echo. */
    static final int LENGTH = 64;
    /** Ukehi's defaults allow no more. */
    static final int MAX_IN_FLIGHT = 65_536;
    static final int MEMBERS = 3;

    private static final String PACKED = "packed";
    /** The bytes of the longest datagram, for each value of {@code --aeron}. */
    private static final Map<String, Integer> MTUS = Map.of(
        "64k", MAX_UDP_PAYLOAD_LENGTH, "8k", 8 * 1024, "1408", MTU_LENGTH_DEFAULT, PACKED, MAX_UDP_PAYLOAD_LENGTH);
    private static final int PORTS_OF_SIDE = 40;
    private static final int MAX_BASE_PORT = 65_536 - (1 + MTUS.size()) * PORTS_OF_SIDE;
    /** Aeron Cluster's timeouts must outlast the warm-ups of all other systems. */
    private static final int MAX_WARM_UP_S = 1800;
    private static final int CLEAN_UP_S = 180;

    @Option(names = "--systems", split = ",",
        defaultValue = "ukehi," + UkehiSystem.IPC + "," + EmbeddedSystem.TITLE + "," + FloorSystem.TITLE,
        description = "The systems that take turns with Aeron Cluster. " + BookSystem.TITLE + " stands alone: " +
            "with it, both sides run an order book instead of the echo.")
    private List<String> systems;

    @Option(names = "--aeron", split = ",", paramLabel = "KIND",
        description = "The Aeron Clusters. 64k, 8k and 1408 are the lengths of their datagrams, and each command is " +
            "a message. " + PACKED + " has 64k, and its application packs many commands into a message. " +
            "By default all take part, but " + PACKED + " has no order book.")
    private List<String> kinds;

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

    @Option(names = "--rate", paramLabel = "PER_SECOND", defaultValue = "0",
        description = "Also compares the p99 at this many commands a second. 0 leaves that out.")
    private int perSecond;

    @Option(names = "--rounds", defaultValue = "7", description = "The turns of each side of a pair, a second each.")
    private int rounds;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "90s", converter = SecondsConverter.class,
        description = "The longest warm-up of each system. It ends sooner when the JVMs' compilers are quiet.")
    private int warmUpS;

    @Option(names = "--directory", defaultValue = "ukehi-data/compare",
        description = "A new or empty directory for the members' files. It is removed at the end.")
    private Path directory;

    @Option(names = "--port", defaultValue = "" + ClusterSettings.DEFAULT_PORT, description = "First of 200 ports.")
    private int basePort;

    @Override
    public Integer call() throws IOException
    {
        check();
        final List<String> chosen = ManagementFactory.getRuntimeMXBean().getInputArguments();
        final List<String> common = chosen.stream().filter(flag -> !AeronTuning.isForAeron(flag)).toList();
        final AeronTuning tuning = AeronTuning.ofThisMachine();
        printSettings(tuning, common, tuning.flags(MTUS.get(kinds.getFirst()), chosen));
        try (StopSignal stop = new StopSignal(TimeUnit.SECONDS.toMillis(CLEAN_UP_S));
            ScratchDirectory scratch = ScratchDirectory.open(directory.toAbsolutePath());
            Pairings pairings = new Pairings(kinds.stream()
                .map(kind -> reference(kind, common, tuning.flags(MTUS.get(kind), chosen), scratch, stop)).toList(),
                rounds, System.out))
        {
            for (final String system : systems)
            {
                pairings.compare(
                    side(system, () -> new SideProcesses(system, settings(scratch, 0), callers(), common, stop)));
            }
            System.out.printf(Locale.ROOT, "%nAll ratios. The systems on the left have datagrams of %,d bytes.%n",
                MTU_LENGTH_DEFAULT);
            pairings.summary().forEach(System.out::println);
            return 0;
        }
        catch (final IllegalStateException ex)
        {
            System.err.println("ukehi bench: " + ex.getMessage());
            return 1;
        }
    }

    /** Returns the Aeron Clusters that take part. */
    List<String> check()
    {
        if (null == kinds)
        {
            kinds = Stream.of("64k", "8k", "1408", PACKED)
                .filter(kind -> !isBook() && 1 == clients || !PACKED.equals(kind)).toList();
        }
        if (null == outstanding)
        {
            outstanding = 1 == clients ? List.of(1024, 4096, 16_384, MAX_IN_FLIGHT) : List.of(clients);
        }
        checkClients();
        if (rounds < 1 || warmUpS > MAX_WARM_UP_S)
        {
            throw new IllegalArgumentException(
                "--rounds must be 1 or more, and --warmup at most " + MAX_WARM_UP_S + "s");
        }
        if (outstanding.isEmpty() || outstanding.stream().anyMatch(count -> count < 1 || count > MAX_IN_FLIGHT))
        {
            throw new IllegalArgumentException("--outstanding must be from 1 to " + MAX_IN_FLIGHT);
        }
        if (kinds.isEmpty() || !MTUS.keySet().containsAll(kinds) || Set.copyOf(kinds).size() < kinds.size())
        {
            throw new IllegalArgumentException("--aeron takes 64k, 8k, 1408 and " + PACKED + ", each at most once");
        }
        if (perSecond < 0)
        {
            throw new IllegalArgumentException("--rate must be 0 or more");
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
        return kinds;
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
        if (clients > 1 && (outstanding.stream().anyMatch(count -> count < clientProcesses || count > clients) ||
            perSecond > 0 && perSecond < clientProcesses))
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

    private void printSettings(final AeronTuning tuning, final List<String> common, final List<String> tuned)
    {
        System.out.printf("Three members %s, on %d CPUs with JDK %s.%n" +
            "Ukehi's %s fragmentLimit(256). Its members have their defaults, " +
            "with the durability BATCH,%napart from these flags of all JVMs:%n",
            isBook() ? "run an order book" : "echo commands of " + LENGTH + " bytes", tuning.cpus(), Runtime.version(),
            1 == clients ? "client has useDriverInvoker(true) and" : clients + " clients have");
        common.forEach(flag -> System.out.println("  " + flag));
        System.out.println("Aeron Cluster " + AeronVersion.VERSION + " has sync level 1. The first one also has " +
            "these flags, and the others differ only in their MTUs:");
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

    /** The title takes the MTU from the flags, because the user may have replaced it. */
    private Side reference(
        final String kind,
        final List<String> common,
        final List<String> tuned,
        final ScratchDirectory scratch,
        final StopSignal stop)
    {
        final List<String> flags = Stream.concat(common.stream(), tuned.stream()).toList();
        final String system =
            PACKED.equals(kind) ? PackedEcho.TITLE : isBook() ? BookService.TITLE : Systems.REFERENCE;
        final String prefix = "-D" + AeronTuning.MTU + "=";
        final String mtu = flags.stream().filter(flag -> flag.startsWith(prefix)).findFirst().orElseThrow();
        return side(system + " with MTU " + mtu.substring(prefix.length()),
            () -> new SideProcesses(system, settings(scratch, 1 + kinds.indexOf(kind)), callers(), flags, stop));
    }

    private Side side(final String title, final Side.Launcher launcher)
    {
        return new Side(title, launcher, outstanding, perSecond, TimeUnit.SECONDS.toMillis(warmUpS), System.out);
    }
}
