package io.ukehi.benchmarks.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.cli.load.LoadResult;
import io.ukehi.internal.cli.load.MachineWatch;
import io.ukehi.internal.cli.load.WarmUp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.agrona.concurrent.IdleStrategy;

/**
 * A client's process of {@link SideProcesses}. The first one starts the members. Each ends with its standard input.
 * Each line there has the arguments of {@link Side.Load#run}, and is answered with the components of a
 * {@link Side.Turn}.
 * <p>
 * The arguments are the system, the number of this process, the number of its {@link ManyClients} or 0 for the system's
 * single client, the bytes of a command, and the settings.
 */
final class SideMain
{
    /** Sets the answers apart from what the JVM and the libraries print. */
    static final String ANSWER = "= ";

    private interface Step
    {
        void run() throws IOException;
    }

    private SideMain()
    {
    }

    public static void main(final String[] args) throws Exception
    {
        // A thread that a failed launch leaves behind would keep this process alive, and its parent waiting.
        Thread.currentThread().setUncaughtExceptionHandler((thread, thrown) ->
        {
            thrown.printStackTrace();
            System.exit(1);
        });
        NodeLogs.showOnlyProblems();
        final EchoSystem system = Systems.compared(args[0]);
        final int clientCount = Integer.parseInt(args[2]);
        final int length = Integer.parseInt(args[3]);
        final ClusterSettings settings = ClusterSettings.parse(List.of(args).subList(4, args.length));
        if ("0".equals(args[1]))
        {
            try (EchoCluster cluster = EchoCluster.launchOrRetry(system, settings, true))
            {
                if (clientCount > 0)
                {
                    final long startNs = System.nanoTime();
                    cluster.connectMany(clientCount);
                    System.out.printf(Locale.ROOT, "%d clients have connected one after the other in %,d ms%n",
                        clientCount, NANOSECONDS.toMillis(System.nanoTime() - startNs));
                }
                serve(cluster, settings, length, () -> system.deleteOldLog(settings));
            }
        }
        else
        {
            final EchoCluster cluster = EchoCluster.join(system, settings, clientCount);
            serve(cluster, settings, length, () -> {});
            cluster.closeClient();
        }
        System.exit(0);
    }

    private static void serve(
        final EchoCluster cluster, final ClusterSettings settings, final int length, final Step beforeLoad)
        throws IOException
    {
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        System.out.println(ANSWER);
        for (String line = in.readLine(); null != line; line = in.readLine())
        {
            beforeLoad.run();
            cluster.awaitLeader();
            final long term = cluster.term();
            final LoadResult result = load(cluster, settings, length, line.split(" "));
            cluster.checkRunning();
            System.out.printf(Locale.ROOT, "%s%f %f %f %f %f %f %f %b %b%n", ANSWER, result.perSecond(),
                result.micros(50), result.micros(99), result.micros(99.9), result.cpuNsPerCommand(),
                result.machine().compilerShare(), result.machine().stillShare(), term == cluster.term(),
                0 == result.unanswered() && result.perSecond() > 0);
        }
    }

    private static LoadResult load(
        final EchoCluster cluster, final ClusterSettings settings, final int length, final String[] words)
    {
        final int perSecond = Integer.parseInt(words[1]);
        final long leadInNs = MILLISECONDS.toNanos(Long.parseLong(words[2]));
        final long measuredNs = MILLISECONDS.toNanos(Long.parseLong(words[3]));
        final boolean isPaced = Boolean.parseBoolean(words[4]);
        final EchoClient client = isPaced ? new PacedClient(cluster, System::nanoTime) : cluster;
        // At most rates the next command is due before a thread could wake up.
        final IdleStrategy idle = perSecond > 0 ? settings.newIdleStrategy() : cluster.idleStrategy();
        // A relay counts as the members do.
        final List<ProcessHandle> others = ProcessHandle.current().descendants().toList();
        try (MachineWatch machine = new MachineWatch(WarmUp.fixed(leadInNs), others, settings.directories()))
        {
            final LoadGenerator load = new LoadGenerator(client, length, idle, LoadObserver.NONE).watchedBy(machine);
            return perSecond > 0 ?
                load.sleepingWith(cluster.idleStrategy()).openLoop(perSecond, leadInNs, measuredNs) :
                load.closedLoop(Integer.parseInt(words[0]), leadInNs, measuredNs);
        }
    }
}
