package io.ukehi.sim;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.archive.ArchiveLink;
import io.ukehi.internal.archive.Archiver;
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
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A member of {@link Archives} over all its runs, with its archiver. */
final class ArchiveMember implements ReplicaListener, PeerLink
{
    private static final SessionLimits SESSIONS = new SessionLimits(4, 1_000_000 * SimSettings.MS, 4, 1024, 1024);

    final int id;
    /** Null while the member is down. */
    Replica replica;
    ArchiveLink link;
    SimDisk disk;
    /** Whether the network drops all messages from and to this member. */
    boolean isCutOff;
    /** Whether the archiver's thread waits for the archive. */
    boolean isHanging;

    private final Archives world;
    private final SimRandom random;
    private final List<byte[]> inbox = new ArrayList<>();
    private SegmentedLog log;
    private SnapshotStore store;
    private PeerAdapter adapter;
    private Archiver archiver;
    private long bootId;

    ArchiveMember(final Archives world, final int id, final SimRandom random)
    {
        this.world = world;
        this.id = id;
        this.random = random;
        disk = new SimDisk().capacity(world.capacity);
    }

    boolean isLeader()
    {
        return null != replica && Role.LEADER == replica.raft().role();
    }

    void start()
    {
        final SimDisk own = disk;
        final MemberDirectory directory = MemberDirectory.open(own, 0, 0, id, id, new LogConfig()
            .segmentLength(RebootSettings.SEGMENT).pageLength(1024).maxPayloadLength(RebootSettings.MAX_PAYLOAD_LENGTH)
            .durability(Durability.BATCH).allocationSliceLength(RebootSettings.SEGMENT).hasPeers(true)
            .bootId(++bootId), world::timeNs);
        log = directory.log();
        store = SnapshotStore.open(own, new SnapshotConfig(0, 0, 4096, SnapshotConfig.RETENTION_DEFAULT, false));
        final RaftConfig config = raftConfig(SnapshotStart.reconcile(store, log));
        config.logId = directory.logId();
        link = new ArchiveLink();
        archiver = new Archiver(
            new Archiver.Member(0, 0, 1, id, config.runId, own,
                name -> new ByteArrayInputStream(own.exists(name) ? own.contents(name) : new byte[0])),
            world.archive, world.policy, link, error -> world.rules.onReport(this, error));

        final ReplicaLimits limits = new ReplicaLimits(64, 1024, 64, FencingToken.MAX_PART, SESSIONS, 1024, 1024 * 1024)
            .with(CheckPolicy.every(1000 * SimSettings.MS));
        replica = new Replica(config, log, directory.hardState(), directory.doubt(), new PeerPublisher(0, 0, id, this),
            new Ballast(Archives.MACHINE, () -> {}), limits, this)
            .snapshots(store, Archives.MACHINE.policy()).archive(link, world.policy.backlogLength())
            .cluster(directory.cluster(), ClusterListener.NOBODY);
        adapter = new PeerAdapter(0, 0, id, IntStream.rangeClosed(1, Archives.SIZE).toArray(), replica.raft(),
            new DropCounters()).introductions(replica.raft()::onIntroduction);
        replica.start();
    }

    private RaftConfig raftConfig(final long snapshotIndex)
    {
        final RaftConfig config = new RaftConfig(id).committedTo(Math.max(snapshotIndex, log.recovery().commitIndex()));
        config.configuration = Configuration.ofVoters(IntStream.rangeClosed(1, Archives.SIZE).toArray());
        if (snapshotIndex > 0)
        {
            config.configuration(Configuration.decode(store.newest().members()), snapshotIndex);
        }
        config.heartbeatIntervalNs = 2 * Archives.STEP_NS;
        config.electionTimeoutMinNs = 8 * Archives.STEP_NS;
        config.electionTimeoutMaxNs = 16 * Archives.STEP_NS;
        config.randomSeed = random.nextLong();
        config.runId = random.nextLong() | 1;
        config.newIdentity = world.identity;
        config.address = "member:" + id;
        config.maxAppendBytes = RebootSettings.SEGMENT / 2;
        config.maxInflightBytes = 2 * RebootSettings.SEGMENT;

        return config;
    }

    /** The archiver's drafts stay behind. */
    void losePower()
    {
        replica.stop();
        replica = null;
        disk = disk.handOverAfterPowerCut(random);
    }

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
            int workCount;
            do
            {
                workCount = log.flusher().doWork() + store.worker().doWork();
            }
            while (workCount > 0 && !log.isFull());
            world.rules.afterCycle(this);

            // A limit of steps lets the archivers of several members write at the same time.
            for (int left = isHanging ? 0 : random.nextInt(4); left > 0; left--)
            {
                archiver.doWork(world.timeNs());
                world.rules.rethrow();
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
        if (0 == number % 5)
        {
            world.members.stream().filter(other -> this != other).forEach(other -> replica.raft().introduce(other.id));
        }
        if (isLeader())
        {
            world.offerLoad(replica);
        }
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
        final ArchiveMember to = world.members.get(Math.abs(toId) - 1);

        return isCutOff || to.isCutOff || to.inbox.add(message);
    }

    @Override
    public void onCommitted(
        final EntryHeader header,
        final DirectBuffer reply,
        final int offset,
        final int length,
        final boolean isProposedHere)
    {
        // The rules read the log, which has entries of all types.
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
            log.firstIndex() + "-" + log.lastIndex() + ", snapshot " + replica.snapshotIndex() + ", archived " +
            link.end.last() + ", " + disk.allocated() + " bytes)");
    }
}
