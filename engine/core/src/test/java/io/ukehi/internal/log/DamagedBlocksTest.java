package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;

/** Damage in a log whose frames have from one entry to as many as a block can hold. */
@BothWriteModes
class DamagedBlocksTest
{
    private static final int MAX_PAYLOAD_LENGTH = 2_200;
    /** In the length, the checksum, the index, the number of entries, and the checksum before. */
    private static final int[] BITS = {3, 8 * 5, 8 * 16, 8 * 41, 8 * 42 + 1, 8 * 44};

    @Parameter
    boolean isMapped;

    private final SimDisk disk = new SimDisk();
    private final List<Frame> frames = new ArrayList<>();
    private final LogCursor cursor = new LogCursor();
    private final LogCursor run = new LogCursor();
    private LogHarness good;

    private record Frame(String file, int position, long index, long lastIndex)
    {
    }

    /** Three segments. No mark covers the last frame, as after a crash. */
    @BeforeEach
    void fill()
    {
        good = open(disk, CorruptionPolicy.REFUSE_START);
        while (good.firstOfSegment(2) > good.history.lastIndex())
        {
            good.appendMixed(6);
            good.appendBlock(Block.MAX_COUNT, MAX_PAYLOAD_LENGTH);
        }
        good.sync();
        good.appendBlock(Block.MAX_COUNT, MAX_PAYLOAD_LENGTH);
        good.sync();
        for (int sequence = 0; sequence < 3; sequence++)
        {
            final String name = SegmentFiles.fileName(sequence);
            final UnsafeBuffer bytes = new UnsafeBuffer(disk.contents(name));
            for (int at = SegmentHeader.LENGTH; at < bytes.capacity() && 0 != EntryFrame.length(bytes, at);
                at += EntryFrame.alignedLength(bytes, at))
            {
                frames.add(new Frame(name, at, EntryFrame.index(bytes, at), EntryFrame.lastIndex(bytes, at)));
            }
        }
        assertEquals(good.log.lastIndex(), frames.getLast().lastIndex);
    }

    private LogHarness open(final SimDisk found, final CorruptionPolicy policy)
    {
        final LogHarness harness = new LogHarness(found, Durability.BATCH).mapped(isMapped);
        harness.maxPayloadLength = MAX_PAYLOAD_LENGTH;
        harness.policy = policy;
        harness.history = null == good ? harness.history : good.history;
        return harness.open();
    }

    private static SimDisk flip(final SimDisk found, final Frame frame, final int bit)
    {
        found.flipBit(frame.file, frame.position + bit / 8, bit % 8);
        return found;
    }

    private LogCursor fetch(final LogHarness member, final long index)
    {
        assertTrue(good.log.read(index, index, 1, cursor) > 0);
        assertTrue(member.log.verify(run, cursor.buffer(), cursor.offset(), cursor.length()));
        assertTrue(run.next());
        return run;
    }

    @Test
    void shouldDoubtAllEntriesWhenABlockOfEmptyCommandsEndsTheLog()
    {
        for (final int bit : BITS)
        {
            final SimDisk found = flip(disk.afterKill(), frames.getLast(), bit);
            flip(found, frames.get(frames.size() - 2), bit);

            final RecoveryReport report = open(found, CorruptionPolicy.TRUNCATE_TO_LAST_GOOD).log.recovery();

            assertTrue(report.doubtfulTo() >= good.log.lastIndex(), "bit " + bit + ": " + report.doubtfulTo());
        }
    }

    @Test
    void shouldDoubtExactlyWhenIntactBlocksFollowTheDamage()
    {
        final Frame block = frames.get(6);
        for (final int bit : BITS)
        {
            final SegmentedLog log =
                open(flip(disk.afterKill(), block, bit), CorruptionPolicy.TRUNCATE_TO_LAST_GOOD).log;

            assertEquals(block.index, log.recovery().fault().index());
            assertEquals(good.log.lastIndex(), log.recovery().doubtfulTo());
        }
    }

    @Test
    void shouldJoinWhatFollowsWhenTheLeaderHasSentTheDamagedBlock()
    {
        for (final Frame frame : frames.subList(0, frames.size() - 1))
        {
            final SimDisk found = flip(disk.afterKill(), frame, BITS[frames.indexOf(frame) % BITS.length]);
            final LogHarness member = open(found, CorruptionPolicy.ALERT_AND_CONTINUE);
            assertEquals(frame.index - 1, member.log.lastIndex());

            assertEquals(frame.lastIndex, member.log.appendFrames(fetch(member, frame.index)));

            member.check();
            assertTrue(Stream.of(found.list()).noneMatch(name -> name.startsWith("damaged")), frame.toString());
        }
    }

    @Test
    void shouldRepairFromTheFirstEntryOfABlockWhenAReadBeginsWithinIt()
    {
        final SimDisk found = disk.afterKill();
        final LogHarness member = open(found, CorruptionPolicy.REFUSE_START);
        for (final Frame frame : frames.stream().filter(any -> !any.file.equals(frames.getLast().file)).toList())
        {
            for (final int bit : BITS)
            {
                final byte[] whole = found.contents(frame.file);
                flip(found, frame, bit);

                final long index = 0 == bit % 2 ? frame.lastIndex : (frame.index + frame.lastIndex) / 2;
                assertEquals(Refusal.DAMAGED.code, member.log.read(index, index, 1, new LogCursor()));
                assertEquals(frame.index, member.log.damagedIndex());
                assertTrue(member.log.repairFrames(fetch(member, frame.index)));

                assertEquals(0, member.log.damagedIndex());
                assertArrayEquals(whole, found.contents(frame.file));
            }
        }
        member.check();
    }

    @Test
    void shouldScrubUpToTheFirstEntryOfADamagedBlock()
    {
        final Frame block = frames.get(6);
        flip(disk, block, 8 * 2_000);

        for (int i = 0; i < 20; i++)
        {
            good.log.flush();
            good.nowNs += 20_000_000;
            good.log.flusher().doWork();
        }

        assertEquals(block.index, good.log.damagedIndex());
    }
}
