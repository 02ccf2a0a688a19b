package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.cluster.ConsensusModule;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.internal.cli.common.MarkedProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/** The user's own client as the workload. It is started for each phase, unless it still runs. */
final class ClientProgram extends Workload
{
    private static final long GRACE_MS = 1000;
    private static final int TAIL_LENGTH = 600;

    private final ConsensusModule.Context ingress;
    private final List<String> command;
    private final Duration phase;
    private Observations observations;
    private Waiter waiter;
    private Path output;
    private AdminWatch adminWatch;
    private MarkedProcesses running;

    ClientProgram(final ConsensusModule.Context ingress, final List<String> command, final Duration phase)
    {
        this.ingress = ingress;
        this.command = command;
        this.phase = phase;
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
    ClusterGateway.LeaderChanges leaderChanges()
    {
        return ClusterGateway.LeaderChanges.TOLD;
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
            running = new MarkedProcesses(
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()));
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
        String tail;
        try (InputStream in = Files.newInputStream(output))
        {
            in.skipNBytes(Math.max(0, Files.size(output) - TAIL_LENGTH));
            tail = new String(in.readNBytes(TAIL_LENGTH), StandardCharsets.UTF_8).strip();
        }
        catch (final IOException ex)
        {
            tail = ex.toString();
        }
        observations.findings.add(
            Verdict.CLIENT, text, text + (tail.isEmpty() ? "" : ". Its output ends with:\n" + tail), null);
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
