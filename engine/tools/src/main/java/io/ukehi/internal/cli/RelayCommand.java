package io.ukehi.internal.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.SenderException;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.client.link.ClientErrors;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.relay.Relay;
import io.ukehi.once.Sender;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ukehi relay}: the options and the exit codes of a {@link Relay}. */
@Command(
    name = "relay",
    description = "Lets a program in any language send commands and queries, and get messages, through Aeron IPC.",
    footer = "Exits with 3 if another process has taken the sender's name.")
final class RelayCommand implements Callable<Integer>
{
    private static final int EXIT_OVERTAKEN = 3;
    /** About a millisecond, in which a program usually sends its next command. */
    private static final int YIELDS = 2000;
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    @Spec
    private CommandSpec spec;

    @Option(names = "--sender", required = true, paramLabel = "NAME",
        description = "The name under which the cluster remembers the program's last number and its replies.")
    private String sender;

    @Option(names = "--aeron-dir", required = true, paramLabel = "DIRECTORY",
        description = "Directory of the media driver that the program uses. Only this user can enter it.")
    private Path directory;

    @Option(names = "--external-driver",
        description = "Uses the media driver that runs in that directory, and launches none.")
    private boolean isDriverExternal;

    @Option(names = "--stream", paramLabel = "ID",
        description = "The stream of the program's requests. Replies have the next id. Default: ${DEFAULT-VALUE}.")
    private int streamId = 9001;

    @Option(names = "--never-sleep", description = "Polls all the time. Otherwise an idle relay sleeps for up to 1 ms.")
    private boolean isNeverSleeping;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call()
    {
        if (!Sender.isName(sender))
        {
            throw new ParameterException(spec.commandLine(), "--sender must have " + Sender.NAME_RULE);
        }
        if (streamId < 1 || Integer.MAX_VALUE == streamId)
        {
            throw new ParameterException(spec.commandLine(), "--stream must be from 1 to " + (Integer.MAX_VALUE - 1));
        }
        try (StopSignal signal = new StopSignal(); RelayLog log = new RelayLog(System.err::println))
        {
            return relay(signal, log);
        }
    }

    private int relay(final StopSignal signal, final RelayLog log)
    {
        final Relay.Settings settings = new Relay.Settings(
            idle -> client(idle, log), directory.toAbsolutePath().toString(), isDriverExternal, streamId,
            cluster.given().conclude().termLength(),
            isNeverSleeping ? new YieldingIdleStrategy() : new BackoffIdleStrategy(0, YIELDS, MIN_PARK_NS, MAX_PARK_NS),
            log);
        try (Relay relay = new Relay(settings, signal::isAsked))
        {
            relay.run();
            return 0;
        }
        catch (final SenderException ex)
        {
            log.accept(ex.getMessage());
            return null == ex.successor() ? 1 : EXIT_OVERTAKEN;
        }
        catch (final NetworkException ex)
        {
            // The commands print this type as one line.
            throw new IllegalStateException(ex.getMessage(), ex);
        }
    }

    /** The first call waits for a member, since only members know whether there are several groups. */
    private ClientContext client(final IdleStrategy idleStrategy, final RelayLog log)
    {
        cluster.idleStrategy(idleStrategy);
        final ClientContext context = cluster.context().sender(sender)
            .errorHandler(ClientErrors.withoutEndOfDriver(error -> log.accept(EventLine.describe(error))));
        // A client with an IPC endpoint launches a driver for UDP by default, although its settings do not say so.
        final boolean hasOwnDriver =
            context.embeddedDriver() || !ClusterOptions.isSet(ClientContext.EMBEDDED_DRIVER_PROP_NAME);
        return context.useDriverInvoker(hasOwnDriver);
    }
}
