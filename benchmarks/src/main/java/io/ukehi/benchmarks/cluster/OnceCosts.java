package io.ukehi.benchmarks.cluster;

import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.log.Durability;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ukehi bench once}: what a sender's name and a request key cost, on clusters of three with default settings.
 * <p>
 * A machine's speed drifts by more than a name costs. So the commands with and without a name take short turns on one
 * cluster, and the result is the median of the ratios of neighbouring turns. Keys also cost snapshots, which would fall
 * into the other side's turns. So they get a cluster of their own, and turns that are longer than a snapshot.
 */
@Command(
    name = "once",
    description = "Measures what a sender's name and a request key cost.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class OnceCosts implements Callable<Integer>
{
    private static final int MEMBERS = 3;
    private static final int COMMAND_LENGTH = 64;
    private static final int KEY_LENGTH = 16;
    private static final long NAME_TURN_MS = 100;
    private static final long KEY_TURN_MS = 2500;

    /** What can be measured. */
    enum Part
    {
        NAME, KEY, MEMORY
    }

    @Option(names = "--parts", split = ",", defaultValue = "NAME,KEY,MEMORY",
        description = "What to measure: ${COMPLETION-CANDIDATES}.")
    private List<Part> parts;

    @Option(names = "--seconds", defaultValue = "40",
        description = "Seconds for each comparison of rates. A comparison of latencies and the warm-up take half each.")
    private int seconds;

    @Option(names = "--keys", split = ",", defaultValue = "1000000,10000000",
        description = "Numbers of keys at which the memory is measured, rising.")
    private List<Long> keyCounts;

    @Option(names = "--directory", description = "Where the logs are. Default: the directory for temporary files.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    private LocalClusters clusters;

    @Override
    public Integer call() throws IOException
    {
        clusters = new LocalClusters(directory);
        for (final Part part : parts)
        {
            try
            {
                switch (part)
                {
                    case NAME -> compareName();
                    case KEY -> compareKey();
                    case MEMORY -> measureMemory();
                }
            }
            finally
            {
                clusters.close();
            }
        }
        return 0;
    }

    private void compareName() throws IOException
    {
        final List<UkehiNode> cluster = launch(MEMBERS, context -> context);
        compare("a name", new Load(clusters.connect(cluster, null), null),
            new Load(clusters.connect(cluster, "bench"), Part.NAME), NAME_TURN_MS);
    }

    /** The table has the keys of one second, so it forgets as many keys as it gets. */
    private void compareKey() throws IOException
    {
        final UnaryOperator<NodeContext> keys =
            context -> context.keysLimit(1L << 30).keysRetention(Duration.ofSeconds(1));
        compare("a key", new Load(clusters.connect(launch(MEMBERS, keys), null), null),
            new Load(clusters.connect(launch(MEMBERS, keys), null), Part.KEY), KEY_TURN_MS);
    }

    private void compare(final String what, final Load without, final Load with, final long turnMs)
    {
        LocalClusters.compare(what, List.of(without), List.of(with), TimeUnit.SECONDS.toMillis(seconds), turnMs);
    }

    private void measureMemory() throws IOException
    {
        final long limit = 256 * keyCounts.getLast();
        final List<UkehiNode> alone =
            launch(1, context -> context.keysLimit(limit).durability(Durability.ASYNC));
        final UkehiClient client = clusters.connect(alone, null);
        // The log, the streams and the compilers take their memory before the first key.
        new Load(client, null).rate(TimeUnit.SECONDS.toMillis(5));
        final long before = anonymousBytes();
        final Load load = new Load(client, Part.KEY);
        for (final long count : keyCounts)
        {
            load.run(ClosedLoop.MANY, count - load.sentCount, Long.MAX_VALUE / 2);
            final UkehiNode node = alone.getFirst();
            System.out.printf("%,d keys of %d bytes with replies of %d: %.1f bytes each against the limit, and the " +
                "process has grown by %.1f bytes each%n", count, KEY_LENGTH, COMMAND_LENGTH,
                (double)node.counter(NodeCounters.Kind.KEY_BYTES) / node.counter(NodeCounters.Kind.KEY_COUNT),
                (double)(anonymousBytes() - before) / count);
        }
    }

    /** Resident memory without files, from Linux. */
    private static long anonymousBytes() throws IOException
    {
        return 1024 * Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter(line -> line.startsWith("RssAnon:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
    }

    private List<UkehiNode> launch(final int size, final UnaryOperator<NodeContext> settings) throws IOException
    {
        return clusters.launch(size, context -> settings.apply(context.stateMachine(new EchoStateMachine(false))));
    }

    private static final class Load extends ClientLoop
    {
        /** Null for commands with neither number nor key. */
        private final Part kind;
        private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
        private final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);

        Load(final UkehiClient client, final Part kind)
        {
            super(client);
            this.kind = kind;
        }

        @Override
        long offer()
        {
            if (Part.KEY == kind)
            {
                key.putLong(0, sentCount);
                return client.offer(key, 0, KEY_LENGTH, command, 0, COMMAND_LENGTH);
            }
            return null == kind ?
                client.offer(command, 0, COMMAND_LENGTH) : client.offer(sentCount + 1, command, 0, COMMAND_LENGTH);
        }
    }
}
