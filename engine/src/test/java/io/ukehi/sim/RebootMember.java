package io.ukehi.sim;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotStart;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerPublisher;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A member of {@link Reboots} over all its runs. */
final class RebootMember implements ReplicaListener, PeerLink, SimDiskFaults
{
    private static final long HEARTBEAT_NS = 2 * Reboots.STEP_NS;
    private static final SessionLimits SESSIONS = new SessionLimits(4, 1_000_000 * SimSettings.MS, 4, 1024, 1024);

    final int id;
    /** The indexes of the snapshots that this member has begun. */
    final TreeSet<Long> taken = new TreeSet<>();
    /** Null while the member is down. */
    Replica replica;
    Ballast machine;
    SimDisk disk;
    SnapshotStore store;

    private final Reboots world;
    private final RebootSettings settings;
    private final SimRandom random;
    private final List<byte[]> inbox = new ArrayList<>();
    private SegmentedLog log;
    private PeerAdapter adapter;
    private long bootId;
    private boolean mayHaveGrown;

    RebootMember(final Reboots world, final int id, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings;
        this.id = id;
        this.random = random;
        disk = new SimDisk().capacity(settings.capacity());
    }

    boolean isLeader()
    {
        return null != replica && Role.LEADER == replica.raft().role();
    }

    void start()
    {
        final MemberDirectory directory = MemberDirectory.open(disk.faults(this), 0, 0, id, id, new LogConfig()
            .segmentLength(RebootSettings.SEGMENT).pageLength(1024).maxPayloadLength(RebootSettings.MAX_PAYLOAD_LENGTH)
            .durability(Durability.BATCH).allocationSliceLength(RebootSettings.SEGMENT).hasPeers(true)
            .bootId(++bootId), world::timeNs);
        log = directory.log();
        store = SnapshotStore.open(disk, new SnapshotConfig(0, 0, 4096, SnapshotConfig.RETENTION_DEFAULT, false));
        final RaftConfig config = raftConfig(SnapshotStart.reconcile(store, log));
        config.logId = directory.logId();
        machine = new Ballast(settings, this::beforeFreezing);

        // A member applies only a few times as much as the load, so that it needs time to catch up.
        final int commandsOfStep = (int)(settings.interval() / settings.intervalSteps() / settings.commandLength()) + 1;
        final ReplicaLimits limits = new ReplicaLimits(
            random.between(3, 6) * commandsOfStep, 1024, 64, FencingToken.MAX_PART, SESSIONS, 1024, 1024 * 1024)
            .with(CheckPolicy.every(1000 * SimSettings.MS));
        replica = new Replica(config, log, directory.hardState(), directory.doubt(), new PeerPublisher(0, 0, id, this),
            machine, limits, this)
            .snapshots(store, settings.policy()).cluster(directory.cluster(), ClusterListener.NOBODY);
        adapter = new PeerAdapter(0, 0, id, IntStream.rangeClosed(1, world.members.size()).toArray(), replica.raft(),
            new DropCounters()).introductions(replica.raft()::onIntroduction);
        replica.start();
        world.say(this + " starts");
    }

    private RaftConfig raftConfig(final long snapshotIndex)
    {
        final RaftConfig config = new RaftConfig(id).committedTo(Math.max(snapshotIndex, log.recovery().commitIndex()));
        config.configuration = id > settings.size() ?
            Configuration.NONE : Configuration.ofVoters(IntStream.rangeClosed(1, settings.size()).toArray());
        if (snapshotIndex > 0)
        {
            config.configuration(Configuration.decode(store.newest().members()), snapshotIndex);
        }
        config.heartbeatIntervalNs = HEARTBEAT_NS;
        config.randomSeed = random.nextLong();
        config.runId = random.nextLong() | 1;
        config.newIdentity = 1;
        config.address = "member:" + id;
        config.maxAppendBytes = RebootSettings.SEGMENT / 2;
        config.maxInflightBytes = 2 * RebootSettings.SEGMENT;
        return config;
    }

    void losePower()
    {
        world.say(this + " loses power");
        replica.stop();
        replica = null;
        disk = disk.handOverAfterPowerCut(random);
    }

    /** Runs a cycle with the messages that have arrived. */
    void step(final int number)
    {
        if (null != replica)
        {
            replica.onCycle(world.timeNs(), world.timeNs());
            if (!replica.isRecovering())
            {
                talk(number);
            }
            replica.doWork();
            flush();
            if (0 == number % settings.diskSteps())
            {
                store.worker().doWork();
            }
            if (mayHaveGrown || log.isFull())
            {
                mayHaveGrown = false;
                world.rules.checkDisk(this);
            }
        }
        inbox.clear();
    }

    private void talk(final int number)
    {
        for (final byte[] message : inbox)
        {
            adapter.onMessage(new UnsafeBuffer(message), 0, message.length);
        }
        if (0 == number % (Reboots.SECOND_STEPS / 4))
        {
            world.members.stream().filter(other -> this != other).forEach(other -> replica.raft().introduce(other.id));
        }
        if (isLeader())
        {
            world.offerLoad(replica);
        }
    }

    /** The log's disk is quick, so it is done before the next cycle. */
    private void flush()
    {
        int workCount;
        do
        {
            workCount = log.flusher().doWork();
        }
        while (workCount > 0 && !log.isFull());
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
    public boolean offer(
        final int toId,
        final Lane lane,
        final DirectBuffer header,
        final int headerOffset,
        final int headerLength,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength)
    {
        final byte[] message = new byte[headerLength + bodyLength];
        header.getBytes(headerOffset, message, 0, headerLength);
        if (bodyLength > 0)
        {
            body.getBytes(bodyOffset, message, headerLength, bodyLength);
        }
        return world.members.get(Math.abs(toId) - 1).inbox.add(message);
    }

    @Override
    public void onCommitted(
        final EntryHeader header,
        final DirectBuffer reply,
        final int offset,
        final int length,
        final boolean isProposedHere)
    {
        world.position = Math.max(world.position, machine.position);
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        Violation.check(false, "correct nodes refuse nothing of one another (" + reason + ")", id, fromId);
    }

    @Override
    public String toString()
    {
        return "member " + id + (null == replica ? " (down)" : " (" + replica.raft().role() + ", log " +
            log.firstIndex() + "-" + log.lastIndex() + ", applied " + replica.appliedIndex() + ", snapshot " +
            replica.snapshotIndex() + " of " + store.count() + " kept, " + disk.allocated() + " bytes)");
    }
}
