package io.ukehi.internal.cli;

import io.ukehi.cli.UkehiTool;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.ProblemPrinter;
import io.ukehi.internal.cli.common.StandardOutput;
import io.ukehi.internal.cli.kv.ScanCommand;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.cli.trial.DemoLoad;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.SleepingIdleStrategy;
import picocli.CommandLine;

/**
 * The launcher runs this once after a build and keeps what the JVM has loaded and learnt, so that later commands start
 * faster, and nodes are sooner at full speed. It runs a cluster of three, commands that talk to it, a load, and a
 * restart with a snapshot.
 * <p>
 * It does not use {@link UkehiTool}: with that class in the cache, every JVM would open the jars for picocli's
 * exceptions.
 * <p>
 * The nodes listen on free ports. All files are in one directory, which the launcher removes.
 */
final class AotTraining
{
    static final String FAILED = "the training has ended early: ";

    private static final int SIZE = 3;
    private static final int RATE = 10_000;
    private static final int VALUE_LENGTH = 64;
    private static final long LOAD_NS = TimeUnit.MILLISECONDS.toNanos(700);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(10);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private AotTraining()
    {
    }

    /** The argument is an existing directory. Exit code 0 if the cluster stored a value and returned it. */
    public static void main(final String[] args)
    {
        StandardOutput.install();
        final Path directory = Path.of(args[0]);
        final int[] ports = FreePorts.pick(2 * SIZE);
        // Properties have priority over the environment, which may name a real cluster.
        System.setProperty(NodeContext.MEMBER_ID_PROP_NAME, "1");
        System.setProperty(NodeContext.MEMBERS_PROP_NAME, IntStream.rangeClosed(1, SIZE)
            .mapToObj(id -> id + "=localhost:" + ports[id - 1] + ":" + ports[SIZE + id - 1])
            .collect(Collectors.joining(",")));
        System.setProperty(NodeContext.DATA_DIR_PROP_NAME, directory.resolve("node-1").toString());
        System.setProperty(NodeContext.SEGMENT_LENGTH_PROP_NAME, "4m");
        System.setProperty(NodeContext.AERON_DIR_PROP_NAME, directory.resolve("driver-1").toString());
        System.setProperty(ClientContext.ENDPOINTS_PROP_NAME, IntStream.rangeClosed(1, SIZE)
            .mapToObj(id -> id + "=localhost:" + ports[SIZE + id - 1]).collect(Collectors.joining(",")));
        System.setProperty(ClientContext.AERON_DIR_PROP_NAME, directory.resolve("client-driver").toString());

        new Thread(() -> new CommandLine(new NodeCommand()).execute()).start();
        int code = 1;
        try
        {
            launch(2, directory);
            final UkehiNode last = launch(SIZE, directory);
            code = QuickStart.run("put", "key", "value") | QuickStart.run("get", "key") |
                new CommandLine(new ScanCommand()).execute();
            QuickStart.run("status");
            load(last, directory);
        }
        catch (final RuntimeException ex)
        {
            // What the JVM has learnt so far is still worth keeping.
            System.err.println(FAILED + ex);
        }
        finally
        {
            System.exit(code);
        }
    }

    private static UkehiNode launch(final int id, final Path directory)
    {
        return UkehiNode.launch(new NodeContext()
            .logger(new ProblemPrinter())
            .memberId(id)
            .dataDirectoryName(directory.resolve("node-" + id).toString())
            .aeronDirectoryName(directory.resolve("driver-" + id).toString())
            .httpEndpoint("localhost")
            .stateMachine(KvStateMachine.oneOf(SIZE)));
    }

    /** The restarted member recovers its log, loads its snapshot and joins again during the last load. */
    private static void load(final UkehiNode restarted, final Path directory)
    {
        try (UkehiClient client = UkehiClient.connect(ClusterOptions.newClientContext().embeddedDriver(true));
            DemoLoad load = new DemoLoad(client, VALUE_LENGTH))
        {
            final Runnable write = () ->
                load.generator(new SleepingIdleStrategy(PAUSE_NS), LoadObserver.NONE).openLoop(RATE, 0, LOAD_NS);
            write.run();
            client.takeSnapshot(SIZE, SNAPSHOT_TIMEOUT);
            write.run();
            restarted.close();
            launch(SIZE, directory);
            write.run();
        }
    }
}
