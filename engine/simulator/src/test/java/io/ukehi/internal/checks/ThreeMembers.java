package io.ukehi.internal.checks;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.codecs.peer.CheckReportDecoder;
import io.ukehi.codecs.peer.MessageHeaderDecoder;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.MisreadStateException;
import io.ukehi.internal.statemachine.SkippedCall;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerPublisher;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimDisk;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Three replicas on simulated disks, with the real codecs between them. Member 1 leads at first. */
abstract class ThreeMembers
{
    static final long MS = 1_000_000;
    private static final int[] IDS = {1, 2, 3};

    final Member one = new Member(1);
    final Member two = new Member(2);
    final Member three = new Member(3);
    final List<Member> all = List.of(one, two, three);
    SnapshotPolicy snapshots = SnapshotPolicy.BY_HAND;
    long nowNs;
    /** What the members' clock for digests shows. */
    long workNs;
    /** Whether a member does nothing else for as long as its digests take. */
    boolean doDigestsStall;
    private long runCount;

    final class Member implements ReplicaListener, PeerLink
    {
        final int id;
        final List<String> warnings = new ArrayList<>();
        final List<String> answers = new ArrayList<>();
        long intervalNs = 1000 * MS;
        String accept;
        String skip;
        /** With 0 a leader writes no configuration, so that the log has the oldest rules. */
        long newIdentity = 7;
        /** Null while the member is down. */
        Replica replica;
        RuntimeException failure;
        boolean hasTakenPart;
        /** Of the last change of the members that this one has led. */
        ReconfigurationOutcome lastOutcome;
        /** Whether all messages to the member are lost. */
        boolean isDeaf;
        /** Whether the member's reports about its state are lost, as if it had not applied its log yet. */
        boolean losesReports;
        /** The member gets its messages only at multiples of this time. */
        long deliveryNs = MS;
        SnapshotStore store;
        /** What the member tells its archiver; null if it has no archive. */
        ArchiveLink archive;

        private Subscriber subscriber;
        private long stalledUntilNs;
        private final ArrayDeque<byte[]> inbox = new ArrayDeque<>();
        private SimDisk disk = new SimDisk();
        private SegmentedLog log;
        private PeerAdapter adapter;

        Member(final int id)
        {
            this.id = id;
        }

        void start(final StateMachine machine)
        {
            stop();
            disk = disk.afterKill();
            failure = null;
            hasTakenPart = false;
            warnings.clear();
            final MemberStart start = new MemberStart(disk, disk, id, new LogConfig().segmentLength(65536)
                .maxPayloadLength(256).durability(Durability.EVERY), new SnapshotConfig(0, 0, 512, 1))
                .open(id, () -> nowNs);
            final MemberDirectory directory = start.directory();
            log = start.log();
            store = start.snapshots();
            final RaftConfig config = start.recover(new RaftConfig(id, IDS));
            config.runId = ++runCount;
            config.newIdentity = newIdentity;
            config.introductionIntervalNs = 50 * MS;
            config.address = "member:" + id;
            // A member that catches up gets an entry long before the record of its failure.
            config.maxAppendBytes = 256;
            config.maxInflightMessages = 4;
            final CheckPolicy policy =
                new CheckPolicy(intervalNs, EntryRange.parse(accept), SkippedCall.parse(skip), () -> workNs);
            replica = new Replica(config, log, directory.hardState(), directory.doubt(), store, snapshots,
                new PeerPublisher(0, 0, id, this), machine, new ReplicaLimits(256).with(policy), this)
                .cluster(directory.cluster(), ClusterListener.NOBODY);
            adapter = new PeerAdapter(0, 0, id, IDS, replica.raft(), new DropCounters())
                .introductions(replica.raft()::onIntroduction);
            if (null != archive)
            {
                replica.archive(archive, Long.MAX_VALUE);
            }
            try
            {
                replica.start();
            }
            catch (final MisreadStateException ex)
            {
                failure = ex;
                stop();
            }
        }

        void stop()
        {
            if (null != replica)
            {
                replica.stop();
                replica = null;
                subscriber = null;
            }
        }

        void loseDisk()
        {
            stop();
            disk = new SimDisk();
        }

        void corruptSnapshots()
        {
            Arrays.stream(disk.list()).filter(name -> name.contains(".part-"))
                .forEach(name -> disk.flipBit(name, 0, 0));
        }

        void leaveFree(final long length)
        {
            disk.capacity(disk.allocated() + length);
        }

        /** Returns all that a new subscriber gets until the member stops. */
        StringBuilder subscribe(final SourceKind kind)
        {
            subscriber = new Subscriber(replica, kind);
            return subscriber.text;
        }

        void cycle()
        {
            final long beginNs = workNs;
            try
            {
                replica.onCycle(nowNs, nowNs);
                if (0 == nowNs % deliveryNs)
                {
                    deliver();
                }
                if (hasTakenPart && 0 == nowNs % (50 * MS))
                {
                    all.stream().filter(other -> this != other).forEach(other -> replica.raft().introduce(other.id));
                }
                replica.doWork();
                if (null != subscriber)
                {
                    subscriber.streams.doWork(nowNs);
                }
                stalledUntilNs = doDigestsStall ? nowNs + workNs - beginNs : 0;
                log.flusher().doWork();
                store.worker().doWork();
            }
            catch (final DifferentStateException | StateMachineException | MisreadStateException ex)
            {
                failure = ex;
                stop();
            }
        }

        private void deliver()
        {
            for (byte[] message = inbox.poll(); null != message && hasTakenPart; message = inbox.poll())
            {
                adapter.onMessage(new UnsafeBuffer(message), 0, message.length);
            }
        }

        String query()
        {
            answers.clear();
            replica.query(1, 1, Consistency.FOLLOWER, 0, new UnsafeBuffer(new byte[0]), 0, 0);
            run(100);
            return String.join(", ", answers);
        }

        /** The value that the message of the member's failure advises for a setting. */
        String advised(final String setting)
        {
            return failure.getMessage().replaceAll("(?s).*" + setting + "=(\\S+) .*", "$1");
        }

        void assertStopped(final String... parts)
        {
            assertNotNull(failure, "member " + id + " has stopped");
            assertContains(failure.getMessage(), parts);
        }

        @Override
        public boolean offer(
            final int toId, final Lane lane, final DirectBuffer header, final int headerOffset, final int headerLength,
            final DirectBuffer body, final int bodyOffset, final int bodyLength)
        {
            final byte[] message = new byte[headerLength + bodyLength];
            header.getBytes(headerOffset, message, 0, headerLength);
            if (null != body)
            {
                body.getBytes(bodyOffset, message, headerLength, bodyLength);
            }
            final Member to = all.get(Math.abs(toId) - 1);
            final boolean isLost = losesReports && CheckReportDecoder.TEMPLATE_ID ==
                new MessageHeaderDecoder().wrap(new UnsafeBuffer(message), 0).templateId();
            return null == to.replica || to.isDeaf || isLost || to.inbox.add(message);
        }

        @Override
        public void onReconfigured(final Configuration target, final ReconfigurationOutcome outcome)
        {
            lastOutcome = outcome;
        }

        @Override
        public void onRecovered()
        {
            hasTakenPart = true;
        }

        @Override
        public void onCommitted(
            final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
            final boolean isProposedHere)
        {
            answers.add(reply.getStringWithoutLengthAscii(offset, length));
        }

        @Override
        public void onFailed(final long sessionId, final long correlationId, final long index)
        {
            answers.add("failed at " + index);
        }

        @Override
        public void onSuperseded(final long sessionId, final long correlationId)
        {
            answers.add("superseded");
        }

        @Override
        public void onQuery(
            final long clientId, final long correlationId, final QueryCode code, final long index,
            final DirectBuffer reply, final int offset, final int length)
        {
            answers.add(QueryCode.ANSWERED == code ? reply.getStringWithoutLengthAscii(offset, length) : code.name());
        }

        @Override
        public void onStatesDiffer(final String message)
        {
            warnings.add(message);
        }

        @Override
        public void onRepliesDiffer(final String message)
        {
            warnings.add(message);
        }

        @Override
        public void onUndecided(final String message)
        {
            warnings.add(message);
        }

        @Override
        public void onCallFailed(final StateMachineException exception)
        {
            warnings.add(exception.getMessage());
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            throw new AssertionError(reason);
        }
    }

    @AfterEach
    void stopAll()
    {
        all.forEach(Member::stop);
    }

    void begin(final StateMachine first, final StateMachine second, final StateMachine third)
    {
        one.start(first);
        two.start(second);
        three.start(third);
        run(1500);
        leader().replica.raft().transferLeadership(1);
        run(500);
        assertEquals(one, leader());
    }

    void begin(final Supplier<StateMachine> build)
    {
        begin(build.get(), build.get(), build.get());
    }

    void restartAll(final Supplier<StateMachine> build)
    {
        all.forEach(member -> member.start(build.get()));
        run(2000);
    }

    void run(final int ms)
    {
        for (int i = 0; i < ms; i++)
        {
            nowNs += MS;
            all.stream().filter(member -> null != member.replica && nowNs >= member.stalledUntilNs)
                .forEach(Member::cycle);
        }
    }

    Member leader()
    {
        return all.stream().filter(member -> null != member.replica && Role.LEADER == member.replica.raft().role())
            .findFirst().orElseThrow();
    }

    /** Returns the index of the command, which is not committed yet. */
    long offer(final String command)
    {
        final byte[] payload = ("\0".repeat(CommandEntryDecoder.BLOCK_LENGTH) + command).getBytes(US_ASCII);
        final long index = leader().replica.propose(new UnsafeBuffer(payload), 0, payload.length);
        assertTrue(index > 0);
        return index;
    }

    /** Offers a command, and lets the members check it. */
    long send(final String command)
    {
        final long index = offer(command);
        run(1000);
        return index;
    }

    void assertAllHave(final int orders)
    {
        for (final Member member : all)
        {
            assertNull(member.failure);
            assertEquals(orders + " orders", member.query());
            assertEquals(one.replica.stateDigest(), member.replica.stateDigest());
        }
    }

    static void assertContains(final Object text, final String... parts)
    {
        for (final String part : parts)
        {
            assertTrue(text.toString().contains(part), () -> "\"" + part + "\" is missing in: " + text);
        }
    }
}
