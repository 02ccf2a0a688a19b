package io.ukehi.sim;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Members with real logs on simulated disks, and a network that loses nothing. It is so small and quick that a test can
 * start one member on a damaged disk hundreds of thousands of times while the others continue.
 */
final class RepairCluster
{
    static final long CLUSTER_ID = 7;
    static final int GROUP_ID = 1;
    private static final long TICK_NS = 25_000_000;
    private static final int[] IDS = {1, 2, 3};
    private static final int CORRELATION_ID_OFFSET = 8;
    private static final int VALUE_OFFSET = 16;

    private final List<Member> members = new ArrayList<>();
    /** Commands that a leader has found committed, and so answered for. */
    private final Set<Long> acknowledged = new TreeSet<>();
    private final Durability durability;
    private final int segmentLength;
    private long nowNs;
    private long runId;

    RepairCluster(final Durability durability, final int segmentLength)
    {
        this.durability = durability;
        this.segmentLength = segmentLength;
        for (final int id : IDS)
        {
            members.add(new Member(id));
        }
    }

    Member member(final int id)
    {
        return members.get(id - 1);
    }

    /** Half a heartbeat passes, and everything that is said in it is heard. */
    void tick()
    {
        nowNs += TICK_NS;
        boolean isBusy = true;
        while (isBusy)
        {
            isBusy = false;
            for (final Member member : members)
            {
                isBusy |= member.cycle();
            }
        }
    }

    /** Whether something comes true within so many ticks. */
    boolean await(final BooleanSupplier condition, final int ticks)
    {
        for (int i = 0; i < ticks && !condition.getAsBoolean(); i++)
        {
            tick();
        }
        return condition.getAsBoolean();
    }

    Set<Long> acknowledged()
    {
        return acknowledged;
    }

    Member leader()
    {
        for (final Member member : members)
        {
            if (member.isUp() && Role.LEADER == member.replica.raft().role())
            {
                return member;
            }
        }
        return null;
    }

    /** A member over all of its runs. */
    final class Member
    {
        private final int id;
        private final ArrayDeque<PeerMessage> inbox = new ArrayDeque<>();
        private final UnsafeBuffer command = new UnsafeBuffer(new byte[VALUE_OFFSET + Long.BYTES]);
        private long bootId;
        SimDisk disk = new SimDisk();
        SegmentedLog wal;
        Replica replica;
        /** What the state machine has applied, as one number, and one by one. */
        private long digest;
        private final Set<Long> applied = new TreeSet<>();

        Member(final int id)
        {
            this.id = id;
        }

        int id()
        {
            return id;
        }

        boolean isUp()
        {
            return null != replica;
        }

        /** Of the machine's present run. */
        long bootId()
        {
            return bootId;
        }

        /** A run begins; throws what ends it if the node refuses to start. */
        void start(final CorruptionPolicy policy, final long newBootId)
        {
            bootId = newBootId;
            inbox.clear();
            final MemberStart start = new MemberStart(disk, disk, id, new LogConfig()
                .segmentLength(segmentLength)
                .maxPayloadLength(64)
                .durability(durability)
                .corruptionPolicy(policy)
                .bootId(bootId), new SnapshotConfig(CLUSTER_ID, GROUP_ID, 512, 1)).open(100 + id, () -> nowNs);
            wal = start.log();
            final RaftConfig config = start.recover(new RaftConfig(id, IDS));
            config.runId = ++runId;
            digest = 0;
            applied.clear();
            replica = new Replica(
                config, wal, start.directory().hardState(), start.directory().doubt(), start.snapshots(),
                SnapshotPolicy.BY_HAND, new RecordingSender(id, RepairCluster.this::send),
                new Machine(), new ReplicaLimits(64).withPendingLimit(64), new Listener());
            replica.start();
        }

        /** The process is gone, and all that it wrote stays. */
        void kill()
        {
            replica.stop();
            wal.abandon();
            replica = null;
        }

        /** The machine is gone: any part of what was not synced is lost. */
        void cutPower(final RandomGenerator chance)
        {
            kill();
            disk = disk.afterPowerCut(chance);
        }

        /** Closes the member cleanly. */
        void stop()
        {
            replica.stop();
            wal.close();
            replica = null;
        }

        boolean cycle()
        {
            if (!isUp())
            {
                inbox.clear();
                return false;
            }
            replica.onCycle(nowNs, nowNs);
            final boolean hasHeard = !inbox.isEmpty();
            while (!inbox.isEmpty())
            {
                final PeerMessage message = inbox.poll();
                if (!replica.isRecovering())
                {
                    message.deliver(replica.raft());
                }
            }
            final int workCount = replica.doWork() + wal.flusher().doWork();
            return hasHeard || workCount > 0;
        }

        long propose(final long value)
        {
            command.putLong(CORRELATION_ID_OFFSET, value);
            command.putLong(VALUE_OFFSET, value);
            replica.onCycle(nowNs, nowNs);
            return replica.propose(command, 0, command.capacity());
        }

        /** Whether it holds, knows committed and has applied all of another member's log, and counts. */
        boolean hasCaughtUpWith(final Member other)
        {
            return isUp() && !replica.isRecovering() && 0 == replica.raft().doubtfulTo() &&
                wal.lastIndex() == other.wal.lastIndex() &&
                replica.raft().commitIndex() == other.replica.raft().commitIndex() &&
                replica.appliedIndex() == other.replica.appliedIndex();
        }

        Set<Long> applied()
        {
            return applied;
        }

        long digest()
        {
            return digest;
        }

        /** Checksum over the bytes of all entries. */
        int logChecksum()
        {
            final RaftLog log = replica.log();
            final EntryCursor cursor = log.newCursor();
            final Crc32c crc = new Crc32c().reset();
            long index = log.firstIndex();
            while (index <= log.lastIndex())
            {
                if (log.read(index, log.lastIndex(), Integer.MAX_VALUE, cursor) <= 0)
                {
                    throw new AssertionError("entry " + index + " cannot be read");
                }
                crc.update(cursor.buffer(), cursor.offset(), cursor.length());
                index += cursor.count();
            }
            return crc.value();
        }

        private final class Machine implements StateMachine
        {
            @Override
            public void onCommand(
                final CommandHeader header,
                final DirectBuffer buffer,
                final int offset,
                final int length,
                final Reply reply)
            {
                applied.add(buffer.getLong(offset));
                digest = SimRandom.mix(digest ^ buffer.getLong(offset)) + header.index();
            }

            @Override
            public long stateDigest()
            {
                return digest;
            }
        }
    }

    private boolean send(final PeerMessage message)
    {
        return member(message.to()).inbox.add(message);
    }

    private final class Listener implements ReplicaListener
    {
        @Override
        public void onRefused(final int fromId, final String reason)
        {
            throw new AssertionError("correct members refuse nothing of one another: " + reason);
        }

        @Override
        public void onCommitted(
            final EntryHeader header,
            final DirectBuffer reply,
            final int offset,
            final int length,
            final boolean isProposedHere)
        {
            if (isProposedHere)
            {
                acknowledged.add(header.correlationId());
            }
        }

        @Override
        public void onMalformed(final long index, final long term, final int payloadLength)
        {
            throw new AssertionError("every command names its sender");
        }
    }
}
