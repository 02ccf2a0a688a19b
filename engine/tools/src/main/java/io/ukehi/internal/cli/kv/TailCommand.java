package io.ukehi.internal.cli.kv;

import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.kv.KvCommand;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.tap.LogGoneException;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.time.Instant;
import java.util.Map;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ukehi tail}: the store's commands as they are applied. */
@Command(
    name = "tail",
    description = "Prints the commands that the key-value store applies, as they are applied: index, time, " +
        "operation, key and value, separated by tabs, with control characters escaped. With several groups, each " +
        "line begins with its group. Runs until it is interrupted.")
public final class TailCommand extends FollowingCommand implements LogListener
{
    @Spec
    private CommandSpec spec;
    @Override
    public Integer call()
    {
        if (count < 1)
        {
            throw new ParameterException(spec.commandLine(), "--count must be 1 or more");
        }
        try
        {
            return follow(contexts(), this::open);
        }
        catch (final LogGoneException ex)
        {
            throw new IllegalStateException("the log begins at index " + ex.firstIndex() + ": use --from " +
                ex.firstIndex() + ", or \"ukehi export\" for the present state");
        }
    }

    private Source open(final ClientContext context)
    {
        final LogSubscriber log =
            LogSubscriber.from(context, null == from ? Position.ofIndex(LogSubscriber.NEXT) : from);
        return new Source(() -> log.poll(this),
            () -> log.memberId() > 0 ? null : "no member sends its log:" + log.describeMembers(), log::position, log);
    }

    @Override
    public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        final Map<String, Object> fields =
            Output.object("index", header.index(), "time", Instant.ofEpochSecond(0, header.clusterTimeNs()));
        fields.putAll(fieldsOf(KvCommand.read(buffer, offset, length)));
        print(fields);
    }

    private static Map<String, Object> fieldsOf(final KvCommand command)
    {
        return Output.object(
            "operation", command.operation(), "key", 0 == command.key().length ? null : command.key(),
            "value", command.value(),
            "parts", command.parts().isEmpty() ? null : command.parts().stream().map(TailCommand::fieldsOf).toList());
    }
}
