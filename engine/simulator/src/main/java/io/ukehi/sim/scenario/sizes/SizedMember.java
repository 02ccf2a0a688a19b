package io.ukehi.sim.scenario.sizes;

import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.replica.MemberRoom;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.Room;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;

/** A member of {@link Sizes}. Its lengths have a node's proportions, with segments of 32 KiB for 16 MiB. */
final class SizedMember extends SteppedMember
{
    private static final int SEGMENT = Sizes.SEGMENT;
    private static final int MAX_MEMORY = 48 * SEGMENT;
    private static final int COMMAND_LENGTH = 1500;
    private static final int REPLY_MEMORY = 4 * SEGMENT;
    private static final long CLIENT_ID = 1;
    private static final SessionLimits ONE_CLIENT = new SessionLimits(1, SESSIONS.timeoutNs(), 32, SEGMENT, SEGMENT);

    private final Sizes world;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
    /** A slow disk lets the log grow while a snapshot is written. */
    private final int snapshotSteps = random.between(1, 4);
    /** What other files leave of the file system for good. */
    private long diskLength = random.between(18 * SEGMENT, 64 * SEGMENT);
    private long stateMemory;
    private long keyMemory;
    /** The default is a cautious part of the memory. */
    private long defaultKeys;
    /** Until this step, the member may go by the space that other programs have left for a while. */
    private int crowdedUntilStep;

    SizedMember(final Sizes world, final int id)
    {
        super(world, id, world.random.split(id));
        this.world = world;
        disk.capacity(diskLength);
        changeMemory();
    }

    void changeMemory()
    {
        stateMemory = random.between(SEGMENT, MAX_MEMORY >> random.nextInt(4));
        keyMemory = world.isKeyMemoryAmple ? MAX_MEMORY : random.between(SEGMENT, MAX_MEMORY >> random.nextInt(4));
        defaultKeys = keyMemory >> random.nextInt(world.isKeyMemoryAmple ? 2 : 4);
        end(false, 0);
    }

    void enlarge()
    {
        stateMemory = 2 * MAX_MEMORY;
        keyMemory = 2 * MAX_MEMORY;
        diskLength = 12 * MAX_MEMORY;
        end(false, 0);
        disk.capacity(diskLength);
    }

    /** Another program takes the rest of the disk. */
    void leaveFree(final long length)
    {
        disk.capacity(Math.min(diskLength, disk.allocated() + length));
        crowdedUntilStep = Integer.MAX_VALUE;
        world.say(this + " has only " + length + " bytes free");
    }

    void freeDisk()
    {
        disk.capacity(diskLength);
        crowdedUntilStep = world.steps + 60;
        world.say(this + " has its whole disk again");
    }

    /** Whether the memory holds both limits, with the tolerance of a sixteenth, and the disk two snapshots of each. */
    boolean holds(final Configuration agreed)
    {
        final long state = agreed.stateLimit() / 16 * 15;
        final long keys = agreed.keys().limit() / 16 * 15;
        return state <= stateMemory && keys <= keyMemory &&
            hasDiskFor(Math.max(keys, world.areDisksShared ? 0 : state * world.writtenPercent / 100));
    }

    boolean hasDiskFor(final long snapshotLength)
    {
        return 2 * snapshotLength <= diskLength;
    }

    boolean hasAmpleRoomFor(final Replica other)
    {
        final long keys = other.keys().usedBytes();
        return other.stateSize() * 5 / 4 <= stateMemory && keys * 5 / 4 <= keyMemory &&
            4 * (other.stateSize() + keys) + 12 * SEGMENT <= diskLength && world.steps > crowdedUntilStep;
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
        final RaftConfig config = pacedBySteps(raftConfigOf(world.founders));
        config.keys = new KeyTerms(defaultKeys, Sizes.RETENTION_STEPS * Sizes.STEP_NS);
        config.maxAppendBytes = SEGMENT / 2;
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
        return smallLimits(Stock.UNIT).withSessions(ONE_CLIENT);
    }

    @Override
    protected StateMachine newMachine()
    {
        return new Stock(stateMemory, world.writtenPercent);
    }

    @Override
    protected void beforeStart()
    {
        final long fileSystem = (world.areDisksShared ? 100 : 1) * diskLength;
        final long length = Room.snapshotLengthFor(fileSystem, SEGMENT);
        replica.room().plan(new MemberRoom.Plan(
            new Room(stateMemory, 1, REPLY_MEMORY, defaultKeys).within(length, defaultKeys == keyMemory),
            new Room(stateMemory, 1, REPLY_MEMORY, keyMemory), fileSystem, length, 1, new AtomicLong()));
    }

    @Override
    protected void act()
    {
        replica.gate().doWork(world.timeNs(), clientId -> true);
        final SessionState session = replica.sessions().ofClient(CLIENT_ID);
        if (null == session)
        {
            replica.gate().open(CLIENT_ID);
            return;
        }
        for (int i = 0; isLeader() && Sizes.Load.NONE != world.load && i < world.commandsPerStep; i++)
        {
            new SessionCommandEntryEncoder().wrap(payload, 0).sessionId(session.id())
                .sequence(session.nextToPropose(replica.raft().term())).firstUnanswered(session.lastSequence() + 1);
            payload.putByte(SessionCommandEntryEncoder.BLOCK_LENGTH, (byte)Long.BYTES);
            payload.putLong(SessionCommandEntryEncoder.BLOCK_LENGTH + 1, random.nextLong());
            payload.putByte(COMMAND_LENGTH - 1,
                (byte)(Sizes.Load.GROWTH == world.load ? 1 : Sizes.Load.SHRINKING == world.load ? -1 : 0));
            final int type = Sizes.Load.KEYS == world.load ? EntryType.KEYED_COMMAND : EntryType.SESSION_COMMAND;
            replica.gate().propose(CLIENT_ID, type, payload, 0, COMMAND_LENGTH);
        }
    }

    @Override
    protected void runHelpers()
    {
        for (int left = 8; left > 0 && log.flusher().doWork() > 0;)
        {
            left--;
        }
        if (0 == world.steps % snapshotSteps || replica.snapshotTakenBytes() < 0)
        {
            store.worker().doWork();
        }
    }

    @Override
    public String toString()
    {
        return super.toString() + " [disk " + diskLength + ", memory " + stateMemory + " and " + defaultKeys + " to " +
            keyMemory + (null == replica ? "" : ", use " + replica.stateSize() + " and " + replica.keys().usedBytes() +
            (log.isFull() ? ", full" : "")) + "]";
    }
}
