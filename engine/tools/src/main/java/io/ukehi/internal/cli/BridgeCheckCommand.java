package io.ukehi.internal.cli;

import io.ukehi.internal.cli.bridge.CheckReport;
import io.ukehi.internal.cli.bridge.CheckSettings;
import io.ukehi.internal.cli.bridge.ServiceCheck;
import io.ukehi.internal.cli.bridge.Workload;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.common.StopSignal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.SemanticVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ukehi bridge check}. As all commands, it must load without the jars of Aeron Cluster. */
@Command(
    name = "check",
    description = {
        "Runs a ClusteredService on three members in this process, through snapshots, restarts and changes of the " +
            "leader. Reports what differs between the members, and what the service uses that Ukehi lacks. Exits " +
            "with 1 if there is a problem, and with 2 if an argument is wrong.",
        "It also exits with 1, without a report, if it could not run, for example because the gateway's port is in " +
            "use. After Ctrl-C it compares nothing. Shutdown hooks of the service get 3 s after the report.",
        "With --output json, isRestoreShown says whether the run shows that the snapshot restores the service. " +
            "With --ingress, the gateway reads Aeron's properties, as \"ukehi bridge gateway\" does."})
final class BridgeCheckCommand implements Callable<Integer>
{
    /** Leaves time to remove the files of a check that has not ended. */
    private static final long STOP_TIMEOUT_MS = ServiceCheck.STOP_WAIT.plusSeconds(3).toMillis();
    private static final long HOOK_WAIT_MS = 3_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Option(
        names = "--service", required = true, paramLabel = "CLASS",
        description = "A ClusteredService, or a Supplier of one, with a constructor without arguments. " +
            "UKEHI_CLASSPATH says where it is.")
    private String service;

    @Option(
        names = "--log", arity = "2", paramLabel = "CLUSTER_DIR ARCHIVE_DIR", hideParamSyntax = true,
        description = "Replays the sessions and messages in the log of a member of Aeron Cluster. Changes none of " +
            "its files.")
    private List<Path> log;

    @Option(
        names = "--limit", paramLabel = "N",
        description = "With --log: the most messages to replay. Default: ${DEFAULT-VALUE}.")
    private int limit = 100_000;

    @Option(
        names = "--ingress", paramLabel = "LIST",
        description = "Instead of --log: starts a gateway for COMMAND at the first of the client's ingressEndpoints: " +
            "0=HOST:PORT,1=... Or at one HOST:PORT, or ipc.")
    private String ingress;

    @Option(names = "--without-security", description = "Allows an --ingress that other hosts can reach.")
    private boolean isWithoutSecurity;

    @Option(
        names = "--phase", paramLabel = "SECONDS", converter = SecondsConverter.class,
        description = "With --ingress: how long a phase lasts from its first message, if the client does not end. " +
            "Default: ${DEFAULT-VALUE}.")
    private int phaseSeconds = 5;

    @Option(
        names = "--timeout", paramLabel = "SECONDS", converter = SecondsConverter.class,
        description = "How long a call of the service may take, or a step may stand still. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds = 30;

    @Option(
        names = "--time-unit", paramLabel = "UNIT",
        description = "Of the service's times: milliseconds, microseconds or nanoseconds. Default: milliseconds.")
    private TimeUnit timeUnit = TimeUnit.MILLISECONDS;

    @Option(
        names = "--app-version", paramLabel = "X.Y.Z",
        description = "The appVersion in the service's context. Default: ${DEFAULT-VALUE}.")
    private String appVersion = "0.0.1";

    @Option(
        names = "--max-message-length", paramLabel = "BYTES",
        description = "The longest message to a client, as in ServiceBridge.maxMessageLength. Default: 1024000.")
    private Integer maxMessageLength;

    @Option(
        names = "--share", paramLabel = "PACKAGE",
        description = "Loads this package once for all members, as a library with native code needs. May be repeated.")
    private List<String> sharedPackages = new ArrayList<>();

    @Parameters(
        paramLabel = "COMMAND",
        description = "With --ingress, after --: the client program. It is started again for each phase if it has " +
            "ended.")
    private List<String> command = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        require(null == log ? null != ingress && !command.isEmpty() : null == ingress && command.isEmpty() &&
            2 == log.size(), "give either --log CLUSTER_DIR ARCHIVE_DIR, or --ingress LIST -- COMMAND...");
        require(limit > 0 && phaseSeconds > 0 && timeoutSeconds > 0, "--limit, --phase and --timeout are at least 1");
        require(timeUnit.compareTo(TimeUnit.MILLISECONDS) <= 0,
            "--time-unit is milliseconds, microseconds or nanoseconds");
        final CheckSettings settings = new CheckSettings(
            service, sharedPackages, timeUnit, version(), maxMessageLength, Duration.ofSeconds(timeoutSeconds));
        BridgeCommand.checkJars();
        // The service may print too.
        output.explain();
        final CompletableFuture<Integer> code = new CompletableFuture<>();
        try (StopSignal stop = new StopSignal(STOP_TIMEOUT_MS))
        {
            if (StopSignal.isOwnProcess)
            {
                Thread.ofPlatform().name("ukehi-check-end").daemon().start(() -> limitExit(stop, code));
            }
            final CheckReport report = ServiceCheck.run(
                settings,
                null == log ?
                    Workload.ofClient(BridgeCommand.GatewaySettings.of(ingress, null), isWithoutSecurity, command,
                        Duration.ofSeconds(phaseSeconds)) :
                    Workload.ofLog(log.get(0), log.get(1), limit),
                System.out::println, stop::isAsked);
            report.print(output);
            if (stop.isAsked())
            {
                // The service may have begun the exit, with a code that says that all is well.
                Runtime.getRuntime().halt(1);
            }
            code.complete(report.isPassed() ? 0 : 1);
            return code.join();
        }
        catch (final IllegalArgumentException unfit)
        {
            // The code 1 would tell a script that the service has a problem. The help would only hide the message.
            System.err.println("ukehi: " + unfit.getMessage());
            code.complete(spec.exitCodeOnInvalidInput());
            return spec.exitCodeOnInvalidInput();
        }
        finally
        {
            code.complete(1);
        }
    }

    /** Once the exit has begun, ends the process in time. A shutdown hook of the service may wait for ever. */
    private static void limitExit(final StopSignal stop, final CompletableFuture<Integer> code)
    {
        try
        {
            stop.await(Long.MAX_VALUE);
            final int known = code.completeOnTimeout(1, STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
            Thread.sleep(HOOK_WAIT_MS);
            Runtime.getRuntime().halt(known);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    private int version()
    {
        final String rule = "--app-version is three numbers up to 255 and not all 0, such as 1.2.0";
        require(appVersion.matches("[0-9]{1,3}(\\.[0-9]{1,3}){2}"), rule);
        final int[] parts = Stream.of(appVersion.split("\\.")).mapToInt(Integer::parseInt).toArray();
        require(IntStream.of(parts).allMatch(part -> part <= 255) && IntStream.of(parts).sum() > 0, rule);
        return SemanticVersion.compose(parts[0], parts[1], parts[2]);
    }

    private void require(final boolean condition, final String otherwise)
    {
        if (!condition)
        {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }
}
