package io.ukehi.internal.cli;

import io.ukehi.client.MemberStatus;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.SecondsConverter;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ukehi top}: the status of the members and the rate of entries, again and again. */
@Command(
    name = "top",
    description = "Shows the members and how many entries the cluster commits, until it is interrupted.")
final class TopCommand extends ClusterCommand
{
    /** Begins at the top left, and clears what is below. */
    private static final String CLEAR = "\u001b[H\u001b[J";

    @Spec
    private CommandSpec spec;

    @Option(
        names = "--interval",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        defaultValue = "1",
        description = "Time between two updates. Default: ${DEFAULT-VALUE}.")
    private int intervalSeconds;

    @Option(names = "--count", paramLabel = "N", description = "Exits after this many updates.")
    private int count = Integer.MAX_VALUE;

    @Override
    public Integer call() throws InterruptedException
    {
        if (intervalSeconds < 1 || count < 1)
        {
            throw new ParameterException(spec.commandLine(), "--interval and --count must be 1 or more");
        }
        // Elsewhere, as in a file, the control characters would be noise.
        final boolean isTerminal = Help.Ansi.AUTO.enabled();
        try (StatusSource source = new StatusSource(cluster))
        {
            final Map<Integer, Long> committed = new HashMap<>();
            long lookedNs = 0;
            for (int i = 0; i < count; i++)
            {
                TimeUnit.SECONDS.sleep(0 == i ? 0 : intervalSeconds);
                final List<StatusSource.Group> groups = source.read();
                final long nowNs = System.nanoTime();
                System.out.print(isTerminal && !output.isJson() ? CLEAR : "");
                for (final StatusSource.Group group : groups)
                {
                    final long before = committed.getOrDefault(group.id(), -1L);
                    final long index =
                        group.status().members().stream().mapToLong(MemberStatus::commitIndex).max().orElse(before);
                    if (!output.isJson())
                    {
                        printHead(group.status().leaderId(), before < 0 ? -1 : index - before, nowNs - lookedNs);
                    }
                    StatusCommand.print(group, groups.size() > 1, output);
                    committed.put(group.id(), index);
                }
                lookedNs = nowNs;
            }
        }
        return 0;
    }

    /** @param entries committed since the last update; negative if that is unknown. */
    private static void printHead(final int leaderId, final long entries, final long elapsedNs)
    {
        System.out.println(LocalTime.now().truncatedTo(ChronoUnit.SECONDS) +
            (leaderId > 0 ? "  member " + leaderId + " leads" : "  NO LEADER") +
            (entries < 0 ? "" : String.format("  %,d entries committed a second",
            entries * TimeUnit.SECONDS.toNanos(1) / Math.max(1, elapsedNs))));
    }
}
