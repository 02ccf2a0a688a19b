package io.ukehi.internal.cli;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.check.History;
import io.ukehi.check.LinearizabilityChecker;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.aeron.driver.DriverLaunch;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.trial.ChaosClient;
import io.ukehi.internal.cli.trial.ChaosFaults;
import io.ukehi.internal.cli.trial.ChaosHistory;
import io.ukehi.internal.cli.trial.ChaosKeys;
import io.ukehi.internal.cli.trial.ChaosNetwork;
import io.ukehi.internal.cli.trial.ChaosSecurity;
import io.ukehi.internal.cli.trial.DemoVerifier;
import io.ukehi.internal.cli.trial.ScratchDirectory;
import io.ukehi.internal.cli.trial.TrialCluster;
import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.settings.TimeText;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.log.Durability;
import io.ukehi.raft.ReadConsistency;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ukehi chaos}: kills, pauses and partitions real processes, and checks that clients see a linearizable store.
 */
@Command(
    name = "chaos",
    description = "Runs a cluster of processes, kills, pauses and partitions them every few seconds while clients " +
        "read and write a few keys, and checks that their history is linearizable. Exits with 0 only if it is.")
final class ChaosCommand implements Callable<Integer>
{
    private static final int CHECK_STEPS = 50_000_000;
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long MESSAGE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "3",
        description = "Number of members. Default: ${DEFAULT-VALUE}.")
    private int nodes;

    @Option(
        names = "--duration",
        paramLabel = "TIME",
        defaultValue = "60s",
        description = "How long faults and load last, as in 60s. Default: ${DEFAULT-VALUE}.")
    private String duration;

    @Option(
        names = "--faults",
        paramLabel = "LIST",
        split = ",",
        defaultValue = "kill,pause,partition",
        description = "Some of kill, pause, partition and security, or none. The fault security switches it on, " +
            "changes keys, certificates and the CA, and switches it off; the run lasts until that is done. If it is " +
            "the only one, an election without a restart fails the run. Default: ${DEFAULT-VALUE}.")
    private List<String> faultNames;

    @Option(names = "--history", paramLabel = "FILE", description = "Writes all operations, one JSON object a line.")
    private Path historyFile;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "8",
        description = "Number of clients. Default: ${DEFAULT-VALUE}.")
    private int clientCount;

    @Option(
        names = "--keys",
        paramLabel = "N",
        defaultValue = "4",
        description = "Keys in use at a time. Default: ${DEFAULT-VALUE}.")
    private int keyCount;

    @Option(
        names = "--durability",
        paramLabel = "LEVEL",
        defaultValue = "BATCH",
        description = "ASYNC, BATCH or EVERY. Default: ${DEFAULT-VALUE}.")
    private Durability durability;

    @Option(names = "--no-lease", description = "Without leases for reads.")
    private boolean isWithoutLease;

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the faults and their targets. Default: random.")
    private Long seed;

    @Option(
        names = "--directory",
        paramLabel = "DIRECTORY",
        defaultValue = "ukehi-data/chaos",
        description = "Directory of the logs, on a disk: empty, new, or left by an earlier run. Default: " +
            "${DEFAULT-VALUE}.")
    private Path directory;

    @Option(names = "--keep", description = "Keeps the directory.")
    private boolean isKept;

    @Mixin
    private Output output;

    private final Set<ChaosFaults.Kind> kinds = EnumSet.noneOf(ChaosFaults.Kind.class);
    private final List<ChaosClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final ChaosHistory history = new ChaosHistory();
    /** Null unless the faults include security. */
    private ChaosSecurity security;
    private UkehiClient observer;
    private long beganNs;

    @Override
    public Integer call() throws IOException
    {
        final long durationNs = TimeText.parse("--duration", duration);
        if (nodes < 1 || nodes > 7 || clientCount < 1 || clientCount > 64 || keyCount < 1 || durationNs < 1_000_000_000)
        {
            throw new IllegalStateException(
                "--nodes must be 1 to 7, --clients 1 to 64, --keys 1 or more, --duration 1s or more");
        }
        output.explain();
        if (null != historyFile)
        {
            OutputFile.check(historyFile, OutputFile.Access.USUAL);
            output.makeRoomFor(historyFile);
        }
        readKinds();
        final boolean isEqual;
        try (ScratchDirectory scratch = ScratchDirectory.open(directory);
            DriverDirectory driverDirectory = DriverDirectory.create(
                CommonContext.getAeronDirectoryName(), 3 * TrialCluster.DRIVER_LENGTH);
            ChaosNetwork network = kinds.contains(ChaosFaults.Kind.PARTITION) ? openNetwork() : null;
            MediaDriver driver = DriverLaunch.launch(new MediaDriver.Context()
                .threadingMode(ThreadingMode.SHARED)
                .counterValuesBufferLength(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN)
                .sharedIdleStrategy(new BackoffIdleStrategy(20, 50, 1_000, 100_000)), driverDirectory, true);
            TrialCluster cluster = new TrialCluster(
                nodes, scratch.path(), driver.aeronDirectoryName(), durability, network))
        {
            cluster.setting("ukehi.read.lease", !isWithoutLease);
            if (isKept)
            {
                scratch.keep();
            }
            if (kinds.contains(ChaosFaults.Kind.SECURITY))
            {
                security = new ChaosSecurity(cluster, scratch.path().resolve("security"), () -> observer,
                    () -> reopenClients(cluster, driver.aeronDirectoryName()));
            }
            isEqual = run(cluster, network, driver.aeronDirectoryName(), durationNs);
        }
        // The members have ended, so the checker has the whole machine.
        final LinearizabilityChecker.Verdict verdict = check();
        final long elections = null != security && 1 == kinds.size() ? security.electionCount() : -1;
        if (elections >= 0)
        {
            System.out.println(elections + " elections without a restart");
        }
        final boolean isGood =
            LinearizabilityChecker.Verdict.LINEARIZABLE == verdict && isEqual && history.size() > 0 && elections <= 0;
        if (output.isJson())
        {
            output.printObject("isGood", isGood, "verdict", verdict.name().toLowerCase(Locale.ROOT), "isEqual", isEqual,
                "operations", history.size(), "keys", history.keyCount());
        }
        return isGood ? 0 : 1;
    }

    private void readKinds()
    {
        for (final String name : faultNames)
        {
            if (!"none".equalsIgnoreCase(name.strip()))
            {
                try
                {
                    kinds.add(ChaosFaults.Kind.valueOf(name.strip().toUpperCase(Locale.ROOT)));
                }
                catch (final IllegalArgumentException ex)
                {
                    throw new IllegalStateException(
                        "--faults: there is no " + name + ", only kill, pause, partition, security and none");
                }
            }
        }
    }

    private ChaosNetwork openNetwork()
    {
        try
        {
            return ChaosNetwork.open(nodes);
        }
        catch (final IOException ex)
        {
            kinds.remove(ChaosFaults.Kind.PARTITION);
            System.out.println("no partitions, because network namespaces are not available here: " +
                ex.getMessage());
            return null;
        }
    }

    /** Whether the members were equal at the end. */
    private boolean run(
        final TrialCluster cluster, final ChaosNetwork network, final String driverDirectory, final long durationNs)
        throws IOException
    {
        final long usedSeed = null == seed ? System.nanoTime() : seed;
        System.out.printf("%d members, a process each, %s; durability %s, leases %s; %d clients on %d keys; seed %d%n",
            nodes, null == network ? "on loopback" : "in network namespaces", durability,
            isWithoutLease ? "off" : "on", clientCount, keyCount, usedSeed);
        cluster.startAll();
        observer = UkehiClient.connect(context(cluster, driverDirectory));
        try
        {
            final ChaosFaults faults =
                new ChaosFaults(cluster, network, security, kinds, () -> observer.leaderId(), usedSeed);
            beganNs = System.nanoTime();
            startClients(cluster, driverDirectory, usedSeed);
            try
            {
                drive(cluster, faults, durationNs);
            }
            finally
            {
                stopClients();
            }
            printOperations(faults);
            final ClusterStatus status = new DemoVerifier(observer).awaitEqual();
            StatusCommand.print(status);
            return DemoCommand.printEquality(status);
        }
        finally
        {
            CloseHelper.close(observer);
        }
    }

    private void reopenClients(final TrialCluster cluster, final String driverDirectory)
    {
        clients.forEach(ChaosClient::reopen);
        observer.close();
        observer = UkehiClient.connect(context(cluster, driverDirectory));
    }

    private ClientContext context(final TrialCluster cluster, final String driverDirectory)
    {
        final ClientContext context = ClusterOptions.newClientContext()
            .aeronDirectoryName(driverDirectory)
            .endpoints(cluster.endpoints())
            .responseChannel(cluster.responseChannel())
            .connectTimeoutNs(CONNECT_TIMEOUT_NS)
            .messageTimeoutNs(MESSAGE_TIMEOUT_NS);
        return null == security ? context : security.applyTo(context);
    }

    private void startClients(final TrialCluster cluster, final String driverDirectory, final long usedSeed)
    {
        final ChaosKeys keys = new ChaosKeys(keyCount);
        for (int i = 0; i < clientCount; i++)
        {
            final ChaosClient client =
                new ChaosClient(i, beganNs, () -> context(cluster, driverDirectory), keys, usedSeed + 31L * i);
            final Thread thread = new Thread(client, "chaos-client-" + i);
            thread.setDaemon(true);
            clients.add(client);
            threads.add(thread);
            thread.start();
        }
    }

    private void drive(final TrialCluster cluster, final ChaosFaults faults, final long durationNs) throws IOException
    {
        faults.begin(beganNs);
        long nowNs = beganNs;
        while (nowNs - beganNs < durationNs || null != security && !security.hasDoneRound())
        {
            pause();
            cluster.checkRunning();
            report(faults.doWork(nowNs));
            for (final ChaosClient client : clients)
            {
                if (null != client.failure)
                {
                    throw new IllegalStateException("a client has failed: " + client.failure);
                }
            }
            nowNs = System.nanoTime();
        }
        report(faults.end());
    }

    private void report(final String text)
    {
        if (null != text)
        {
            System.out.printf("%6.1fs  %s%n", (System.nanoTime() - beganNs) / 1e9, text);
        }
    }

    private void pause()
    {
        observer.poll((correlationId, outcome, code, index, token, buffer, offset, length) ->
        {
            // This client only watches which member leads.
        });
        try
        {
            TimeUnit.MILLISECONDS.sleep(20);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted");
        }
    }

    private void stopClients()
    {
        clients.forEach(ChaosClient::stop);
        for (final Thread thread : threads)
        {
            try
            {
                thread.join(TimeUnit.NANOSECONDS.toMillis(10 * MESSAGE_TIMEOUT_NS));
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void printOperations(final ChaosFaults faults) throws IOException
    {
        final double seconds = (System.nanoTime() - beganNs) / 1e9;
        clients.forEach(client -> history.addAll(client.rows));
        System.out.printf("%n%d operations on %d keys in %.1f s:", history.size(), history.keyCount(), seconds);
        for (final ChaosFaults.Kind kind : kinds)
        {
            System.out.printf(" %d %s", faults.count(kind), kind.name().toLowerCase(Locale.ROOT));
        }
        System.out.println();
        printCounts();
        if (null != historyFile)
        {
            OutputFile.write(historyFile, OutputFile.Access.USUAL, out ->
            {
                final BufferedWriter writer = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
                history.write(writer);
                writer.flush();
            });
            System.out.println("history without stale reads: " + historyFile);
        }
    }

    private void printCounts()
    {
        System.out.printf("%8s %10s %10s %10s%n", "", "ok", "fail", "unknown");
        final String[] names = {"put", "get", "del", "cas"};
        for (int kind = 0; kind < names.length; kind++)
        {
            System.out.printf("%8s %10d %10d %10d%n", names[kind], history.count(kind, History.COMMITTED),
                history.count(kind, History.REJECTED), history.count(kind, History.UNKNOWN));
        }
        System.out.print("gets answered:");
        for (final ReadConsistency.Level consistency : ReadConsistency.Level.values())
        {
            System.out.printf(" %d %s,",
                clients.stream().mapToLong(client -> client.readCounts[consistency.ordinal()]).sum(),
                consistency.name().toLowerCase(Locale.ROOT));
        }
        System.out.printf(" %d through the log%n", clients.stream().mapToLong(client -> client.logReadCount).sum());
        System.out.printf("at most %d writes to one key have an unknown outcome%n", history.mostUnknown());
    }

    private LinearizabilityChecker.Verdict check()
    {
        final long startNs = System.nanoTime();
        final LinearizabilityChecker checker = new LinearizabilityChecker(history.toHistory(), CHECK_STEPS);
        final LinearizabilityChecker.Verdict verdict = checker.check(history.keyCount());
        final double seconds = (System.nanoTime() - startNs) / 1e9;
        System.out.printf("%s, checked in %.1f s%n", switch (verdict)
        {
            case LINEARIZABLE -> "the history is linearizable";
            case NOT_LINEARIZABLE -> "THE HISTORY IS NOT LINEARIZABLE: key k" + checker.worstKey();
            case UNDECIDED -> "not decided: too many possible orders";
        }, seconds);
        return verdict;
    }
}
