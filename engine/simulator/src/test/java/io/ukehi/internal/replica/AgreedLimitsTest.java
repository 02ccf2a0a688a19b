package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.kv.KvStateMachine;
import org.junit.jupiter.api.Test;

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
}
