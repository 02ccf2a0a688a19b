package io.ukehi.benchmarks.cluster;

import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.log.Durability;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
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
    private static final int MANY = 4096;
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

    private final List<AutoCloseable> open = new ArrayList<>();

    @Override
    public Integer call() throws IOException
    {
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
                CloseHelper.closeAll(open.reversed());
                open.clear();
            }
        }
        return 0;
    }

    private void compareName() throws IOException
    {
        final List<UkehiNode> cluster = launch(MEMBERS, context -> context);
        compare("a name", new Load(connect(cluster, null), null), new Load(connect(cluster, "bench"), Part.NAME),
            NAME_TURN_MS);
    }

    /** The table has the keys of one second, so it forgets as many keys as it gets. */
    private void compareKey() throws IOException
    {
        final UnaryOperator<NodeContext> keys =
            context -> context.keysLimit(1L << 30).keysRetention(Duration.ofSeconds(1));
        compare("a key", new Load(connect(launch(MEMBERS, keys), null), null),
            new Load(connect(launch(MEMBERS, keys), null), Part.KEY), KEY_TURN_MS);
    }

    private void compare(final String what, final Load without, final Load with, final long turnMs)
    {
        final int pairs = (int)Math.max(1, TimeUnit.SECONDS.toMillis(seconds) / (2 * turnMs));
        takeTurns(without, with, Math.max(1, pairs / 2), load -> load.rate(turnMs));
        final double[] rate = takeTurns(without, with, pairs, load -> load.rate(turnMs));
        final double[] p50 = takeTurns(without, with, Math.max(1, pairs / 2), load -> load.p50Us(turnMs));
        System.out.printf("%s, highest rate:  %,.0f/s without, %,.0f/s with; median ratio of %d pairs %.3f%n",
            what, rate[0], rate[1], pairs, rate[2]);
        System.out.printf("%s, one in flight: p50 %.0f us without, %.0f us with; median ratio of %d pairs %.3f%n",
            what, p50[0], p50[1], Math.max(1, pairs / 2), p50[2]);
    }

    /** Returns the medians of the first load, of the second, and of their ratio. Each goes first in half the pairs. */
    private static double[] takeTurns(
        final Load first, final Load second, final int pairs, final ToDoubleFunction<Load> measure)
    {
        final double[][] results = new double[3][pairs];
        for (int i = 0; i < pairs; i++)
        {
            for (final int side : new int[]{i % 2, 1 - i % 2})
            {
                results[side][i] = measure.applyAsDouble(0 == side ? first : second);
            }
            results[2][i] = results[1][i] / results[0][i];
        }
        return Stream.of(results).mapToDouble(values -> median(values, pairs)).toArray();
    }

    private static double median(final double[] values, final int count)
    {
        Arrays.sort(values, 0, count);
        return (values[(count - 1) / 2] + values[count / 2]) / 2;
    }

    private void measureMemory() throws IOException
    {
        final long limit = 256 * keyCounts.getLast();
        final List<UkehiNode> alone =
            launch(1, context -> context.keysLimit(limit).durability(Durability.ASYNC));
        final UkehiClient client = connect(alone, null);
        // The log, the streams and the compilers take their memory before the first key.
        new Load(client, null).rate(TimeUnit.SECONDS.toMillis(5));
        final long before = anonymousBytes();
        final Load load = new Load(client, Part.KEY);
        for (final long count : keyCounts)
        {
            load.run(MANY, count - load.sentCount, Long.MAX_VALUE / 2);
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
        final Path logs = Files.createTempDirectory(directory, "ukehi-bench");
        open.add(() -> IoUtil.delete(logs.toFile(), true));
        final int[] ports = FreePorts.pick(2 * size);
        final String members = IntStream.range(0, size)
            .mapToObj(i -> i + 1 + "=localhost:" + ports[2 * i] + ":" + ports[2 * i + 1])
            .collect(Collectors.joining(","));
        final List<UkehiNode> nodes = new ArrayList<>();
        for (int id = 1; id <= size; id++)
        {
            nodes.add(UkehiNode.launch(settings.apply(new NodeContext().memberId(id).members(members)
                .dataDirectory(logs.resolve("node-" + id)).stateMachine(new EchoStateMachine(false)))));
            open.add(nodes.getLast());
        }
        return nodes;
    }

    private UkehiClient connect(final List<UkehiNode> cluster, final String sender)
    {
        final UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).useDriverInvoker(true)
            .endpoints(cluster.getFirst().context().members().replaceAll(":\\d+(:\\d+)", "$1")).sender(sender));
        open.add(client);
        return client;
    }

    /** A closed loop of commands through one client. */
    private static final class Load implements ReplyListener
    {
        private final UkehiClient client;
        /** Null for commands with neither number nor key. */
        private final Part kind;
        private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
        private final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);
        private long sentCount;
        private long endedCount;

        Load(final UkehiClient client, final Part kind)
        {
            this.client = client;
            this.kind = kind;
        }

        double rate(final long turnMs)
        {
            final long startNs = System.nanoTime();
            return run(MANY, Long.MAX_VALUE / 2, TimeUnit.MILLISECONDS.toNanos(turnMs)) * 1e9 /
                (System.nanoTime() - startNs);
        }

        double p50Us(final long turnMs)
        {
            final double[] latencies = new double[(int)turnMs * 100];
            final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(turnMs);
            int count = 0;
            for (long startNs = System.nanoTime(); 0 == count || startNs - endNs < 0 && count < latencies.length;)
            {
                run(1, 1, Long.MAX_VALUE / 2);
                final long nowNs = System.nanoTime();
                latencies[count++] = (nowNs - startNs) / 1e3;
                startNs = nowNs;
            }
            return median(latencies, count);
        }

        /** Sends until a count or a time is reached, and waits for the replies. Returns the number of commands. */
        long run(final int inFlight, final long maxCount, final long durationNs)
        {
            final long first = sentCount;
            final long endNs = System.nanoTime() + durationNs;
            boolean isSending = true;
            while (isSending || endedCount < sentCount)
            {
                while (isSending && sentCount - endedCount < inFlight && sentCount - first < maxCount && offer() > 0)
                {
                    sentCount++;
                }
                isSending = sentCount - first < maxCount && System.nanoTime() - endNs < 0;
                client.idleStrategy().idle(client.poll(this));
            }
            return sentCount - first;
        }

        private long offer()
        {
            if (Part.KEY == kind)
            {
                key.putLong(0, sentCount);
                return client.offer(key, 0, KEY_LENGTH, command, 0, COMMAND_LENGTH);
            }
            return null == kind ?
                client.offer(command, 0, COMMAND_LENGTH) : client.offer(sentCount + 1, command, 0, COMMAND_LENGTH);
        }

        @Override
        public void onReply(
            final long correlationId,
            final Outcome outcome,
            final ReplyCode code,
            final long index,
            final long token,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            if (ReplyCode.COMMITTED != code)
            {
                throw new IllegalStateException("a command has ended as " + outcome + " with " + code);
            }
            endedCount++;
        }
    }
}
