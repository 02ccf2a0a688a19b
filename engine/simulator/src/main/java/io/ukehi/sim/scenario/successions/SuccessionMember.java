package io.ukehi.sim.scenario.successions;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.ServingMember;
import io.ukehi.statemachine.StateMachine;

/** A member of {@link Successions}. As a node does by default, it waits for silent voters only for a while. */
final class SuccessionMember extends ServingMember
{
    static final long WAIT_NS = 2_000 * SimClock.MS;

    Receipts machine;

    private final Successions world;

    SuccessionMember(final Successions world, final int id)
    {
        super(world, id, world.random.split(world.random.nextLong()), world.ports);
        this.world = world;
        origin = 1;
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
        final RaftConfig config = pacedBySteps(raftConfigOf(world.size));
        config.introductionIntervalNs = 2 * config.heartbeatIntervalNs;
        config.maxCommandLength = 64;
        config.bootstrapTimeoutNs = WAIT_NS;
        config.witnessTimeoutNs = WAIT_NS;
        return config;
    }

    @Override
    protected SnapshotPolicy policy()
    {
        return SnapshotPolicy.BY_HAND.keeping(50, 50).withSliceLength(4096);
    }

    @Override
    protected ReplicaLimits limits()
    {
        // The sessions that the client gives up must expire.
        return smallLimits(64).withSessions(new SessionLimits(16, 60_000 * SimClock.MS, 4, 1024, 1024));
    }

    @Override
    protected StateMachine newMachine()
    {
        machine = new Receipts(world);
        return machine;
    }

    @Override
    protected void act()
    {
        if (0 == random.nextInt(200) && replica.appliedIndex() > 0)
        {
            replica.takeSnapshot();
        }
    }
}
