package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import io.ukehi.benchmarks.LedgerKind;
import io.ukehi.client.UkehiClient;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ukehi bench ledgers}: the highest rates of transfers in each {@link LedgerKind}, on clusters of three with
 * default settings. A machine's speed drifts, so each ledger takes turns with the handwritten one, and the result is
 * the median of the ratios of neighbouring turns. The client encodes each command and decodes each reply.
 */
@Command(
    name = "ledgers",
    description = "Compares ledgers on tables and on records with a handwritten one.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class LedgerRates implements Callable<Integer>
{
    private static final int MEMBERS = 3;
    private static final long TURN_MS = 500;

    @Option(names = "--seconds", defaultValue = "20",
        description = "Seconds for each of the two comparisons. Its warm-up takes half as long.")
    private int seconds;

    @Option(names = "--accounts", defaultValue = "10000", description = "Number of accounts, 2 to 1048576.")
    private int accounts;

    @Option(names = "--directory", description = "Where the logs are. Default: the directory for temporary files.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws IOException
    {
        final int pairs = (int)Math.max(1, TimeUnit.SECONDS.toMillis(seconds) / (2 * TURN_MS));
        for (final LedgerKind kind : List.of(LedgerKind.FLYWEIGHTS, LedgerKind.RECORDS))
        {
            try (LocalClusters clusters = new LocalClusters(directory))
            {
                final ClosedLoop handwritten = launch(clusters, LedgerKind.HANDWRITTEN);
                final ClosedLoop other = launch(clusters, kind);
                LocalClusters.takeTurns(
                    List.of(handwritten), List.of(other), Math.max(1, pairs / 2), load -> load.rate(TURN_MS));
                final Turns<Double> rates =
                    LocalClusters.takeTurns(List.of(handwritten), List.of(other), pairs, load -> load.rate(TURN_MS));
                System.out.printf("%s: %,.0f/s beside %,.0f/s handwritten; median ratio of %d pairs %.3f%n",
                    kind.name().toLowerCase(Locale.ROOT), rates.median(1, Double::doubleValue),
                    rates.median(0, Double::doubleValue), pairs, rates.ratio(1, 0, Double::doubleValue).median());
            }
        }
        return 0;
    }

    private ClosedLoop launch(final LocalClusters clusters, final LedgerKind kind) throws IOException
    {
        final List<UkehiNode> cluster = clusters.launch(MEMBERS, context -> context.stateMachine(kind.create()));
        return transfers(clusters.connect(cluster), kind, accounts);
    }

    /** Opens the accounts, and returns the load of transfers between them. */
    static ClosedLoop transfers(final UkehiClient client, final LedgerKind kind, final int accounts)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[LedgerKind.MAX_COMMAND_LENGTH]);
        final ClosedLoop load = new ClientLoop(client)
        {
            @Override
            protected long offer()
            {
                return client.offer(command, 0, kind.encode(sentCount, accounts, command, 0));
            }

            @Override
            void check(final DirectBuffer reply, final int offset, final int length)
            {
                kind.check(reply, offset, length);
            }
        };
        load.run(ClosedLoop.MANY, 2L * accounts, Long.MAX_VALUE / 2);
        return load;
    }
}
