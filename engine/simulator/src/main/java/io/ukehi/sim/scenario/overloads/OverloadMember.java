package io.ukehi.sim.scenario.overloads;

import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.service.ClientReplies;
import io.ukehi.internal.service.ClientService;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.timing.CycleBudget;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.ChargedMachine;
import io.ukehi.sim.environment.SimAddresses;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;

/** A member of {@link Overloads}, with a node's default limits and timeouts. It does nothing else while it works. */
final class OverloadMember extends SteppedMember
{
    /** As often as a node's helper thread does. */
    private static final long REMINDER_NS = 25 * SimClock.MS;
    /** Makes each member end its cycles at other places. */
    private static final long SKEW_NS = 200 * SimClock.US;

    /** The time that the duty cycle has reached, which is ahead of the cluster's while it works. */
    long clockNs;
    final PerfectPort port;

    private final Overloads world;
    private ClientFrontend frontend;
    private ClientService service;

    OverloadMember(final Overloads world, final int id, final SimRandom random)
    {
        super(world, id, random);
        this.world = world;
        port = new PerfectPort(world.ports, SimAddresses.addressOf(id), random);
        // The clients have their turn after the members, whose next cycle has then begun.
        port.isBusy = () -> clockNs > world.timeNs() + world.stepNs;
    }

    @Override
    protected LogConfig logConfig()
    {
        return SmallStorage.logConfig();
    }

    @Override
    protected SnapshotConfig snapshotConfig()
    {
        return SmallStorage.SNAPSHOTS;
    }

    @Override
    protected RaftConfig raftConfig()
    {
        final RaftConfig config = raftConfigOf(world.size);
        config.maxCommandLength = SimApplication.MAX_LENGTH;
        config.maxAppendBytes = SmallStorage.SEGMENT / 2;
        return config;
    }

    @Override
    protected SnapshotPolicy policy()
    {
        return SnapshotPolicy.BY_HAND;
    }

    @Override
    protected ReplicaLimits limits()
    {
        return new ReplicaLimits(Long.BYTES).withReadQueueLength(64 * 1024)
            .with(CheckPolicy.every(500 * SimClock.MS));
    }

    @Override
    protected StateMachine newMachine()
    {
        final int recordCount = Overloads.countOf(world.costs.recordNs()) / 4;
        return new ChargedMachine(
            new OverloadMachine(recordCount, query -> world.reader.onRun(this, (int)query)), world.costs, this::charge);
    }

    void charge(final long costNs)
    {
        if (clockNs / REMINDER_NS != (clockNs + costNs) / REMINDER_NS)
        {
            replica.remindOfTime();
        }
        clockNs += costNs;
    }

    @Override
    protected boolean isBusy()
    {
        return clockNs > world.timeNs();
    }

    @Override
    protected ReplicaListener listener()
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
                OverloadMember.this.onRoleChange(role, term, leaderId);
                super.onRoleChange(role, term, leaderId);
            }

            @Override
            public void onRefused(final int fromId, final String reason)
            {
                OverloadMember.this.onRefused(fromId, reason);
            }
        };
    }

    @Override
    protected void beforeStart()
    {
        replica.timedBy(() -> clockNs, CycleBudget.quantumNs(raftConfig().heartbeatIntervalNs, 1) + id * SKEW_NS);
        final ClientFrontendConfig config = new ClientFrontendConfig(SimAddresses.CLUSTER_ID, 0, id);
        config.terms = port.termLengths();
        frontend = new ClientFrontend(port, config, new DropCounters(), null);
        service = new ClientService(replica, () -> frontend, new BufferPool(Long.MAX_VALUE), null, () -> 0);
    }

    @Override
    protected void beforeWork()
    {
        clockNs = world.timeNs();
        service.poll(clockNs);
        service.keepSessions(clockNs);
    }

    @Override
    protected void runHelpers()
    {
        service.doWork(world.timeNs());
        super.runHelpers();
    }
}
