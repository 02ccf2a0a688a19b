package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.cli.load.LoadResult;
import io.ukehi.internal.cli.load.MachineWatch;
import io.ukehi.internal.cli.load.WarmUp;
import io.ukehi.log.Durability;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Aeron Cluster's echo of 64 bytes, for a benchmark that prints it beside a service: three synced member processes,
 * and a client in this one. Its threads yield and never sleep, so nothing else can be measured while it is open.
 */
public final class ReferenceEcho implements AutoCloseable
{
    private static final int MEMBERS = 3;
    private static final int LENGTH = 64;

    private final EchoCluster cluster;

    /** @param directory for the logs. It is removed at the end. */
    public ReferenceEcho(final Path directory) throws Exception
    {
        Drivers.setProperties(true);
        cluster = EchoCluster.launchOrRetry(Systems.named(Systems.REFERENCE), new ClusterSettings(
            MEMBERS, ClusterSettings.Layout.PER_NODE, Durability.BATCH, null, false, List.of(directory),
            Drivers.directory(), ClusterSettings.DEFAULT_PORT, 0, null), true);
    }

    /** Keeps so many commands in flight. */
    public LoadResult measure(final int inFlight, final Duration duration)
    {
        try (MachineWatch machine = new MachineWatch(WarmUp.fixed(0), cluster.processes(), List.of()))
        {
            return new LoadGenerator(cluster, LENGTH, cluster.idleStrategy(), LoadObserver.NONE).watchedBy(machine)
                .closedLoop(inFlight, 0, duration.toNanos());
        }
    }

    @Override
    public void close()
    {
        cluster.close();
    }
}
