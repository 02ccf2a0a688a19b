package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.RecoveryCase;
import io.ukehi.sim.SimDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every single bit of everything that a node keeps on disk, turned over one at a time: a log of three segments with at
 * least 200 frames, closed cleanly, with term, vote, identity and a doubt that was cleared. The tool sees each; a node
 * that starts holds all or acts by its policy; and there is never a log with a hole, nor an entry that was not
 * appended.
 */
@Tag("long")
@BothWriteModes
@Tag("compute")
class EveryBitTest
{
    private static final int SEGMENT_LENGTH = 12 * 1024;
    private static final int MAX_PAYLOAD_LENGTH = 200;
    private static final long TERM = 3;
    /** Of the bits that are flipped; 1 for each. Coprime to 8, so that all bits of a byte get their turn. */
    private static final int STRIDE = Integer.getInteger("ukehi.bit.stride", 13);

    @Parameter
    private boolean isMapped;
    private final LogHistory history = new LogHistory();
    /** What came of the starts: refused, kept whole, kept whole with a truncation of the unused end. */
    private final long[] counts = new long[3];
    private SimDisk disk;

    @BeforeEach
    void fill()
    {
        disk = new SimDisk();
        IdentityFile.claim(disk, 4, 5, 6, LogHarness.LOG_ID);
        final SegmentedLog log;
        try (HardStateFile hardState = HardStateFile.open(disk); DoubtFile doubt = DoubtFile.open(disk))
        {
            log = open(disk, CorruptionPolicy.REFUSE_START);
            hardState.store(TERM, 2);
            doubt.raise(7, 2, DoubtFile.Reason.DAMAGE);
            doubt.clear();
        }
        for (int frame = 0; frame < 230; frame++)
        {
            // The log ends with a block of empty commands, which has the most entries for its bytes.
            while ((229 == frame || 1 == frame % 30 ? history.appendBlock(log, 80, MAX_PAYLOAD_LENGTH) :
                0 == frame % 5 ? history.appendBlock(log, 2 + frame % 3, 170) :
                history.append(log, frame * 7 % 40)) < 0)
            {
                log.flusher().doWork();
            }
            log.flush();
            log.flusher().doWork();
        }
        log.close();
        assertEquals(3, WalReader.inspect(disk).segments().stream()
            .filter(segment -> WalFormat.UNUSED != segment.format()).count());
        assertTrue(WalReader.inspect(disk).isValid());
    }

    private SegmentedLog open(final SimDisk found, final CorruptionPolicy policy)
    {
        return SegmentedLog.open(found, LogHarness.config(Durability.BATCH).segmentLength(SEGMENT_LENGTH)
            .isMapped(isMapped)
            .maxPayloadLength(MAX_PAYLOAD_LENGTH).scrubBytesPerSecond(0).corruptionPolicy(policy), () -> 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldSeeEveryBitOfASegmentAndLoseNothingBeforeIt(final int segment)
    {
        final String name = SegmentFiles.fileName(segment);
        final byte[] good = disk.contents(name);
        for (int bit = 0; bit < good.length * 8; bit += STRIDE)
        {
            disk.flipBit(name, bit / 8, bit % 8);
            checkTool(name, bit);
            final CorruptionException refused = checkRefusal(bit);
            for (final CorruptionPolicy policy : new CorruptionPolicy[] {
                CorruptionPolicy.TRUNCATE_TO_LAST_GOOD, CorruptionPolicy.ALERT_AND_CONTINUE})
            {
                checkStart(name, bit, policy, refused);
            }
            disk.flipBit(name, bit / 8, bit % 8);
        }
        assertArrayEquals(good, disk.contents(name));
        System.out.printf("%s: %,d bits: %,d refused, %,d kept whole, %,d truncated at the unused end%n",
            name, good.length * 8 / STRIDE, counts[0], counts[1], counts[2]);
        assertTrue(counts[0] > 8 * 4_000 / STRIDE, "most of it is in use");
    }

    private void checkTool(final String name, final int bit)
    {
        final WalReport report = WalReader.inspect(disk);
        final boolean isTorn = report.segments().stream().anyMatch(
            segment -> RecoveryCase.TORN_TAIL == segment.ending());
        assertTrue(!report.isValid() || isTorn, () -> "bit " + bit + " of " + name + " is seen");
        assertTrue(report.lastIndex() <= history.lastIndex());
        assertTrue(!report.hasHole() || report.faults().stream().anyMatch(fault -> fault.file().equals(name)));
    }

    private CorruptionException checkRefusal(final int bit)
    {
        final long operations = disk.operations();
        final SimDisk found = disk.afterKill();
        try (SegmentedLog log = open(found, CorruptionPolicy.REFUSE_START))
        {
            history.checkEqual(log);
            assertEquals(0, log.recovery().doubtfulTo());
            counts[log.recovery().tornBytes() > 0 ? 2 : 1]++;
            return null;
        }
        catch (final CorruptionException ex)
        {
            counts[0]++;
            assertEquals(0, found.operations(), () -> "nothing is changed for bit " + bit);
            assertEquals(operations, disk.operations());
            return ex;
        }
    }

    private void checkStart(
        final String name, final int bit, final CorruptionPolicy policy, final CorruptionException refused)
    {
        final SimDisk found = disk.afterKill();
        try (SegmentedLog log = open(found, policy))
        {
            final RecoveryReport report = log.recovery();
            if (null == refused)
            {
                assertNull(report.fault());
                assertEquals(0, report.doubtfulTo());
                history.checkEqual(log);
                return;
            }
            assertNotNull(report.fault());
            assertEquals(refused.fault(), report.fault());
            final long last = history.checkPrefix(log);
            // In place, a header is put together again, and an unused end costs nothing.
            final boolean isWhole = CorruptionPolicy.ALERT_AND_CONTINUE == policy && history.lastIndex() == last;
            assertTrue(isWhole || report.fault().index() == last + 1,
                () -> "truncated at the damage: bit " + bit + " of " + name);
            assertTrue(report.doubtfulTo() >= history.lastIndex(), () -> "bit " + bit + " of " + name +
                ": in doubt to " + report.doubtfulTo() + " of " + history.lastIndex());
            assertEquals(TERM, report.doubtTerm());
        }
    }

    @Tag("slow")
    @Test
    void shouldKeepTermAndVoteWhateverBitIsWrong()
    {
        final byte[] good = disk.contents(HardStateFile.FILE_NAME);
        for (int bit = 0; bit < good.length * 8; bit++)
        {
            disk.flipBit(HardStateFile.FILE_NAME, bit / 8, bit % 8);
            assertTrue(!WalReader.inspect(disk).isValid());
            final SimDisk found = disk.afterKill();
            try (HardStateFile file = HardStateFile.open(found))
            {
                assertEquals(TERM, file.term());
                assertEquals(2, file.votedFor());
            }
            disk.flipBit(HardStateFile.FILE_NAME, bit / 8, bit % 8);
        }
    }

    @Tag("slow")
    @Test
    void shouldHoldTheIdentityWhateverBitIsWrong()
    {
        final long logId = IdentityFile.claim(disk.afterKill(), 4, 5, 6, 99);
        for (int bit = 0; bit < disk.contents(IdentityFile.FILE_NAME).length * 8; bit++)
        {
            disk.flipBit(IdentityFile.FILE_NAME, bit / 8, bit % 8);
            assertTrue(!WalReader.inspect(disk).isValid());
            assertEquals(logId, IdentityFile.claim(disk.afterKill(), 4, 5, 6, 99));
            disk.flipBit(IdentityFile.FILE_NAME, bit / 8, bit % 8);
        }
    }
}
