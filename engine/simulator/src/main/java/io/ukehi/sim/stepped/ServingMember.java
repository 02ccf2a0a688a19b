package io.ukehi.sim.stepped;

import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.service.ClientReplies;
import io.ukehi.internal.service.ClientService;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimAddresses;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** A member that serves real clients at a {@link PerfectPort}. */
public abstract class ServingMember extends SteppedMember
{
    public final PerfectPort port;

    private final SteppedCluster<?> cluster;
    private ClientFrontend frontend;
    private ClientService service;

    /** @param ports by their channels. This member takes the place of an earlier one with its id. */
    protected ServingMember(
        final SteppedCluster<?> cluster, final int id, final SimRandom random, final Map<String, PerfectPort> ports)
    {
        super(cluster, id, random);
        this.cluster = cluster;
        port = new PerfectPort(ports, SimAddresses.addressOf(id), random);
        port.close();
    }

    @Override
    protected final ReplicaListener listener()
    {
        return new ClientReplies(() -> frontend)
        {
            @Override
            protected Replica replica()
            {
                return replica;
            }

            @Override
            public void onRoleChange(final Role role, final long term, final int leaderId)
            {
                ServingMember.this.onRoleChange(role, term, leaderId);
                super.onRoleChange(role, term, leaderId);
            }

            @Override
            public void onRefused(final int fromId, final String reason)
            {
                ServingMember.this.onRefused(fromId, reason);
            }
        };
    }

    @Override
    protected void beforeStart()
    {
        port.listen();
        final ClientFrontendConfig config = new ClientFrontendConfig(SimAddresses.CLUSTER_ID, 0, id);
        config.terms = port.termLengths();
        frontend = new ClientFrontend(port, config, new DropCounters(), null);
        service = new ClientService(
            replica, () -> frontend, new BufferPool(Long.MAX_VALUE), new AtomicLong(), null, () -> 0);
    }

    @Override
    protected void beforeWork()
    {
        service.poll(cluster.timeNs());
        service.keepSessions(cluster.timeNs());
    }

    @Override
    protected final void runHelpers()
    {
        service.doWork(cluster.timeNs());
        super.runHelpers();
    }

    @Override
    protected final void afterStop()
    {
        port.close();
    }
}
