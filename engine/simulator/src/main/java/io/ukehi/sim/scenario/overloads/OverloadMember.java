package io.ukehi.sim.scenario.overloads;

import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.timing.CycleBudget;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.ServingMember;
import io.ukehi.statemachine.StateMachine;

/** A member of a {@link BusyCluster}. It does nothing else while it works. */
final class OverloadMember extends ServingMember
{
    /** As often as a node's helper thread does. */
    private static final long REMINDER_NS = 25 * SimClock.MS;
    /** Makes each member end its cycles at other places. */
    private static final long SKEW_NS = 200 * SimClock.US;

    /** The time that the duty cycle has reached, which is ahead of the cluster's while it works. */
    long clockNs;

    private final BusyCluster world;

    OverloadMember(final BusyCluster world, final int id, final SimRandom random)
    {
        super(world, id, random, world.ports);
        this.world = world;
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
        config.priority = world.priorityOf(id);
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
        return world.newMachine(this);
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
    protected void beforeStart()
    {
        replica.timedBy(() -> clockNs, CycleBudget.quantumNs(raftConfig().heartbeatIntervalNs, 1) + id * SKEW_NS);
        super.beforeStart();
    }

    @Override
    protected void beforeWork()
    {
        clockNs = world.timeNs();
        super.beforeWork();
    }
}
