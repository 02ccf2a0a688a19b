package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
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
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/** Clusters in this process and their clients, which take turns under load and are closed together. */
public final class LocalClusters implements AutoCloseable
{
    /** A disk's latency drifts within a second. A p50 does not depend on rare work, so its turns can be short. */
    private static final long LATENCY_TURN_MS = 50;

    private final Path directory;
    private final List<AutoCloseable> open = new ArrayList<>();

    public LocalClusters(final Path directory)
    {
        this.directory = directory;
    }

    /** The settings are the defaults, except what the operator changes. It must set the state machine. */
    public List<UkehiNode> launch(final int size, final UnaryOperator<NodeContext> settings) throws IOException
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

    UkehiClient connect(final List<UkehiNode> cluster)
    {
        final UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).useDriverInvoker(true)
            .endpoints(endpointsOf(cluster)));
        open.add(client);
        return client;
    }

    public static String endpointsOf(final List<UkehiNode> cluster)
    {
        return cluster.getFirst().context().members().replaceAll(":\\d+(:\\d+)", "$1");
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
        final Turns<Double> rates = takeTurns(without, with, pairs, load -> load.rate(turnMs));
        final int shortPairs = (int)Math.max(1, durationMs / 2 / (2 * LATENCY_TURN_MS));
        final Turns<Double> p50s = takeTurns(without, with, shortPairs, load -> load.p50Us(LATENCY_TURN_MS));
        final ToDoubleFunction<Double> figure = Double::doubleValue;
        System.out.printf("%s, highest rate:  %,.0f/s without, %,.0f/s with; median ratio of %d pairs %s%n",
            what, rates.median(0, figure), rates.median(1, figure), pairs, rates.ratio(1, 0, figure));
        System.out.printf("%s, one in flight: p50 %.0f us without, %.0f us with; median ratio of %d pairs %s%n",
            what, p50s.median(0, figure), p50s.median(1, figure), shortPairs, p50s.ratio(1, 0, figure));
    }

    /** A side with several clusters changes to the next one when each side has gone first once. */
    static Turns<Double> takeTurns(
        final List<ClosedLoop> first,
        final List<ClosedLoop> second,
        final int pairs,
        final ToDoubleFunction<ClosedLoop> measure)
    {
        return Turns.take(
            2, pairs, (side, pair) -> measure.applyAsDouble((0 == side ? first : second).get(pair / 2 % first.size())));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(open.reversed());
        open.clear();
    }
}
