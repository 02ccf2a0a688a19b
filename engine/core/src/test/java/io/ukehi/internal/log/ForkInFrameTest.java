package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.ukehi.fencing.FencingToken;
import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two leaders have led in one term, as after a copy of a directory, and their blocks end at different entries. */
class ForkInFrameTest
{
    private static SegmentedLog logWithBlock(final int count)
    {
        final SegmentedLog log = new LogHarness(new SimDisk(), Durability.BATCH).open().log;
        final PayloadRun block = new PayloadRun(count);
        block.begin(new UnsafeBuffer(new byte[count * Long.BYTES]), 7, 1);
        for (int i = 0; i < count; i++)
        {
            block.add(i * Long.BYTES, Long.BYTES);
        }
        assertEquals(1, log.append(EntryType.COMMAND, 1, FencingToken.of(1, 1), 0, block));
        return log;
    }

    /** The leader's next entry continues its own block, or begins a later term in the follower's block. */
    @ParameterizedTest
    @CsvSource({"2, 4", "4, 2"})
    void shouldReportAForkAndCutNoFrame(final int ownCount, final int leadersCount)
    {
        final SegmentedLog own = logWithBlock(ownCount);
        final SegmentedLog leaders = logWithBlock(leadersCount);
        leaders.append(EntryType.NO_OP, 2, FencingToken.of(2, 1), 0, new UnsafeBuffer(new byte[0]), 0, 0);
        final LogCursor frames = new LogCursor();
        final int length = leaders.read(1, leaders.lastIndex(), 10_000, frames);

        final InMemoryHardState hardState = new InMemoryHardState();
        hardState.found(1, HardStateStore.NO_VOTE);
        final RecordingSender sender = new RecordingSender(1);
        final Raft raft = new Raft(new RaftConfig(1, 1, 2, 3), own, hardState, DoubtStore.NONE, new FencingTokenState(),
            sender, (role, term, leaderId) -> {}, (fromId, reason) -> fail(reason));
        raft.onCycle(1, 1);
        raft.step(Messages.append(2, 2, 1, 0, 0, 0, DirectBuffers.copyOf(frames.buffer(), frames.offset(), length)));
        raft.doProgress();

        final PeerMessage.Ack ack = sender.last(PeerMessage.Ack.class);
        assertEquals(AckKind.FORKED, ack.kind());
        assertEquals(2, ack.conflictIndex());
        assertEquals(ownCount, own.lastIndex());
    }
}
