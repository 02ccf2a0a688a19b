package io.ukehi.internal.store;

import io.ukehi.client.ClientContext;
import io.ukehi.internal.options.ClusterCommand;
import io.ukehi.kv.KvCommand;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.tap.LogGoneException;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ukehi tail}: the store's commands as they are applied. */
@Command(
    name = "tail",
    description = "Prints the commands that the key-value store applies, as they are applied: index, time, " +
        "operation, key and value, separated by tabs, with control characters escaped. Ends when it is interrupted.",
    mixinStandardHelpOptions = true)
public final class TailCommand extends ClusterCommand implements LogListener
{
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    @Option(
        names = "--from",
        paramLabel = "INDEX",
        converter = PositionConverter.class,
        description = "Begins with the command at this index of the log, or at a position. Default: the next one.")
    private Position from = Position.ofIndex(LogSubscriber.NEXT);

    @Option(names = "--positions", description = "Begins each line with the position behind it, for --from.")
    private boolean isPositioned;

    @Option(names = "--count", paramLabel = "N", description = "Ends after so many commands.")
    private long count = Long.MAX_VALUE;

    @Spec
    private CommandSpec spec;
    private LogSubscriber reader;
    private long printed;

    @Override
    public Integer call()
    {
        if (count < 1)
        {
            throw new ParameterException(spec.commandLine(), "--count must be 1 or more");
        }
        final ClientContext context = cluster.context();
        try (LogSubscriber subscriber = LogSubscriber.from(context, from))
        {
            reader = subscriber;
            long silentNs = 0;
            while (printed < count && !System.out.checkError())
            {
                subscriber.poll(this, WAIT_NS);
                silentNs = subscriber.memberId() > 0 ? 0 : silentNs + WAIT_NS;
                if (silentNs > cluster.timeoutNs())
                {
                    throw new IllegalStateException("no member sends its log:" + subscriber.describeMembers());
                }
            }
            return 0;
        }
        catch (final OtherHistoryException ex)
        {
            throw new IllegalStateException(ex.getMessage());
        }
        catch (final LogGoneException ex)
        {
            throw new IllegalStateException("the log begins at index " + ex.firstIndex() + ": use --from " +
                ex.firstIndex() + ", or \"ukehi export\" for the present state");
        }
    }

    @Override
    public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        if (printed == count)
        {
            return;
        }
        printed++;
        final KvCommand command = KvCommand.read(buffer, offset, length);
        final Instant time = Instant.ofEpochSecond(0, header.clusterTimeNs());
        final byte[] line = output.isJson() ?
            ScanFormat.command(header.index(), time, command) : ScanFormat.commandText(header.index(), time, command);
        Terminal.print(isPositioned ? ScanFormat.positioned(reader.position(), output.isJson(), line) : line);
        System.out.flush();
    }
}
