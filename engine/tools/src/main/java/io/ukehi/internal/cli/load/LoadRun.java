package io.ukehi.internal.cli.load;

import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.kv.KvCodec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options of one load on a running cluster, and its run. {@code ukehi load} and {@code ukehi bench load} share it,
 * so every system gets the same load and has the same output.
 */
public final class LoadRun
{
    private static final int MAX_OUTSTANDING = ClientContext.MAX_OUTSTANDING_DEFAULT;
    private static final int MAX_RATE = 100_000_000;
    private static final int WARM_UP_DEFAULT_S = 10;
    /** A later time is more likely a mistake, such as another time zone. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);
    /** Clients with the same {@code --at} begin and end some tenths of a second apart, because their JVMs are cold. */
    private static final long SPREAD_MS = 1_000;

    @Option(
        names = "--outstanding",
        paramLabel = "N",
        description = "Closed loop: keeps this many requests in flight. 1 gives the lowest latency, some thousands " +
            "the highest rate. Default: 1.")
    private Integer outstanding;

    @Option(
        names = "--rate",
        paramLabel = "PER_SECOND",
        description = "Open loop: this many requests are due each second, even if earlier ones have no answer yet.")
    private Integer rate;

    @Option(
        names = "--length",
        paramLabel = "BYTES",
        description = "The length of each command, or of each value of the store. Default: ${DEFAULT-VALUE}.")
    private int length = 64;

    @Option(
        names = "--duration",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        description = "How long to measure. Default: ${DEFAULT-VALUE}.")
    private int seconds = 30;

    @Option(
        names = "--warm-up",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        description = "How long the load runs before that, while the JVMs compile their code. Default: " +
            WARM_UP_DEFAULT_S + ".")
    private Integer warmUpSeconds;

    @Option(
        names = "--at",
        paramLabel = "TIME",
        description = "Warms up until this time, so that several clients with synchronised clocks measure " +
            "together: 14:30:00 in this machine's time zone, or seconds since 1970 as from \"date +%%s\".")
    private String at;

    @Mixin
    private LoadOutput output;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** Checks the options. Call it first. */
    public void prepare()
    {
        require(null == rate || null == outstanding, "Give either --rate or --outstanding");
        require(null == at || null == warmUpSeconds, "Give either --warm-up or --at, until which the load warms up");
        require(null == rate || rate >= 1 && rate <= MAX_RATE, "--rate must be 1 to " + MAX_RATE);
        require(null == outstanding || outstanding >= 1 && outstanding <= MAX_OUTSTANDING,
            "--outstanding must be 1 to " + MAX_OUTSTANDING);
        require(length >= LoadGenerator.STAMP_LENGTH && length <= KvCodec.MAX_VALUE_LENGTH,
            "--length must be " + LoadGenerator.STAMP_LENGTH + " to " + KvCodec.MAX_VALUE_LENGTH);
        require(seconds >= 1, "--duration must be 1 second or more");
        warmUpNs();
        output.prepare();
    }

    /** Refuses the command line with a message, unless a condition holds. */
    public void require(final boolean isRight, final String message)
    {
        if (!isRight)
        {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    /** Bytes of a command or value. */
    public int length()
    {
        return length;
    }

    /** Requests in flight in a closed loop; 0 in an open one. */
    public int outstanding()
    {
        return null != rate ? 0 : null == outstanding ? 1 : outstanding;
    }

    private long warmUpNs()
    {
        if (null == at)
        {
            return TimeUnit.SECONDS.toNanos(null == warmUpSeconds ? WARM_UP_DEFAULT_S : warmUpSeconds);
        }
        final ZonedDateTime now = ZonedDateTime.now();
        final Duration wait = Duration.between(now.toInstant(), instantOf(at.strip(), now));
        require(wait.isPositive() && wait.compareTo(LONGEST_WAIT) <= 0, "--at must be within the next " +
            LONGEST_WAIT.toMinutes() + " minutes; on this machine it is now " +
            now.format(DateTimeFormatter.ofPattern("HH:mm:ss")) + ", or " + now.toEpochSecond());
        return wait.toNanos();
    }

    private Instant instantOf(final String time, final ZonedDateTime now)
    {
        if (time.matches("\\d{1,12}"))
        {
            return Instant.ofEpochSecond(Long.parseLong(time));
        }
        try
        {
            final ZonedDateTime today = now.with(LocalTime.parse(time, DateTimeFormatter.ofPattern("H:mm[:ss]")));
            return (today.isBefore(now) ? today.plusDays(1) : today).toInstant();
        }
        catch (final DateTimeParseException ex)
        {
            throw new ParameterException(
                spec.commandLine(), "--at: '" + time + "' is no time: write 14:30:00, or seconds since 1970", ex);
        }
    }

    /**
     * Runs the load, and prints and saves its result. After a signal the result is that of the time until then.
     *
     * @param system    such as "ukehi".
     * @param cluster   the same text for all clients of one cluster.
     * @param operation such as "puts".
     * @return whether the cluster has answered every request.
     */
    public boolean run(
        final EchoClient client, final String system, final String cluster, final String operation,
        final StopSignal stop) throws IOException
    {
        final LoadReport.Work work = new LoadReport.Work(system, cluster, operation, length);
        final int perSecond = null == rate ? 0 : rate;
        final int window = outstanding();
        System.out.println(LoadReport.title(work, window, perSecond));
        // At a rate the next command is due before a sleeping thread could wake up.
        final IdleStrategy own = 0 == window ? null : client.idleStrategy();
        final LoadMonitor monitor;
        final LoadResult result;
        final long warmUpNs = warmUpNs();
        try (ExecutorService printer = Executors.newSingleThreadExecutor();
            MachineWatch machine = new MachineWatch(WarmUp.fixed(warmUpNs), List.of(), List.of()))
        {
            monitor = new LoadMonitor(client, seconds, System.out, printer, stop::isAsked);
            final LoadGenerator load =
                new LoadGenerator(client, length, null == own ? YieldingIdleStrategy.INSTANCE : own, monitor)
                .watchedBy(machine);
            final long measureNs = TimeUnit.SECONDS.toNanos(seconds);
            result = 0 == window ?
                load.openLoop(perSecond, warmUpNs, measureNs) : load.closedLoop(window, warmUpNs, measureNs);
        }
        System.out.println();
        if (monitor.isSilent())
        {
            System.out.println("The load has ended early: no answer came for " + LoadMonitor.SILENCE_LIMIT_S + " s.");
        }
        if (0 == result.durationNs())
        {
            System.out.println("There is no result, because the load has ended during the warm-up.");
            return false;
        }
        output.write(List.of(new LoadReport(work, List.of(UUID.randomUUID().toString()), window, perSecond,
            result.perSecond(), result.unanswered(), result.machine().stillShare(), result.histogram(),
            monitor.timeline(result.durationNs()))));
        return !monitor.isSilent() && 0 == result.unanswered() && result.histogram().getTotalCount() > 0;
    }

    /**
     * Gives the other clients with the same {@code --at} a second to finish. Further commands would raise their
     * latency, and would make a report conclude from the log that the loads did not run together.
     */
    public void awaitOtherClients(final StopSignal stop) throws InterruptedException
    {
        if (null != at)
        {
            stop.await(SPREAD_MS);
        }
    }
}
