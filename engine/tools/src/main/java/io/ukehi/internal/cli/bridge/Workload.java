package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.cluster.ConsensusModule;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.client.ClientContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Where the clients' messages of a check come from. They all pass through a gateway. */
public abstract class Workload
{
    /**
     * The user's own client.
     *
     * @param ingress      the settings of the gateway.
     * @param mayBeExposed whether the gateway may listen for other hosts.
     * @param phase        how long a phase lasts after its first message, if the program does not end before.
     */
    public static Workload ofClient(
        final ConsensusModule.Context ingress,
        final boolean mayBeExposed,
        final List<String> command,
        final Duration phase)
    {
        return new ClientProgram(ingress, mayBeExposed, command, phase);
    }

    /** The first messages of a recorded log, up to a limit. */
    public static Workload ofLog(final Path clusterDirectory, final Path archiveDirectory, final long limit)
    {
        return new LogReplay(clusterDirectory, archiveDirectory, limit);
    }

    /** Where the gateway will listen: see {@link Ingress#place}. */
    abstract String gatewayPlace();

    /** Prepares the work, and returns the settings of the gateway. */
    abstract ConsensusModule.Context open(Observations observations, Waiter waiter, Aeron aeron)
        throws IOException, InterruptedException;

    /** Starts the gateway as these clients need it. */
    abstract ClusterGateway launchGateway(ConsensusModule.Context settings, ClientContext cluster);

    /** Does one round of work. There are {@link Phases#WORKING_COUNT} calls. */
    abstract void work() throws IOException, InterruptedException;

    /** All members have stopped, so the sessions are gone. */
    abstract void onSessionsEnded();

    /** The first round has brought the service no message. Reports why. */
    abstract void reportNoMessages();

    /** All phases have ended. Reports what the work has left out. */
    abstract void noteGaps();

    /** Releases everything, also if {@link #open} has failed or was not called. */
    abstract void close() throws InterruptedException;
}
