package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.cluster.ConsensusModule;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.common.MarkedProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/** The user's own client as the workload. It is started for each phase, unless it still runs. */
final class ClientProgram extends Workload
{
    private static final long GRACE_MS = 1000;

    private final ConsensusModule.Context ingress;
    private final boolean mayBeExposed;
    private final List<String> command;
    private final Duration phase;
    private Observations observations;
    private Waiter waiter;
    private Path output;
    private AdminWatch adminWatch;
    private MarkedProcesses running;
    private boolean haveSessionsEnded;

    ClientProgram(
        final ConsensusModule.Context ingress,
        final boolean mayBeExposed,
        final List<String> command,
        final Duration phase)
    {
        this.ingress = ingress;
        this.mayBeExposed = mayBeExposed;
        this.command = command;
        this.phase = phase;
    }

    @Override
    String gatewayPlace()
    {
        return Ingress.place(ingress);
    }

    @Override
    ConsensusModule.Context open(final Observations shared, final Waiter waits, final Aeron aeron)
    {
        observations = shared;
        waiter = waits;
        output = shared.directory.resolve("client-output");
        if (null != ingress.clusterMembers())
        {
            // The default directory may have the client's media driver, which ends with the client.
            ingress.aeron(aeron);
        }
        adminWatch = new AdminWatch(ingress, shared.findings);
        waiter.addDuty(adminWatch::poll);
        return ingress;
    }

    @Override
    ClusterGateway launchGateway(final ConsensusModule.Context settings, final ClientContext cluster)
    {
        return mayBeExposed ?
            ClusterGateway.launchWithoutSecurity(settings, cluster, ClusterGateway.LeaderChanges.TOLD) :
            ClusterGateway.launch(settings, cluster);
    }

    @Override
    void work() throws IOException, InterruptedException
    {
        adminWatch.open();
        final long before = observations.messageCount();
        final BooleanSupplier hasSent = () -> observations.messageCount() > before;
        // A program from an earlier phase may have lost its session, or have done its work.
        if (null == running || !(isAlive() && isMet(phase, hasSent) && hasSent.getAsBoolean()))
        {
            end();
            start();
            if (!isMet(observations.settings.timeout(), hasSent))
            {
                report("the client has sent nothing for " + observations.settings.timeout().toSeconds() + " s");
                return;
            }
        }
        isMet(phase, () -> false);
        if (!isAlive())
        {
            end();
            // Its last messages may still be in the gateway.
            waiter.isMet(phase, hasSent, () -> 0);
        }
    }

    private void start()
    {
        try
        {
            running = new MarkedProcesses(
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()));
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException("the client cannot be started. After \"--\", name a program, and " +
                "then each of its arguments as a word of its own: " + ex.getMessage(), ex);
        }
    }

    private boolean isAlive()
    {
        return running.command().isAlive();
    }

    /** Whether a condition holds in time, or the program ends. */
    private boolean isMet(final Duration limit, final BooleanSupplier condition)
    {
        return waiter.isMet(limit, () -> condition.getAsBoolean() || !isAlive(), () -> 0);
    }

    private void report(final String text)
    {
        final String tail = OutputTail.of(output);
        observations.findings.addWithRemedy(
            Verdict.CLIENT, text, text + (tail.isEmpty() ? "" : ". Its output ends with:\n" + tail), remedy());
    }

    private String remedy()
    {
        if (!observations.hasOpenedSession)
        {
            return "The client has never connected. See whether its output names other ingressEndpoints than " +
                Ingress.place(ingress) + ", or another cause";
        }
        return Verdict.CLIENT.remedy +
            (haveSessionsEnded ? ". It must connect again after the restart of all members" : "");
    }

    @Override
    void reportNoMessages()
    {
        if (observations.hasOpenedSession)
        {
            observations.findings.addWithRemedy(Verdict.NO_MESSAGES, Verdict.NO_MESSAGES,
                "the client has opened a session, but no message has reached the service",
                "Let the client send a message, or raise --timeout if it needs more time for the first one");
        }
        else
        {
            observations.findings.addWithRemedy(Verdict.NO_MESSAGES, Verdict.NO_MESSAGES,
                "no client has opened a session at the gateway, which listens at " + Ingress.place(ingress),
                "Give --ingress the same hosts and ports that the client has as its ingressEndpoints. If they are " +
                "the same, run the client's command by itself to see whether it tries to connect");
        }
    }

    private void end() throws InterruptedException
    {
        if (null != running)
        {
            try (MarkedProcesses ending = running)
            {
                if (!isAlive() && 0 != ending.command().exitValue())
                {
                    report("the client has ended with the code " + ending.command().exitValue());
                }
                running = null;
                ending.end(GRACE_MS, () -> false);
            }
        }
    }

    @Override
    void onSessionsEnded()
    {
        // The program learns that by itself, as it would in production.
        haveSessionsEnded = true;
    }

    @Override
    void noteGaps()
    {
        // Only the program knows what it has sent.
    }

    @Override
    void close() throws InterruptedException
    {
        end();
        CloseHelper.quietClose(adminWatch);
    }
}
