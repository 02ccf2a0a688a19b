package io.ukehi.sim.scenario.mixups;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerPublisher;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A machine of {@link MixUps}: an address, a data directory, settings that may be outdated, and perhaps a running node.
 * It finds the other members by its settings and by their introductions.
 */
final class MixUpHost
{
    static final long MS = SimClock.MS;
    static final long ELECTION_MIN_NS = 100 * MS;
    static final long ELECTION_MAX_NS = 200 * MS;
    static final long INTRODUCTION_NS = 40 * MS;
    static final long WITNESS_NS = 400 * MS;
    static final long BOOTSTRAP_NS = 3_000 * MS;

    private static final int CORRELATION_ID_OFFSET = CommandEntryDecoder.correlationIdEncodingOffset();
    private static final int VALUE_OFFSET = CommandEntryDecoder.BLOCK_LENGTH;
    private static final long CLUSTER_ID = 1;

    private final MixUps world;
    private final SimRandom random;
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[VALUE_OFFSET + Long.BYTES]);
    final int address;
    final int memberId;
    /** Addresses of the members by their ids, from 1 on, as the settings name them; 0 where there is none. */
    int[] settings;
    SimDisk disk = new SimDisk();
    /** Tells the files on the disk from a copy of them. */
    long origin = 1;
    /** A suspended machine neither runs nor receives. */
    boolean isSuspended;
    /** When the node last started on the directory that is now on the disk. */
    long runNs;
    /** When the directory that is now on the disk was new. */
    long newNs;
    /** When it ended last. */
    long endNs;
    private final Map<Integer, Integer> heardFrom = new HashMap<>();
    private long runId;
    private MemberDirectory directory;
    private SegmentedLog wal;
    private Replica replica;
    private PeerAdapter adapter;
    private long introductionDueNs;
    private boolean isLogEmpty;
    /** The monotonic clock has stood still for so long. */
    private long suspendedNs;

    MixUpHost(final MixUps world, final int address, final int memberId, final int[] settings, final SimRandom random)
    {
        this.world = world;
        this.address = address;
        this.memberId = memberId;
        this.settings = settings;
        this.random = random;
    }

    boolean isUp()
    {
        return null != replica;
    }

    Replica replica()
    {
        return replica;
    }

    boolean isAlone()
    {
        return 1 == members().length;
    }

    private int[] members()
    {
        int count = 0;
        final int[] ids = new int[settings.length];
        for (int id = 1; id < settings.length; id++)
        {
            if (settings[id] > 0)
            {
                ids[count++] = id;
            }
        }
        return Arrays.copyOf(ids, count);
    }

    void start()
    {
        final int[] members = members();
        final MemberStart start = new MemberStart(disk, disk, memberId, new LogConfig()
            .segmentLength(8192).maxPayloadLength(1024).allocationSliceLength(8192).durability(Durability.EVERY)
            .hasPeers(members.length > 1).bootId(1), new SnapshotConfig(CLUSTER_ID, 0, 512, 1))
            .origin(origin).open(random.nextLong() | 1, world::timeNs);
        directory = start.directory();
        wal = directory.log();
        newNs = world.newNsOf(directory.logId());
        final RaftConfig config = new RaftConfig(memberId);
        config.configuration = Configuration.ofVoters(members);
        config.electionTimeoutMinNs = ELECTION_MIN_NS;
        config.electionTimeoutMaxNs = ELECTION_MAX_NS;
        config.heartbeatIntervalNs = ELECTION_MIN_NS / 5;
        config.randomSeed = random.nextLong();
        runId = random.nextLong() | 1;
        config.runId = runId;
        config.newIdentity = random.nextLong() | 1;
        config.bootstrapTimeoutNs = BOOTSTRAP_NS;
        config.witnessTimeoutNs = WITNESS_NS;
        config.isWitnessRequired = world.isWitnessRequired;
        config.isReadLease = true;
        config.introductionIntervalNs = INTRODUCTION_NS;
        config.address = "machine:" + address;
        config.clientPort = 1;
        final PeerPublisher publisher = new PeerPublisher(CLUSTER_ID, 0, memberId, new Link());
        replica = new Replica(
            start.recover(config), wal, directory.hardState(), directory.doubt(), start.snapshots(),
            SnapshotPolicy.BY_HAND, publisher, new Nothing(), new ReplicaLimits(64), new Listener());
        replica.cluster(directory.cluster(), ClusterListener.NOBODY);
        final int[] all = new int[MixUps.MAX_MEMBERS];
        Arrays.setAll(all, i -> i + 1);
        adapter = new PeerAdapter(CLUSTER_ID, 0, memberId, all, replica.raft(), new DropCounters())
            .introductions((fromId, said) ->
            {
                final String text = said.addressText();
                if (!said.isClaimed)
                {
                    heardFrom.put(fromId, Integer.parseInt(text.substring(text.indexOf(':') + 1)));
                }
                replica.raft().onIntroduction(fromId, said);
            });
        heardFrom.clear();
        introductionDueNs = 0;
        isLogEmpty = 0 == wal.lastIndex();
        runNs = world.timeNs();
        replica.start();
    }

    /** The process dies; all that it wrote is there for the next. */
    void kill()
    {
        endNs = world.timeNs();
        replica.stop();
        replica = null;
        isSuspended = false;
        disk = disk.handOver();
    }

    /** Time passes while the machine is suspended. Only its wall clock will show that. */
    void sleep(final long durationNs)
    {
        suspendedNs += durationNs;
    }

    void cycle()
    {
        replica.onCycle(world.timeNs() - suspendedNs, world.timeNs());
        if (replica.isRecovering())
        {
            replica.doWork();
            return;
        }
        if (world.timeNs() >= introductionDueNs)
        {
            introductionDueNs = world.timeNs() + INTRODUCTION_NS;
            for (int id = 1; id <= MixUps.MAX_MEMBERS; id++)
            {
                if (id != memberId && (id < settings.length && settings[id] > 0 || heardFrom.containsKey(id)))
                {
                    replica.raft().introduce(id);
                }
            }
            if (heardFrom.containsKey(memberId))
            {
                replica.raft().introduce(-memberId);
            }
        }
        final boolean hasHeardOfCluster = 0 != directory.cluster().foundIdentity();
        replica.doWork();
        wal.flusher().doWork();
        if (isLogEmpty && wal.lastIndex() > 0)
        {
            isLogEmpty = false;
            if (isLeader())
            {
                Rule.check(!hasHeardOfCluster, "a member that has heard of a cluster begins no other", address, 0);
                world.onBegun(this);
            }
        }
    }

    void hear(final byte[] message)
    {
        replica.onCycle(world.timeNs() - suspendedNs, world.timeNs());
        if (!replica.isRecovering())
        {
            adapter.onMessage(new UnsafeBuffer(message), 0, message.length);
        }
    }

    boolean isLeader()
    {
        return isUp() && !isSuspended && Role.LEADER == replica.raft().role();
    }

    /** A client writes a value; true if it was taken. */
    boolean write(final long value)
    {
        command.putLong(CORRELATION_ID_OFFSET, value, LITTLE_ENDIAN);
        command.putLong(VALUE_OFFSET, value, LITTLE_ENDIAN);
        return replica.propose(command, 0, command.capacity()) > 0;
    }

    /** A client reads, and must get a state that has an index. */
    void read(final Consistency consistency, final long leastIndex)
    {
        replica.query(1, leastIndex, consistency, 0, command, 0, 0);
    }

    /** Whether the node knows that it has lost nothing. */
    boolean isSure()
    {
        return isUp() && 0 == replica.raft().doubtfulTo() && !replica.raft().isReplaced() &&
            !replica.raft().isAwaitingVoters();
    }

    /** Whether this member has stored the present run of another one. */
    boolean hasAccepted(final MixUpHost other)
    {
        return directory.cluster().runIdOf(other.memberId) == other.runId;
    }

    long runNumberOf(final int id)
    {
        return directory.cluster().runNumberOf(id);
    }

    long runNumber()
    {
        return directory.cluster().runNumber();
    }

    @Override
    public String toString()
    {
        return "machine " + address + " as member " + memberId + " of " + Arrays.toString(members()) +
            (isUp() ? " " + replica.raft().role() + " term " + replica.raft().term() + " leader " +
                replica.raft().leaderId() + " last " + wal.lastIndex() + " commit " + replica.raft().commitIndex() +
                " cluster " + Long.toHexString(replica.raft().clusterIdentity()) +
                (isSure() ? "" : " DOUBTFUL") + (isSuspended ? " suspended" : "") : " down");
    }

    /** Messages go to the address in the settings, and to the one that the member has introduced itself from. */
    private final class Link implements PeerLink
    {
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
            final int id = Math.abs(toId);
            final int known = toId > 0 && id < settings.length ? settings[id] : 0;
            final int heard = heardFrom.getOrDefault(id, 0);
            if (known > 0)
            {
                world.send(address, known, message);
            }
            if (heard > 0 && heard != known)
            {
                world.send(address, heard, message);
            }
            return true;
        }
    }

    /** What is replicated means nothing here. */
    private static final class Nothing implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Reply reply)
        {
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            return true;
        }
    }

    private final class Listener implements ReplicaListener
    {
        @Override
        public void onRoleChange(final Role role, final long term, final int leaderId)
        {
            world.onRoleChange(MixUpHost.this, role, term);
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            throw new Violation("nodes that hear each other refuse nothing of one another (" + reason + "): " +
                MixUpHost.this + " of member " + fromId);
        }

        @Override
        public void onCommitted(
            final EntryHeader header,
            final DirectBuffer reply,
            final int offset,
            final int length,
            final boolean isProposedHere)
        {
            world.onCommitted(MixUpHost.this, header.index(), header.correlationId(), isProposedHere);
        }

        @Override
        public void onQuery(
            final long clientId,
            final long leastIndex,
            final QueryCode code,
            final long index,
            final DirectBuffer reply,
            final int offset,
            final int length)
        {
            Rule.check(QueryCode.ANSWERED != code || index >= leastIndex,
                "a read shows all that was acknowledged before it", address, leastIndex);
        }

        @Override
        public void onMalformed(final long index, final long term, final int payloadLength)
        {
            throw new Violation("a command without a sender: " + MixUpHost.this);
        }
    }
}
