package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.ApplyBenchmark;
import io.ukehi.benchmarks.recovery.RecoveryBenchmark;
import io.ukehi.benchmarks.survey.Survey;
import io.ukehi.benchmarks.wallet.WalletBenchmark;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.cli.load.LoadResult;
import io.ukehi.internal.cli.load.MachineWatch;
import io.ukehi.internal.cli.load.WarmUp;
import io.ukehi.internal.settings.TypedText;
import io.ukehi.internal.timing.Stage;
import io.ukehi.log.Durability;
import io.ukehi.node.LaunchException;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ukehi bench}: whole clusters under load, Ukehi beside others. */
@Command(
    name = "bench",
    description = "Measures whole clusters on this machine: latency and rate of Ukehi and of others, side by side.",
    footer = "%n\"ukehi bench jmh\" measures single components with JMH, and has its own --help.",
    subcommands = {
        HostMember.class, HostLoad.class, Survey.class, LedgerRates.class, CheckCosts.class,
        RecoveryBenchmark.class, WalletBenchmark.class, ApplyBenchmark.class, Comparison.class},
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class ClusterBenchmark implements Callable<Integer>
{
    /** Batches tend to be powers of two. This is not one, so that each place in a batch is sampled. */
    private static final String STAGES_EVERY = "7";
    private static final int STALL_S = 10;
    private static final int LONGEST_WARM_UP_S = 60;
    /** For a load that this JVM has compiled before. */
    private static final int LONGEST_REPEATED_WARM_UP_S = 8;
    private static final int MODEL_FSYNC_DEFAULT_US = 100;
    private static final String LOGS_NAME = "ukehi-bench";

    @Option(names = "--systems", split = ",", defaultValue = "aeron-echo,ukehi,aeron-cluster",
        completionCandidates = Systems.class, description = "Which: ${COMPLETION-CANDIDATES}.")
    private List<String> systems;

    @Option(names = "--nodes", defaultValue = "3", description = "Members of each cluster, 1 to 5.")
    private int nodes;

    @Option(names = "--drivers", split = ",", defaultValue = "PER_NODE,ONE",
        description = "Media drivers: ${COMPLETION-CANDIDATES}.")
    private List<ClusterSettings.Layout> layouts;

    @Option(names = "--durability", split = ",", defaultValue = "ASYNC,BATCH",
        description = "The durability of the logs: ${COMPLETION-CANDIDATES}.")
    private List<Durability> durabilities;

    @Option(names = "--length", split = ",", defaultValue = "64", description = "Bytes of a command, 8 or more.")
    private List<Integer> lengths;

    @Option(names = "--outstanding", split = ",", defaultValue = "1,2048",
        description = "Closed loop: commands in flight; many give the highest rate. 0 for no closed loop.")
    private List<Integer> outstanding;

    @Option(names = "--rate", split = ",", defaultValue = "100000,300000",
        description = "Open loop: commands due each second. 0 for no open loop.")
    private List<Long> rates;

    @Option(names = "--loss", split = ",", paramLabel = "PERCENT", defaultValue = "0",
        description = "The share of all datagrams that the kernel drops, as in 0,0.1,1. The benchmark then runs in a " +
            "network namespace of its own, and needs the programs unshare, ip and nft. It implies --drivers PER_NODE.")
    private List<Double> losses;

    @Option(names = "--rounds", defaultValue = "5", description = "Every system is measured once in each round.")
    private int rounds;

    @Option(names = "--warmup", defaultValue = "2", showDefaultValue = Visibility.NEVER,
        description = "Seconds before each measurement. Default: until the JVMs' compilers are quiet, from 2 to " +
            LONGEST_WARM_UP_S + "; 2 with --check and --groups.")
    private int warmupS;

    @Option(names = "--seconds", defaultValue = "3", description = "Seconds of each measurement.")
    private int measureS;

    @Option(names = "--idle",
        description = "What threads do that have nothing to do: ${COMPLETION-CANDIDATES}.%n" +
            "Default: Ukehi's own for its members and clients, YIELD for all others.")
    private NodeContext.Idle idle;

    @Option(names = "--ipc", description = "The client talks IPC to the members; with one driver only.")
    private boolean isIpcClient;

    @Option(names = "--processes", description = "A process for each member.")
    private boolean isProcessEach;

    @Option(names = "--directory", split = ",", defaultValue = "ukehi-data",
        description = "The logs are created and deleted in a subdirectory " + LOGS_NAME + ". If you name several " +
            "directories, on disks of their own, each member gets one.")
    private List<Path> directories;

    @Option(names = "--model-fsync", paramLabel = "MICROSECONDS",
        description = "Gives each of Ukehi's members a modelled disk of its own, on which an fsync takes so long. " +
            "The logs are in /dev/shm, and nothing is durable.")
    private Integer modelFsyncUs;

    @Option(names = "--model-writes", paramLabel = "PER_SECOND",
        description = "The modelled disk completes at most so many writes a second, as a cloud volume does. " +
            "Without --model-fsync, an fsync takes " + MODEL_FSYNC_DEFAULT_US + " us.")
    private Integer modelWrites;

    @Option(names = "--model-slice", paramLabel = "MILLISECONDS", defaultValue = "0",
        description = "Makes --model-writes a quota for each slice of so much time, as a cgroup has it. " +
            "0 spaces the writes evenly.")
    private int modelSliceMs;

    @Option(names = "--port", defaultValue = "" + ClusterSettings.DEFAULT_PORT, description = "First of 100 ports.")
    private int basePort;

    @Option(names = "--election-timeout", defaultValue = "0",
        description = "Shortest election timeout in milliseconds; 0: each system's default.")
    private int electionTimeoutMs;

    @Option(names = "--peers", description = "all: every system but " + NodeSystem.TITLE + ", instead of --systems.")
    private String peers;

    @Option(names = "--output", description = "Directory for results.json, .hgrm and pictures.")
    private Path output;

    @Option(names = "--failover", defaultValue = "0",
        description = "Kill so many leaders, each in a new cluster of processes, instead of the rest. " +
            "With --output: failover.json, and the acknowledgements around a kill as a picture.")
    private int kills;

    @Option(names = "--idle-share",
        description = "Print the CPU time of members without a client, instead. --warmup and --seconds are " +
            IdleShare.DEFAULT_S + " then.")
    private boolean isIdleShare;

    @Option(names = "--first-minute",
        description = "Print the latency in each five seconds after the start of member processes, instead. The " +
            "defaults are then " + NodeSystem.TITLE + " and " + Systems.REFERENCE + ", BATCH, " +
            FirstMinute.DEFAULT_RATE + " commands a second, and two rounds.")
    private boolean isFirstMinute;

    @Option(names = "--groups", split = ",",
        description = "Measure members with so many groups each, as 1,2, instead: the highest " +
            "rate that a program in their process reaches, and what each kind of thread takes.")
    private List<Integer> groupCounts = List.of();

    @Option(names = "--work", defaultValue = "0",
        description = "With --groups: what the state machine does for a command, in steps of about a nanosecond.")
    private int steps;

    @Option(names = "--check", description = "A short run; fails if a ratio to a raw Aeron echo got clearly worse.")
    private boolean isCheck;

    @Option(names = "--stages",
        description = "Print where a command's time goes, too: of every seventh one, or as -D" + Stage.PROPERTY +
            "=N says. Of ukehi, ukehi-driver-thread, ukehi-two-threads and ukehi-one-thread, in one process, only.")
    private boolean isWithStages;

    @Spec
    private CommandSpec spec;

    private final ResultTable table = new ResultTable();
    /** The stage times of all rounds, by scenario and system. */
    private final Map<Scenario, Map<String, StageTimes>> stageSums = new HashMap<>();

    /** Exits with the command's exit code. */
    public static void main(final String[] args)
    {
        final CommandLine commandLine = new CommandLine(new ClusterBenchmark());
        final String version = "ukehi " +
            Objects.toString(ClusterBenchmark.class.getPackage().getImplementationVersion(), "(not packaged)");
        commandLine.getCommandSpec().version(version);
        commandLine.getSubcommands().values().forEach(command -> command.getCommandSpec().version(version));
        NodeLogs.showOnlyProblems();
        Drivers.setProperties(0 == args.length || !commandLine.getSubcommands().containsKey(args[0]));
        System.exit(commandLine
            .setCaseInsensitiveEnumValuesAllowed(true)
            .registerConverter(Path.class, text -> Path.of(TypedText.pathWithoutVariable(text)))
            .setExecutionStrategy(ClusterBenchmark::execute)
            .setExecutionExceptionHandler((exception, command, parsed) ->
            {
                // Its message says what to do, for example about a port that another process uses.
                if (exception instanceof LaunchException || exception instanceof IllegalArgumentException)
                {
                    System.err.println("ukehi bench: " + exception.getMessage());
                    return 1;
                }
                throw exception;
            })
            .execute(args));
    }

    /** A subcommand has options of its own, and would silently ignore those that stand before it. */
    private static int execute(final CommandLine.ParseResult parsed)
    {
        if (parsed.hasSubcommand() && parsed.hasMatchedOption("--loss"))
        {
            throw new ParameterException(parsed.commandSpec().commandLine(),
                "You cannot combine --loss with " + parsed.subcommand().commandSpec().name());
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    @Override
    public Integer call() throws Exception
    {
        if (isLossy())
        {
            checkLosses();
            if (!LossyNetwork.isEntered())
            {
                return LossyNetwork.enter(spec.commandLine().getParseResult().originalArgs());
            }
            LossyNetwork.open();
            // Members that share one driver replicate without the probes that find a loss early.
            layouts = isGiven("--drivers") ? layouts : List.of(ClusterSettings.Layout.PER_NODE);
        }
        if (isFirstMinute)
        {
            return callForFirstMinute();
        }
        if (systems.contains(NodeSystem.TITLE) && layouts.contains(ClusterSettings.Layout.ONE))
        {
            throw new ParameterException(spec.commandLine(),
                "Each member of " + NodeSystem.TITLE + " has its own media driver: add --drivers PER_NODE");
        }
        if (isCheck)
        {
            prepareCheck();
        }
        if ("all".equals(peers))
        {
            systems = Systems.names().stream().filter(name -> !NodeSystem.TITLE.equals(name)).toList();
        }
        if (isWithStages)
        {
            prepareStages();
        }
        if (null != disk())
        {
            prepareModel();
        }
        if (!groupCounts.isEmpty())
        {
            return callWithGroups();
        }
        if (kills > 0 || isIdleShare)
        {
            return callWithoutLoad();
        }
        measureRounds();
        table.print(System.out);
        if (isWithStages)
        {
            printStages();
        }
        if (null != output)
        {
            ResultFiles.write(table, output);
            new Pictures(table, output).draw();
        }
        return !isCheck || new Check(table).run(System.out) ? 0 : 1;
    }

    private void measureRounds() throws Exception
    {
        for (int round = 1; round <= rounds; round++)
        {
            // A disk's speed drifts as much as the systems' does. The check does not use the floor.
            if (1 == round || !isCheck)
            {
                measureFloors();
            }
            for (final ClusterSettings.Layout layout : layouts)
            {
                for (final Durability durability : durabilities)
                {
                    for (final String system : systems)
                    {
                        measure(round, Systems.named(system), settings(layout, durability));
                    }
                }
            }
        }
    }

    private boolean isLossy()
    {
        return losses.stream().anyMatch(percent -> 0 != percent);
    }

    private void checkLosses()
    {
        if (!losses.stream().allMatch(percent -> 0 == percent || percent >= LossyNetwork.MIN_PERCENT && percent < 100))
        {
            throw new ParameterException(spec.commandLine(), "--loss must be 0, or from 0.0001 to below 100 percent");
        }
        for (final String option : List.of("--check", "--groups", "--failover", "--idle-share", "--first-minute"))
        {
            if (isGiven(option))
            {
                throw new ParameterException(spec.commandLine(), "You cannot combine --loss with " + option);
            }
        }
    }

    private void lose(final double percent) throws IOException
    {
        if (isLossy())
        {
            LossyNetwork.lose(percent);
        }
    }

    private void measureFloors() throws Exception
    {
        final boolean isSynced = durabilities.stream().anyMatch(durability -> Durability.ASYNC != durability);
        final List<EchoSystem> measured = systems.stream().map(Systems::named).toList();
        for (final ClusterSettings.Layout layout : layouts)
        {
            final Floor floor = Floor.measure(settings(layout, Durability.ASYNC), isSynced, System.out);
            for (final Durability durability : durabilities)
            {
                final ClusterSettings settings = settings(layout, durability);
                scenarios(settings).forEach(scenario -> measured.forEach(system ->
                    table.addFloorUs(scenario, system.title(), system.floorUs(settings, floor))));
            }
        }
    }

    /** Null for the real disks. */
    private DiskModel disk()
    {
        return null == modelFsyncUs && null == modelWrites && 0 == modelSliceMs ? null : new DiskModel(
            null == modelFsyncUs ? MODEL_FSYNC_DEFAULT_US : modelFsyncUs, null == modelWrites ? 0 : modelWrites,
            modelSliceMs);
    }

    private void prepareModel()
    {
        if (disk().fsyncUs() < 0 || null != modelWrites && modelWrites < 1)
        {
            throw new ParameterException(
                spec.commandLine(), "--model-fsync must be 0 or more, and --model-writes must be 1 or more");
        }
        if (modelSliceMs < 0 || modelSliceMs > 0 && null == modelWrites)
        {
            throw new ParameterException(
                spec.commandLine(), "--model-slice must be 0 or more, and needs a limit from --model-writes");
        }
        for (final String option : List.of("--directory", "--check", "--groups", "--failover", "--idle-share"))
        {
            if (isGiven(option))
            {
                throw new ParameterException(spec.commandLine(), "You cannot combine a modelled disk with " + option);
            }
        }
        systems = null != peers || isWithStages || isGiven("--systems") ? systems : List.of("ukehi");
        durabilities = isGiven("--durability") ? durabilities : List.of(Durability.BATCH);
        for (final String system : systems)
        {
            if (!Systems.named(system).takesDiskModel())
            {
                throw new ParameterException(spec.commandLine(), system + " writes its files itself, so it cannot " +
                    "use a modelled disk: leave it out of --systems");
            }
        }
    }

    private boolean isGiven(final String option)
    {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private void printStages()
    {
        System.out.printf("%nStages of one command in %d. A row is the time from the stage before, the first one " +
            "from%nwhen the command was due. Means add up to that of the whole; percentiles need not.%n",
            Stage.marks().every());
        table.results().forEach((scenario, ofSystems) -> ofSystems.forEach((system, runs) -> stageSums.get(scenario)
            .get(system).print(System.out, scenario.title() + ": " + system, ResultFiles.sum(runs))));
    }

    private void prepareCheck()
    {
        systems = Check.SYSTEMS;
        layouts = List.of(ClusterSettings.Layout.PER_NODE);
        durabilities = List.of(Durability.ASYNC);
        rates = List.of();
        rounds = 3;
    }

    /** This must be set before the engine first checks whether stages are marked. */
    private void prepareStages()
    {
        if (isCheck || isIdleShare || isProcessEach || kills > 0)
        {
            throw new ParameterException(spec.commandLine(),
                "--stages needs all members in this process, and goes with none of --processes, --failover, " +
                "--idle-share and --check");
        }
        if (null == peers && !isGiven("--systems"))
        {
            systems = List.of("ukehi-one-thread", "ukehi-two-threads", "ukehi");
        }
        for (final String system : systems)
        {
            if (!Systems.named(system).hasStages())
            {
                throw new ParameterException(spec.commandLine(),
                    "--stages: " + system + " marks no stages; only Ukehi does, of commands");
            }
        }
        if (null == System.getProperty(Stage.PROPERTY))
        {
            System.setProperty(Stage.PROPERTY, STAGES_EVERY);
        }
        if (!Stage.isOn())
        {
            throw new ParameterException(spec.commandLine(), "--stages: -D" + Stage.PROPERTY + " must be 1 or more");
        }
    }

    private Integer callWithoutLoad() throws Exception
    {
        final Failover failover = new Failover();
        for (final String name : systems)
        {
            final EchoSystem system = Systems.named(name);
            final ClusterSettings settings = settings(ClusterSettings.Layout.PER_NODE, durabilities.getFirst());
            if (isIdleShare)
            {
                IdleShare.run(system, settings, isProcessEach,
                    idleSeconds("--warmup", warmupS), idleSeconds("--seconds", measureS), System.out);
            }
            else if (!system.isInProcessOnly() && system.memberCount(settings) > 1)
            {
                failover.run(system, settings, kills, System.out);
            }
        }
        if (null != output && !isIdleShare)
        {
            failover.files().write(output);
        }
        return 0;
    }

    private Integer callForFirstMinute() throws Exception
    {
        final long rate = isGiven("--rate") ? rates.getFirst() : FirstMinute.DEFAULT_RATE;
        if (rate < 1)
        {
            throw new ParameterException(spec.commandLine(), "--first-minute needs a --rate of 1 or more");
        }
        for (final String option : List.of("--check", "--groups", "--failover", "--idle-share", "--stages", "--peers",
            "--output", "--ipc", "--drivers", "--model-fsync", "--model-writes", "--model-slice"))
        {
            if (isGiven(option))
            {
                throw new ParameterException(spec.commandLine(), "You cannot combine --first-minute with " + option);
            }
        }
        final ClusterSettings settings = settings(
            ClusterSettings.Layout.PER_NODE, isGiven("--durability") ? durabilities.getFirst() : Durability.BATCH);
        for (int round = 1; round <= (isGiven("--rounds") ? rounds : 2); round++)
        {
            for (final String name : isGiven("--systems") ? systems : List.of(NodeSystem.TITLE, Systems.REFERENCE))
            {
                try (EchoCluster cluster = EchoCluster.launchOrRetry(Systems.named(name), settings, true))
                {
                    System.out.printf("round %d  %s, %s, %d commands a second%n",
                        round, name, settings.durability(), rate);
                    FirstMinute.run(cluster, settings, lengths.getFirst(), rate, System.out);
                }
            }
        }
        return 0;
    }

    /** A cluster at rest needs longer times than the options' defaults. */
    private int idleSeconds(final String option, final int value)
    {
        return isGiven(option) ? value : IdleShare.DEFAULT_S;
    }

    private Integer callWithGroups() throws Exception
    {
        for (final Durability durability : durabilities)
        {
            final GroupScaling scaling = new GroupScaling(settings(ClusterSettings.Layout.PER_NODE, durability),
                lengths.getFirst(), outstanding.getLast(), steps, warmupS, measureS);
            for (int round = 0; round < rounds; round++)
            {
                for (final int count : groupCounts)
                {
                    scaling.measure(count);
                }
            }
            scaling.print(System.out);
        }
        return 0;
    }

    private ClusterSettings settings(final ClusterSettings.Layout layout, final Durability durability)
    {
        return new ClusterSettings(
            nodes, layout, durability, idle, isIpcClient && ClusterSettings.Layout.ONE == layout,
            logDirectories(), Drivers.directory(), basePort, electionTimeoutMs, disk());
    }

    /**
     * This is emptied for each cluster. So it is never the directory that the user named, which may hold other files.
     */
    private List<Path> logDirectories()
    {
        return null != disk() ? List.of(Path.of(Drivers.directory() + "-logs")) :
            directories.stream().map(directory -> directory.toAbsolutePath().resolve(LOGS_NAME)).toList();
    }

    private void measure(final int round, final EchoSystem system, final ClusterSettings settings) throws Exception
    {
        try (EchoCluster cluster = EchoCluster.launchOrRetry(system, settings, isProcessEach))
        {
            for (final Scenario scenario : scenarios(settings))
            {
                final long term = cluster.term();
                lose(scenario.lossPercent());
                final StageTimes stages = isWithStages ? new StageTimes(settings.nodes()) : null;
                final LoadResult result = measure(cluster, settings, scenario, warmUp(round), stages);
                lose(0);
                System.out.printf("round %d  %-20s %-52s p50 %9.1f us  p99 %9.1f us  %9.0f/s%n", round,
                    system.title(), scenario.title(), result.micros(50), result.micros(99), result.perSecond());
                if (term != cluster.term())
                {
                    System.out.printf("round %d  %-20s was led in term %d, and in %d after it%n", round,
                        system.title(), term, cluster.term());
                }
                table.add(scenario, system.title(), result);
                if (isWithStages)
                {
                    stageSums.computeIfAbsent(scenario, ignore -> new HashMap<>())
                        .merge(system.title(), stages, StageTimes::add);
                }
            }
        }
    }

    /** The check's stored ratios come from a warm-up of a fixed length. */
    private WarmUp warmUp(final int round)
    {
        final long leastNs = TimeUnit.SECONDS.toNanos(warmupS);
        final int longestS = 1 == round || isProcessEach ? LONGEST_WARM_UP_S : LONGEST_REPEATED_WARM_UP_S;
        return isCheck || isGiven("--warmup") ?
            WarmUp.fixed(leastNs) : WarmUp.untilQuiet(leastNs, TimeUnit.SECONDS.toNanos(longestS));
    }

    private List<Scenario> scenarios(final ClusterSettings settings)
    {
        final List<Scenario> scenarios = new ArrayList<>();
        final DiskModel disk = settings.disk();
        for (final double loss : losses)
        {
            for (final int length : lengths)
            {
                outstanding.stream().filter(count -> count > 0).forEach(count -> scenarios.add(
                    new Scenario(settings.layout(), settings.durability(), disk, length, count, 0, loss)));
                rates.stream().filter(rate -> rate > 0).forEach(rate -> scenarios.add(
                    new Scenario(settings.layout(), settings.durability(), disk, length, 0, rate, loss)));
            }
        }
        return scenarios;
    }

    private LoadResult measure(
        final EchoCluster cluster,
        final ClusterSettings settings,
        final Scenario scenario,
        final WarmUp warmUp,
        final StageTimes stages)
    {
        final LoadGenerator load = new LoadGenerator(
            cluster, scenario.length(),
            // At a rate the next command is due before a thread could wake up.
            scenario.perSecond() > 0 ? settings.newIdleStrategy() : cluster.idleStrategy(),
            null == stages ? LoadObserver.NONE : stages);
        final long warmupNs = TimeUnit.SECONDS.toNanos(warmupS);
        final long measureNs = TimeUnit.SECONDS.toNanos(measureS);
        final LoadResult result;
        try (MachineWatch machine = new MachineWatch(warmUp, cluster.processes(), settings.directories()))
        {
            load.watchedBy(machine);
            result = scenario.perSecond() > 0 ?
                load.openLoop(scenario.perSecond(), warmupNs, measureNs) :
                load.closedLoop(scenario.outstanding(), warmupNs, measureNs);
        }
        // A stall that began in the warm-up leaves no command of the measured time unanswered.
        if (scenario.outstanding() > 0 && measureS >= STALL_S &&
            (0 == result.perSecond() || result.unanswered() >= scenario.outstanding()))
        {
            throw new IllegalStateException("commands have stopped coming back");
        }
        return result;
    }
}
