package io.ukehi.sim.scenario.reboots;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.PaddedStateMachine;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

import java.util.TreeSet;

/** A member of {@link Reboots}, whose disk is slow for snapshots. */
final class RebootMember extends SteppedMember
{
    /** The indexes of the snapshots that this member has begun. */
    final TreeSet<Long> taken = new TreeSet<>();
    PaddedStateMachine machine;
    private final Reboots world;
    private final RebootSettings settings;
    private boolean mayHaveGrown;

    RebootMember(final Reboots world, final int id, final SimRandom random)
    {
        super(world, id, random);
        this.world = world;
        this.settings = world.settings;
        disk.capacity(settings.capacity());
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
        final RaftConfig config = raftConfigOf(settings.size());
        config.heartbeatIntervalNs = 2 * Reboots.STEP_NS;
        config.maxAppendBytes = SmallStorage.SEGMENT / 2;
        config.maxInflightBytes = 2 * SmallStorage.SEGMENT;
        return config;
    }

    @Override
    protected SnapshotPolicy policy()
    {
        return settings.policy();
    }

    /** A member applies only a few times as much as the load, so that it needs time to catch up. */
    @Override
    protected ReplicaLimits limits()
    {
        final int commandsOfStep = (int)(settings.interval() / settings.intervalSteps() / settings.commandLength()) + 1;
        return new ReplicaLimits(64).withApplyLimit(random.between(3, 6) * commandsOfStep).withPendingLimit(1024)
            .withSessions(SESSIONS).withReadQueueLength(1024).withPendingLength(1024 * 1024)
            .with(world.checks);
    }

    @Override
    protected StateMachine newMachine()
    {
        machine = new PaddedStateMachine(settings.machine(), this::beforeFreezing);
        return machine;
    }

    @Override
    protected void act()
    {
        if (isLeader())
        {
            world.offerLoad(replica);
        }
    }

    @Override
    protected void runHelpers()
    {
        int workCount;
        do
        {
            workCount = log.flusher().doWork();
        }
        while (workCount > 0 && !log.isFull());
        if (0 == world.steps % settings.diskSteps())
        {
            store.worker().doWork();
        }
        if (mayHaveGrown || log.isFull())
        {
            mayHaveGrown = false;
            world.rules.checkDisk(this);
        }
    }

    private void beforeFreezing()
    {
        // A leader also freezes the state to find out whether there are snapshots at all.
        if (replica.snapshotTakenBytes() >= 0)
        {
            world.say(this + " freezes its state");
            taken.add(replica.appliedIndex());
            world.rules.checkSnapshot(this);
            machine.snapshotPosition = machine.position;
        }
    }

    @Override
    public Fate before(final Operation operation, final String name, final long number)
    {
        mayHaveGrown |= Operation.ALLOCATE == operation || Operation.WRITE == operation && name.startsWith("snapshot-");
        return Fate.DONE;
    }

    @Override
    public void onCommitted(
        final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
        final boolean isProposedHere)
    {
        world.position = Math.max(world.position, machine.position);
    }
}
