package io.ukehi.internal.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvStatus;
import io.ukehi.raft.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock lasts as long as its lease, even if the leader changes and the leaders' wall clocks differ. */
class LockOverLeadersTest
{
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final long LEASE = 60 * SECOND;
    private static final long NOON = 1_800_000_000 * SECOND;
    private static final long HOLDER = -7;
    private static final long OTHER = -8;
    private static final int HEAD_LENGTH = 16;

    private final UnsafeBuffer name = new UnsafeBuffer("venue".getBytes(StandardCharsets.US_ASCII));
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[256]);
    private final List<Member> members = IntStream.rangeClosed(1, 3).mapToObj(Member::new).toList();
    private long elapsedNs;
    private int status;

    private final class Member extends IgnoringListener
    {
        private final int id;
        private final long originNs;
        private long wallOffsetNs;
        private final ArrayDeque<PeerMessage> inbox = new ArrayDeque<>();
        private final Replica replica;

        private Member(final int id)
        {
            this.id = id;
            this.originNs = id * 1_000_000 * SECOND;
            this.replica = new Replica(
                new RaftConfig(id, 1, 2, 3), new InMemoryLog(),
                new InMemoryHardState(), DoubtStore.NONE,
                SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
                new RecordingSender(id, message -> members.get(message.to() - 1).inbox.add(message)),
                new KvStateMachine(), new ReplicaLimits(1_000).withApplyLimit(100).withPendingLimit(100), this);
            replica.start();
        }

        private void cycle()
        {
            replica.onCycle(originNs + elapsedNs, NOON + wallOffsetNs + elapsedNs);
            while (!inbox.isEmpty())
            {
                inbox.poll().deliver(replica.raft());
            }
            replica.doWork();
        }

        @Override
        public void onCommitted(
            final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
            final boolean isProposedHere)
        {
            if (isProposedHere)
            {
                final KvReplyDecoder decoder = new KvReplyDecoder();
                assertTrue(decoder.wrap(reply, offset, length));
                status = decoder.status();
            }
        }
    }

    private void pass(final long durationNs)
    {
        final long untilNs = elapsedNs + durationNs;
        while (elapsedNs < untilNs)
        {
            elapsedNs += 10 * MS;
            members.forEach(Member::cycle);
        }
    }

    private Member leader()
    {
        return members.stream().filter(member -> Role.LEADER == member.replica.raft().role()).findFirst()
            .orElseThrow();
    }

    private void lead(final Member next)
    {
        if (leader() != next)
        {
            assertTrue(leader().replica.raft().transferLeadership(next.id));
            pass(SECOND);
        }
        assertEquals(next, leader());
    }

    private int acquire(final long session)
    {
        command.putLong(0, session, LITTLE_ENDIAN);
        command.putLong(8, 1, LITTLE_ENDIAN);
        final int length = KvCodec.encodeAcquire(command, HEAD_LENGTH, name, 0, name.capacity(), LEASE);
        status = -1;
        assertTrue(leader().replica.propose(command, 0, HEAD_LENGTH + length) > 0);
        pass(100 * MS);
        return status;
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600 * SECOND, -3_600 * SECOND})
    void shouldKeepALockForItsLeaseWhenTheNextLeadersClockIsAnHourOff(final long offsetNs)
    {
        pass(2 * SECOND);
        final Member first = leader();
        final Member second = members.get(first.id % 3);
        second.wallOffsetNs = offsetNs;
        assertEquals(KvStatus.OK, acquire(HOLDER));
        lead(second);
        pass(20 * SECOND);
        assertEquals(KvStatus.HELD, acquire(OTHER));
        lead(first);
        pass(30 * SECOND);
        assertEquals(KvStatus.HELD, acquire(OTHER));
        lead(second);
        pass(10 * SECOND);
        assertEquals(KvStatus.OK, acquire(OTHER), "the lease of a holder that is gone has run out");
    }
}
