package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Terminal;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import picocli.CommandLine.Option;

/** A command that prints what happens in all groups, a line for each event. Several groups have no common order. */
abstract class FollowingCommand extends ClusterCommand
{
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    @Option(
        names = "--from",
        paramLabel = "INDEX",
        converter = PositionConverter.class,
        description = "Begins at this index of the log, which is a change's revision, or at a position. Default: " +
            "with what happens next.")
    Position from;

    @Option(names = "--positions", description = "Begins each line with the position after it, for --from.")
    private boolean isPositioned;

    @Option(names = "--count", paramLabel = "N", description = "Exits after this many lines.")
    long count = Long.MAX_VALUE;

    private final List<Source> sources = new ArrayList<>();
    private final Terminal.Lines lines = new Terminal.Lines();
    private int polled;

    /**
     * The events of one group.
     *
     * @param poll    prints what has come, and returns the work done.
     * @param problem says why nothing can come at this moment; null if all is well.
     */
    record Source(IntSupplier poll, Supplier<String> problem, Supplier<Position> position, AutoCloseable resource)
    {
    }

    /** An index belongs to one group. */
    final List<ClientContext> contexts()
    {
        return null == from ? cluster.contexts() : List.of(cluster.context());
    }

    final int follow(final List<ClientContext> contexts, final Function<ClientContext, Source> opener)
    {
        try
        {
            contexts.forEach(context -> sources.add(opener.apply(context)));
            final long[] heardNs = new long[sources.size()];
            Arrays.fill(heardNs, System.nanoTime());
            while (count > 0 && !System.out.checkError())
            {
                int workCount = 0;
                for (polled = 0; polled < sources.size(); polled++)
                {
                    workCount += sources.get(polled).poll.getAsInt();
                    lines.flush();
                    final String problem = sources.get(polled).problem.get();
                    heardNs[polled] = null == problem ? System.nanoTime() : heardNs[polled];
                    if (null != problem && System.nanoTime() - heardNs[polled] > cluster.timeoutNs())
                    {
                        throw new IllegalStateException((sources.size() > 1 ? "group " + polled + ": " : "") + problem);
                    }
                }
                LockSupport.parkNanos(0 == workCount ? PAUSE_NS : 0);
            }
            return 0;
        }
        catch (final OtherHistoryException ex)
        {
            throw new IllegalStateException(ex.getMessage());
        }
        finally
        {
            lines.flush();
            CloseHelper.closeAll(sources.stream().map(Source::resource).toList());
        }
    }

    /** Prints a line of the source that is being polled. */
    final void print(final Map<String, Object> fields)
    {
        if (count > 0)
        {
            count--;
            final Map<String, Object> line = Output.object("groupId", sources.size() > 1 ? polled : null,
                "position", isPositioned ? sources.get(polled).position.get() : null);
            line.putAll(fields);
            lines.print((output.isJson() ? ScanFormat.JSON : ScanFormat.ESCAPED).line(line));
        }
    }
}
