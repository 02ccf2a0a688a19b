package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.consensus.SharedLimit;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.kv.KvStateMachine;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class AgreedLimitsTest
{
    private static final long SECOND_NS = 1_000_000_000;

    private static Replica loneLeader()
    {
        final RaftConfig config = new RaftConfig(1, 1);
        config.newIdentity = 7;
        final SessionLimits sessions = new SessionLimits(1, SECOND_NS, 1, 1024, 1024, 0, 3000);
        final Replica replica = new Replica(
            config, new InMemoryLog(), new InMemoryHardState(), DoubtStore.NONE,
            SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
            new RecordingSender(1),
            new KvStateMachine(), new ReplicaLimits(1024).withApplyLimit(1).withPendingLimit(1).withSessions(sessions)
                .withReadQueueLength(1024).withPendingLength(1024).withTimerLimit(20),
            new IgnoringListener() {});
        replica.start();

        for (long nowNs = 0; nowNs < SECOND_NS; nowNs += SECOND_NS / 100)
        {
            replica.onCycle(nowNs, SECOND_NS + nowNs);
            replica.doWork();
        }
        return replica;
    }

    @Test
    void shouldWriteTheLimitsOfALoneReplicaIntoItsFirstEntry()
    {
        final Replica replica = loneLeader();

        assertEquals(1, replica.log().lastIndex());
        assertEquals(20, replica.timerLimit());
        assertEquals(3000, replica.raft().configuration().replyLimit());
    }

    /** A backlog beyond 1 MiB is not read to its end, so it counts as too much for any capacity. */
    @ParameterizedTest
    @CsvSource({"10, 100000, false", "100, 100000, true", "900, 100000000, false", "1100, 100000000, true"})
    void shouldExpectTheUnappliedEntriesToAddTheirLength(final int count, final long capacity, final boolean isTooMuch)
    {
        final Replica replica = loneLeader();
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[1024]);
        for (int i = 0; i < count; i++)
        {
            replica.raft().propose(EntryType.COMMAND, payload, 0, payload.capacity());
        }

        assertEquals(1 + count, replica.log().lastIndex());
        assertEquals(isTooMuch, replica.room().mayOutgrow(SharedLimit.KEYS, capacity));
    }
}
