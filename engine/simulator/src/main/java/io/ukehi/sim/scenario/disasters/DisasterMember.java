package io.ukehi.sim.scenario.disasters;

import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.internal.cli.offline.LogCopy;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.inspect.SegmentReport;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;
import org.agrona.concurrent.UnsafeBuffer;

/** A member of {@link Disasters}, with an archiver. */
final class DisasterMember extends SteppedMember
{
    private static final ArchivePolicy KEEP_ALL = new ArchivePolicy(0, 0, 1L << 30, SmallStorage.SEGMENT);

    StateMachine machine;

    private final Disasters world;
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[Integer.BYTES]);

    DisasterMember(final Disasters world, final int id)
    {
        super(world, id, world.random.split(world.random.nextLong()));
        this.world = world;
    }

    /** This member after a procedure, which owes none of the lost entries. */
    DisasterMember withSameDisk()
    {
        final DisasterMember next = new DisasterMember(world, id);
        next.disk = disk;
        return next;
    }

    /** Damages the log, and goes on with a copy of the entries before the damage. */
    void salvage()
    {
        final SimDisk source = disk;
        final SegmentReport last = WalReader.inspect(source).segments().stream()
            .filter(segment -> segment.used() > SegmentHeader.LENGTH).toList().getLast();
        source.flipBit(last.file(), (int)random.between((SegmentHeader.LENGTH + last.used()) / 2, last.used() - 1), 0);
        disk = new SimDisk();
        final LogCopy copy = new LogCopy(source, new IdentityFile.Identity(0, 0, id, random.nextLong() | 1), 0, 0,
            snapshot -> SnapshotStore.filesOf(source, snapshot).forEach(name -> disk.put(name, source.contents(name))));
        try (WalReader reader = WalReader.open(source))
        {
            world.say(this + " is salvaged with " + copy.write(reader, WalReader.inspect(source),
                SnapshotStore.newestIntact(source, snapshotConfig(), () -> false).orElse(null), disk).entries() +
                " entries");
        }
        disk = disk.handOver();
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
        return pacedBySteps(raftConfigOf(world.founders));
    }

    @Override
    protected SnapshotPolicy policy()
    {
        return SnapshotPolicy.BY_HAND.keeping(200, 200).withSliceLength(4096);
    }

    @Override
    protected ReplicaLimits limits()
    {
        return smallLimits(64);
    }

    @Override
    protected StateMachine newMachine()
    {
        machine = world.rules.newMachine();
        return machine;
    }

    @Override
    protected void beforeStart()
    {
        archiveTo(world.archive, KEEP_ALL, error -> world.say(error.getMessage()));
    }

    @Override
    protected void act()
    {
        if (world.isLoaded && isLeader() && 0 == random.nextInt(3))
        {
            command.putInt(0, world.steps);
            proposeBlock(command.byteArray(), random.between(1, 3));
        }
    }

    @Override
    protected void runHelpers()
    {
        super.runHelpers();
        runArchiver(8);
    }
}
