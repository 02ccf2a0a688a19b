package io.ukehi.sim.scenario.archives;

import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.PaddedStateMachine;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;

/** A member of {@link Archives}, with its archiver. After a power cut the archiver's drafts stay behind. */
final class ArchiveMember extends SteppedMember
{
    /** Whether the archiver's thread waits for the archive. */
    boolean isHanging;
    PaddedStateMachine machine;
    private final Archives world;

    ArchiveMember(final Archives world, final int id, final SimRandom random)
    {
        super(world, id, random);
        this.world = world;
        disk.capacity(world.capacity);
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
        final RaftConfig config = raftConfigOf(Archives.SIZE);
        config.heartbeatIntervalNs = 2 * Archives.STEP_NS;
        config.electionTimeoutMinNs = 8 * Archives.STEP_NS;
        config.electionTimeoutMaxNs = 16 * Archives.STEP_NS;
        config.maxAppendBytes = SmallStorage.SEGMENT / 2;
        config.maxInflightBytes = 2 * SmallStorage.SEGMENT;
        return config;
    }

    @Override
    protected SnapshotPolicy policy()
    {
        return SmallStorage.policy(SnapshotPolicy.ENTRIES_DEFAULT);
    }

    @Override
    protected ReplicaLimits limits()
    {
        return new ReplicaLimits(64).withApplyLimit(64).withPendingLimit(1024).withSessions(SESSIONS)
            .withReadQueueLength(1024).withPendingLength(1024 * 1024)
            .with(CheckPolicy.every(1000 * SimClock.MS));
    }

    @Override
    protected StateMachine newMachine()
    {
        machine = new PaddedStateMachine(Archives.MACHINE, () -> {});
        return machine;
    }

    @Override
    protected void beforeStart()
    {
        archiveTo(world.archive, world.policy, error -> world.rules.onReport(this, error));
    }

    @Override
    protected void act()
    {
        if (isLeader())
        {
            world.offerLoad(this);
        }
    }

    @Override
    protected void runHelpers()
    {
        super.runHelpers();
        world.rules.afterCycle(this);
        // A limit of steps lets the archivers of several members write at the same time.
        for (int left = isHanging ? 0 : random.nextInt(4); left > 0; left--)
        {
            archiver.doWork(world.timeNs());
        }
    }

    @Override
    public String toString()
    {
        return super.toString() + (null == replica ? "" : ", archived " + link.end.last());
    }
}
