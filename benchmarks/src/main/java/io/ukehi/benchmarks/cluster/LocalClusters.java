package io.ukehi.benchmarks.cluster;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Clusters in this process and their clients, which take turns under load and are closed together. */
final class LocalClusters implements AutoCloseable
{
    /** A disk's latency drifts within a second. A p50 does not depend on rare work, so its turns can be short. */
    private static final long LATENCY_TURN_MS = 50;

    private final Path directory;
    private final List<AutoCloseable> open = new ArrayList<>();

    LocalClusters(final Path directory)
    {
        this.directory = directory;
    }

    /** The settings are the defaults, except what the operator changes. It must set the state machine. */
    List<UkehiNode> launch(final int size, final UnaryOperator<NodeContext> settings) throws IOException
    {
        final Path logs = Files.createTempDirectory(directory, "ukehi-bench");
        open.add(() -> OwnDirectory.delete(logs));
        final int[] ports = FreePorts.pick(2 * size);
        final String members = IntStream.range(0, size)
            .mapToObj(i -> i + 1 + "=localhost:" + ports[2 * i] + ":" + ports[2 * i + 1])
            .collect(Collectors.joining(","));
        final List<UkehiNode> nodes = new ArrayList<>();
        for (int id = 1; id <= size; id++)
        {
            nodes.add(UkehiNode.launch(settings.apply(
                new NodeContext().memberId(id).members(members).dataDirectory(logs.resolve("node-" + id)))));
            open.add(nodes.getLast());
        }
        return nodes;
    }

    UkehiClient connect(final List<UkehiNode> cluster, final String sender)
    {
        final UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).useDriverInvoker(true)
            .endpoints(cluster.getFirst().context().members().replaceAll(":\\d+(:\\d+)", "$1")).sender(sender));
        open.add(client);
        return client;
    }

    /** Prints what a feature costs in rate and in latency. The duration is that of the comparison of rates. */
    static void compare(
        final String what,
        final List<ClosedLoop> without,
        final List<ClosedLoop> with,
        final long durationMs,
        final long turnMs)
    {
        final int pairs = (int)Math.max(1, durationMs / (2 * turnMs));
        takeTurns(without, with, Math.max(1, pairs / 2), load -> load.rate(turnMs));
        final double[] rate = takeTurns(without, with, pairs, load -> load.rate(turnMs));
        final int shortPairs = (int)Math.max(1, durationMs / 2 / (2 * LATENCY_TURN_MS));
        final double[] p50 = takeTurns(without, with, shortPairs, load -> load.p50Us(LATENCY_TURN_MS));
        System.out.printf("%s, highest rate:  %,.0f/s without, %,.0f/s with; median ratio of %d pairs %s%n",
            what, rate[0], rate[1], pairs, ratioOf(rate));
        System.out.printf("%s, one in flight: p50 %.0f us without, %.0f us with; median ratio of %d pairs %s%n",
            what, p50[0], p50[1], shortPairs, ratioOf(p50));
    }

    private static String ratioOf(final double[] turns)
    {
        return String.format("%.3f (95 %% interval: %.3f to %.3f)", turns[2], turns[3], turns[4]);
    }

    /**
     * Returns the medians of the first load, of the second, and of their ratio, and then the ends of the 95 %
     * confidence interval of that ratio. Each load goes first in half the pairs, and its clusters alternate.
     */
    static double[] takeTurns(
        final List<ClosedLoop> first,
        final List<ClosedLoop> second,
        final int pairs,
        final ToDoubleFunction<ClosedLoop> measure)
    {
        final double[][] results = new double[3][pairs];
        for (int i = 0; i < pairs; i++)
        {
            for (final int side : new int[]{i % 2, 1 - i % 2})
            {
                results[side][i] = measure.applyAsDouble((0 == side ? first : second).get(i / 2 % first.size()));
            }
            results[2][i] = results[1][i] / results[0][i];
        }
        // Each pair lies below the true median with a chance of one half, so the interval needs no model of the noise.
        final int outside = (int)Math.max(0, Math.round((pairs - 1.96 * Math.sqrt(pairs)) / 2) - 1);
        final double[] ratios = DoubleStream.of(results[2]).sorted().toArray();
        return DoubleStream.concat(Stream.of(results).mapToDouble(values -> ClosedLoop.median(values, pairs)),
            DoubleStream.of(ratios[outside], ratios[pairs - 1 - outside])).toArray();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(open.reversed());
        open.clear();
    }
}
