package io.ukehi.sim.scenario.sizes;

import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.Room;
import io.ukehi.internal.replica.RoomPlan;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.settings.LimitCause;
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

    boolean isEnlarged;
    private final Sizes world;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
    /** A slow disk lets the log grow while a snapshot is written. */
    private final int snapshotSteps = random.between(1, 4);
    /** The size of the file system, and the bytes of it that other programs keep. */
    private long diskLength = random.between(18 * SEGMENT, 64 * SEGMENT);
    private long takenLength;
    private long stateMemory;
    private long keyMemory;
    private boolean isKeysLimitSet;
    /** Whether the volume has shrunk so far that the member's files leave no room for its reserve. */
    private boolean hasShrunk;
    /** Whether the cluster's data may have outgrown this member's disk, under limits that did not fit it. */
    private boolean wasOvertaxed;

    SizedMember(final Sizes world, final int id)
    {
        super(world, id, world.random.split(id));
        this.world = world;
        takenLength = world.areDisksShared ? random.nextInt(8) * diskLength : 0;
        resizeDisk(diskLength + takenLength);
        changeMemory();
    }

    void changeMemory()
    {
        stateMemory = random.between(SEGMENT, MAX_MEMORY >> random.nextInt(4));
        keyMemory = random.between(SEGMENT, MAX_MEMORY >> random.nextInt(4));
        isKeysLimitSet = random.nextBoolean();
        world.isResized = true;
        end(false, 0);
    }

    /** The volume grows or shrinks while the member runs. */
    void changeDisk()
    {
        resizeDisk(takenLength + Math.max(disk.allocated(), random.between(18 * SEGMENT, 96 * SEGMENT)));
    }

    private void resizeDisk(final long length)
    {
        if (length < diskLength && length - takenLength - disk.allocated() < world.peakUse * 9 / 8 + 5 * SEGMENT)
        {
            hasShrunk = true;
            world.onBeyondLimits();
        }
        diskLength = length;
        disk.totalLength(length);
        disk.capacity(length - takenLength);
        world.isResized = true;
        world.say(this + " has a disk of this size");
    }

    void enlarge()
    {
        isEnlarged = true;
        stateMemory = 2 * MAX_MEMORY;
        keyMemory = 2 * MAX_MEMORY;
        end(false, 0);
        resizeDisk(Math.max(diskLength, takenLength + 12 * MAX_MEMORY));
    }

    /** Another program takes the rest of the disk for a while. */
    void leaveFree(final long length)
    {
        disk.capacity(Math.min(diskLength - takenLength, disk.allocated() + length));
        world.say(this + " has only " + length + " bytes free");
    }

    void freeDisk()
    {
        disk.capacity(diskLength - takenLength);
        world.say(this + " has its space again");
    }

    /**
     * An operator gives a full member the bytes that it asks for, from other programs' files if there are any. A member
     * that has always been within its limits gets no more than its own disk.
     */
    void giveMissingBytes()
    {
        final long missing = isReady() ? replica.room().missingLength() : 0;
        if (missing > 0 && takenLength > 0)
        {
            takenLength -= Math.min(takenLength, missing);
            freeDisk();
        }
        else if (missing > 0 && (hasShrunk || wasOvertaxed))
        {
            resizeDisk(diskLength + missing);
        }
    }

    /** Takes the highest limits that the cluster has ever had, and the most bytes that it has used under them. */
    void onPeaks(final long stateLimit, final long keysLimit, final long used)
    {
        wasOvertaxed |= 4 * used + 12 * SEGMENT > diskLength && !diskHolds(stateLimit, keysLimit);
    }

    /** Too little memory is no excuse for a full disk. */
    boolean diskHolds(final long stateLimit, final long keysLimit)
    {
        final Room room = plan(stateLimit, keysLimit, true).on(diskLength);
        return isEnough(room.state(), stateLimit) && isEnough(room.keys(), keysLimit);
    }

    /** The member is within its limits again, and must recover unaided. */
    void endExcuses()
    {
        hasShrunk = false;
        wasOvertaxed = false;
    }

    static boolean isEnough(final long capacity, final long limit)
    {
        return capacity >= limit - limit / 16;
    }

    /** Whether the memory holds both limits, with the tolerance of a sixteenth, and the disk two snapshots of both. */
    boolean holds(final Configuration agreed)
    {
        final long keys = agreed.keys().limit();
        return isEnough(stateMemory, agreed.stateLimit()) && isEnough(keyMemory, keys) &&
            2 * (agreed.stateLimit() + keys) <= diskLength;
    }

    boolean hasAmpleRoomFor(final Configuration agreed)
    {
        final long keys = agreed.keys().limit();
        return agreed.stateLimit() <= stateMemory && keys <= keyMemory &&
            Math.max(10 * (agreed.stateLimit() + keys), 40 * REPLY_MEMORY) + 12 * SEGMENT <= diskLength;
    }

    boolean saysItIsTooSmall()
    {
        return null != replica.raft().limits().lackOf(id);
    }

    private RoomPlan plan()
    {
        return plan(stateMemory, keyMemory, isKeysLimitSet);
    }

    private static RoomPlan plan(final long state, final long keys, final boolean areKeysSet)
    {
        return new RoomPlan(new Room(state, 1, REPLY_MEMORY, keys), true, areKeysSet, 0,
            5 * SEGMENT / 16, SEGMENT, 1, new AtomicLong());
    }

    Room capacities()
    {
        return plan().on(diskLength);
    }

    LimitCause causeOfStateCapacity()
    {
        return capacities().state() < stateMemory ? LimitCause.DISK : LimitCause.STATE_MEMORY;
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
        config.keys = new KeyTerms(keyMemory, Sizes.RETENTION_STEPS * Sizes.STEP_NS);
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
        replica.room().plan(plan());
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
        return super.toString() + " [disk " + diskLength + " less " + takenLength + ", memory " + stateMemory +
            " and " + keyMemory + (null == replica ? "" :
            ", use " + replica.stateSize() + " and " + replica.keys().usedBytes() +
            (log.isFull() ? ", full" : "") + ", lacks " + replica.room().missingLength()) + "]";
    }
}
