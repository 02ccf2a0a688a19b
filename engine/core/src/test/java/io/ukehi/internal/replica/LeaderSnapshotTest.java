package io.ukehi.internal.replica;

import static io.ukehi.internal.raft.Messages.ack;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Blocks;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.sim.SimDisk;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A leader whose commands wait while it writes a snapshot. Its follower acknowledges, but never takes over. */
class LeaderSnapshotTest extends ReplicaHarness
{
    private final SnapshotStore store = SnapshotStore.open(new SimDisk(), new SnapshotConfig(1, 1, 32 * 1024, 1));
    private final List<Long> taken = new ArrayList<>();
    private boolean isHelperRunning = true;
    private int transfers;
    private int replyLength;

    private record Simple(UnsafeBuffer state, int replyLength) implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            state.putLong(0, header.index());
            reply.put(new byte[replyLength]);
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return writer -> writer.write(state, 0, state.capacity());
        }
    }

    private void lead(final int stateLength, final long entries, final long intervalNs)
    {
        final RaftConfig config = new RaftConfig(1, 1, 2, 3);
        config.newIdentity = 7;
        replica = new Replica(config, log, hardState, DoubtStore.NONE,
            store, SnapshotPolicy.BY_HAND.withEntries(entries).withIntervalNs(intervalNs).keeping(1000, 1000)
                .withSliceLength(1 << 20),
            sender,
            new Simple(new UnsafeBuffer(new byte[stateLength]), replyLength), new ReplicaLimits(1000), told);
        replica.start();
        lead(3);
    }

    private void answerHeartbeats()
    {
        cycle();
        final long match = log.lastIndex();
        for (final PeerMessage.Heartbeat sent : sender.sent(PeerMessage.Heartbeat.class, 2))
        {
            replica.raft().step(ack(2, AckKind.ACCEPTED, sent.term(), 0, sent.sequence(), 5, match, match, 0, 0));
        }
        sender.clear();
    }

    private void runTo(final long index)
    {
        while (log.lastIndex() < index)
        {
            assertTrue(propose(1, "a") > 0);
            acknowledge();
            transfers += replica.raft().isTransferring() ? 1 : 0;
            while (replica.raft().isTransferring() || isHelperRunning && replica.snapshotTakenBytes() >= 0)
            {
                store.worker().doWork();
                answerHeartbeats();
            }
            if (replica.snapshotIndex() > 0 && !taken.contains(replica.snapshotIndex()))
            {
                taken.add(replica.snapshotIndex());
            }
        }
    }

    @Test
    void shouldTakeShortSnapshotsItself()
    {
        lead(40, 10, 0);
        runTo(205);
        assertEquals(0, transfers);
        assertEquals(20, taken.size());
    }

    @Test
    void shouldSkipLongSnapshotsAgainAfterAFailedTransfer()
    {
        lead(SnapshotWriter.MAX_RECORD_LENGTH, 10, 0);
        runTo(345);
        assertEquals(List.of(10L, 170L, 330L), taken);
        assertEquals(2, transfers);
    }

    @Test
    void shouldCountASkippedSnapshotByTimeOnceInEachInterval()
    {
        lead(SnapshotWriter.MAX_RECORD_LENGTH, 0, 400 * MS);
        runTo(900);
        assertEquals(0, transfers);
        assertEquals(1, taken.size());
    }

    @Test
    void shouldTakeARequestedSnapshotAfterOneFailedTransfer()
    {
        lead(SnapshotWriter.MAX_RECORD_LENGTH, 10, 0);
        runTo(12);
        replica.takeSnapshot();
        runTo(15);
        assertEquals(1, transfers);
        assertEquals(2, taken.size());
    }

    @Test
    void shouldNotLetCommandsWaitForTheDisk()
    {
        lead(40, 10, 0);
        runTo(15);
        isHelperRunning = false;
        runTo(25);
        assertEquals(25, replica.appliedIndex());
        assertTrue(replica.snapshotTakenBytes() > 0);
    }

    @Test
    void shouldNeitherCountNorWaitForKeptReplies()
    {
        replyLength = 1000;
        lead(40, 5000, 0);
        acknowledge();
        assertTrue(replica.gate().open(7) > 0);
        acknowledge();
        final long sessionId = replica.sessions().ofClient(7).id();
        for (int sequence = 1; sequence <= 4500; sequence++)
        {
            final PayloadRun command =
                Blocks.of(EntryType.SESSION_COMMAND, sessionId, sequence, 1, List.of(new byte[1]));
            assertTrue(replica.gate().propose(7, EntryType.SESSION_COMMAND, command) > 0);
            acknowledge();
        }
        runTo(10_005);
        assertEquals(List.of(5000L, 10_000L), taken);
        isHelperRunning = false;
        runTo(15_005);
        assertEquals(15_005, replica.appliedIndex());
    }

    @Test
    void shouldNeitherCountNorWaitForMessagesToClients()
    {
        lead(40, 10, 0);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1000]);
        for (int i = 0; i < 5000; i++)
        {
            replica.pushes().publish(1, 1, message, 0, message.capacity());
        }
        runTo(25);
        assertEquals(List.of(10L, 20L), taken);
        isHelperRunning = false;
        runTo(35);
        assertEquals(35, replica.appliedIndex());
    }
}
