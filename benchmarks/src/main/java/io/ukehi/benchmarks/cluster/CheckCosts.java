package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.LedgerKind;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ukehi bench checks}: what the checks in the log cost. Two clusters of three take turns, one with the default
 * settings and one without checks. A turn is longer than the interval, so that each one has a check.
 */
@Command(
    name = "checks",
    description = "Measures what the checks of the state cost, for an echo and for a ledger on records.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class CheckCosts implements Callable<Integer>
{
    private static final int MEMBERS = 3;
    private static final int COMMAND_LENGTH = 64;
    private static final int ACCOUNTS = 10_000;
    private static final long TURN_MS = 1100;

    @Option(names = "--seconds", defaultValue = "60",
        description = "Seconds for each comparison of rates. A comparison of latencies and the warm-up take half each.")
    private int seconds;

    @Option(names = "--directory", description = "Where the logs are. Default: the directory for temporary files.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws IOException
    {
        compare("the echo", () -> new EchoStateMachine(false), CheckCosts::echoes);
        compare("records", LedgerKind.RECORDS::create,
            client -> LedgerRates.transfers(client, LedgerKind.RECORDS, ACCOUNTS));
        return 0;
    }

    private void compare(
        final String name, final Supplier<StateMachine> machine, final Function<UkehiClient, ClosedLoop> load)
        throws IOException
    {
        try (LocalClusters clusters = new LocalClusters(directory))
        {
            final List<ClosedLoop> without = new ArrayList<>();
            final List<ClosedLoop> with = new ArrayList<>();
            final List<UkehiNode> checked = new ArrayList<>();
            // Two clusters of each kind in this order, so that neither kind gains from being launched first.
            for (final boolean hasChecks : new boolean[]{false, true, true, false})
            {
                final List<UkehiNode> cluster = clusters.launch(MEMBERS,
                    context -> (hasChecks ? context : context.checkIntervalNs(0)).stateMachine(machine.get()));
                (hasChecks ? with : without).add(load.apply(clusters.connect(cluster)));
                checked.addAll(hasChecks ? cluster : List.of());
            }
            LocalClusters.compare("checks of " + name, without, with, TimeUnit.SECONDS.toMillis(seconds), TURN_MS);
            if (checked.stream().anyMatch(node -> 0 == node.counter(NodeCounters.Kind.CHECKED_INDEX)))
            {
                throw new IllegalStateException(
                    "no check has run: remove the setting " + NodeContext.CHECK_INTERVAL_PROP_NAME);
            }
        }
    }

    private static ClosedLoop echoes(final UkehiClient client)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
        return new ClientLoop(client)
        {
            @Override
            protected long offer()
            {
                return client.offer(command, 0, COMMAND_LENGTH);
            }
        };
    }
}
