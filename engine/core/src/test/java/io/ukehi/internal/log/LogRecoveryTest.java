package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What is made of the bytes that are found: a clean end, a torn tail, or damage. Each test puts together a directory,
 * does something to it, and opens it.
 */
@Tag("compute")
class LogRecoveryTest extends RecoveryTest
{
    private int lastFrame()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(disk.contents(THIRD));
        int at = SegmentHeader.LENGTH;
        int last = at;
        while (at < end)
        {
            last = at;
            at += EntryFrame.alignedLength(EntryFrame.length(bytes, at) - EntryFrame.HEADER_LENGTH);
        }
        return last;
    }

    @Test
    void shouldHoldEverythingAtACleanEnd()
    {
        final LogHarness next = open(damaged(copy -> {}));
        final RecoveryReport report = next.log.recovery();
        assertEquals(3, report.segments());
        assertEquals(0, report.tornBytes());
        assertFalse(report.isClosedClean());
        assertTrue(report.isSameBoot());
        assertLost(0, damaged(copy -> {}));
    }

    @Test
    void shouldTellWhetherTheMachineHasStartedAnew()
    {
        final SimDisk found = damaged(copy -> {});
        final LogConfig config = LogHarness.config(Durability.BATCH).bootId(LogHarness.BOOT_ID + 1);
        assertFalse(SegmentedLog.open(found, config, () -> 0).recovery().isSameBoot());
        assertTrue(SegmentedLog.open(found, config, () -> 0).recovery().isSameBoot());
        assertFalse(SegmentedLog.open(found, config.bootId(0), () -> 0).recovery().isSameBoot());
        assertFalse(SegmentedLog.open(found, config, () -> 0).recovery().isSameBoot(), "unknown is not the same");
    }

    @Test
    void shouldTruncateTheTailWhenTheLastFrameEndsAtAnyByte()
    {
        final byte[] whole = disk.contents(THIRD);
        final int last = lastFrame();
        for (int at = last; at < end; at++)
        {
            final byte[] torn = whole.clone();
            Arrays.fill(torn, at, end, (byte)0);
            if (!Arrays.equals(torn, whole))
            {
                final int length = at;
                final SimDisk found = damaged(copy -> copy.put(THIRD, torn));
                final LogHarness next = open(found);
                assertEquals(harness.history.lastIndex() - 1, next.log.lastIndex(), () -> "truncated at " + length);
                assertTrue(next.log.recovery().tornBytes() <= length - last);
                next.log.abandon();
                assertArrayEquals(new byte[end - last], Arrays.copyOfRange(found.contents(THIRD), last, end));
            }
        }
        assertLost(1, damaged(copy -> copy.overwrite(THIRD, last + 20, new byte[end - last - 20])));
    }

    @Test
    void shouldTruncateTheTailWhenAnyByteOfTheLastBatchIsWrong()
    {
        final int last = lastFrame();
        for (int at = last; at < end; at++)
        {
            final int wrong = at;
            final LogHarness next = open(damaged(copy -> copy.flipBit(THIRD, wrong, wrong & 7)));
            assertEquals(harness.history.lastIndex() - 1, next.log.lastIndex());
            assertTrue(next.log.recovery().tornBytes() > 0);
        }
        assertLost(1, damaged(copy -> copy.flipBit(THIRD, last + 50, 3)));
    }

    @Test
    void shouldTruncateWhatLiesAfterTheEnd()
    {
        for (final int at : new int[] {end, end + 8, end + 700, 8 * 1024 - 1})
        {
            final SimDisk found = damaged(copy -> copy.flipBit(THIRD, at, 2));
            assertEquals(at - end + 1, open(found).log.recovery().tornBytes());
            assertLost(0, damaged(copy -> copy.flipBit(THIRD, at, 2)));
        }
    }

    @Test
    void shouldTruncateFramesAfterTheEndThatAreIntactButDoNotFollow()
    {
        // Left over from another history: everything fits but the chain.
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.alignedLength(40)]);
        final LogHarness next = open(damaged(copy -> {}));
        EntryFrame.putHeader(frame, 0, 40, next.log.lastTerm(), next.log.lastIndex() + 1, next.log.lastToken() + 1,
            next.log.lastClusterTimeNs() + 1, 1, 0x1234);
        EntryFrame.seal(new Crc32c(), frame, 0);
        next.log.abandon();
        final SimDisk found = damaged(copy -> copy.overwrite(THIRD, end, frame.byteArray()));
        assertTrue(open(found).log.recovery().tornBytes() > EntryFrame.HEADER_LENGTH - 8);
        assertLost(0, damaged(copy -> copy.overwrite(THIRD, end, frame.byteArray())));
        // Every frame of the log itself, put after its end.
        final byte[] whole = disk.contents(THIRD);
        final byte[] repeated = Arrays.copyOfRange(whole, SegmentHeader.LENGTH, lastFrame());
        final int room = Math.min(repeated.length, whole.length - end);
        assertLost(0, damaged(copy -> copy.overwrite(THIRD, end, Arrays.copyOf(repeated, room))));
    }

    @Test
    void shouldRefuseWhenAnyByteBeforeTheMarkIsWrong()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(disk.contents(THIRD));
        final DurableMark mark = new DurableMark();
        assertTrue(mark.read(bytes));
        assertTrue(mark.durablePosition() > SegmentHeader.LENGTH && mark.durablePosition() <= lastFrame());
        int at = SegmentHeader.LENGTH;
        long index = LogHarness.firstOfSegmentOn(open(damaged(copy -> {})).log, 2);
        while (at < mark.durablePosition())
        {
            final int frame = at;
            at += EntryFrame.alignedLength(EntryFrame.length(bytes, at) - EntryFrame.HEADER_LENGTH);
            for (int wrong = frame; wrong < at; wrong += 3)
            {
                final int position = wrong;
                assertDamaged(damaged(copy -> copy.flipBit(THIRD, position, position & 7)),
                    THIRD, "offset " + frame + " ", "(entry " + index + ")", "durable up to offset");
            }
            index++;
        }
    }

    @Test
    void shouldSayWhichChecksumWasFoundAndWhichExpected()
    {
        final int at = SegmentHeader.LENGTH;
        final UnsafeBuffer bytes = new UnsafeBuffer(disk.contents(THIRD));
        final int found = EntryFrame.crc(bytes, at);
        bytes.putByte(at + 30, (byte)(bytes.getByte(at + 30) ^ 1));
        final int expected = EntryFrame.computeCrc(new Crc32c(), bytes, at, EntryFrame.length(bytes, at));
        assertDamaged(damaged(copy -> copy.flipBit(THIRD, at + 30, 0)),
            String.format("checksum expected %08x, found %08x", expected, found));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wal-00000000.seg", "wal-00000001.seg"})
    @Tag("long")
    void shouldRefuseWhenAnyByteOfAnOlderSegmentIsWrong(final String name)
    {
        for (int at = SegmentHeader.LENGTH; at < 8 * 1024; at += 5)
        {
            final int position = at;
            assertDamaged(damaged(copy -> copy.flipBit(name, position, position & 7)), name);
        }
    }

    @Test
    void shouldRefuseWhenAnOlderSegmentEndsEarly()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(disk.contents(SECOND));
        final int length = EntryFrame.alignedLength(
            EntryFrame.length(bytes, SegmentHeader.LENGTH) - EntryFrame.HEADER_LENGTH);
        final int from = SegmentHeader.LENGTH + length;
        assertDamaged(damaged(copy -> copy.overwrite(SECOND, from, new byte[8 * 1024 - from])), THIRD, SECOND, "ends");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"wal-00000000.seg", "wal-00000001.seg", "wal-00000002.seg"})
    void shouldRefuseWhenAnyBitOfAHeadersIdentityIsWrong(final String name)
    {
        for (int bit = 0; bit < 512 * 8; bit++)
        {
            final int wrong = bit;
            assertDamaged(damaged(copy -> copy.flipBit(name, wrong / 8, wrong % 8)), name);
        }
    }

    @Test
    void shouldRefuseWhenTheHeaderOfASegmentInUseIsGone()
    {
        assertDamaged(damaged(copy -> copy.overwrite(THIRD, 0, new byte[512])), THIRD, "magic number is 0x0");
        assertDamaged(damaged(copy -> copy.overwrite(SECOND, 0, new byte[512])), SECOND, "magic number is 0x0");
    }

    @Test
    @Tag("long")
    void shouldGoByTheOtherMarkWhenOneIsWrong()
    {
        final DurableMark mark = new DurableMark();
        for (int sector = 1; sector <= 2; sector++)
        {
            for (int bit = 0; bit < 512 * 8; bit += 11)
            {
                final int at = sector * 512 + bit / 8;
                final int wrong = bit % 8;
                final SimDisk found = damaged(copy -> copy.flipBit(THIRD, at, wrong));
                assertTrue(mark.read(new UnsafeBuffer(found.contents(THIRD))));
                assertTrue(mark.durablePosition() > SegmentHeader.LENGTH);
                assertEquals(harness.history.lastIndex(), open(found).log.lastIndex());
            }
        }
    }

    @Test
    void shouldHoldEverythingWhenBothMarksAreGone()
    {
        assertLost(0, damaged(copy -> copy.overwrite(THIRD, 512, new byte[1024])));
    }

    @Test
    void shouldNotCallCommittedWhatItDoesNotHold()
    {
        final LogHarness next = open(damaged(copy -> {}));
        next.history = harness.history.copy();
        next.append(1);
        next.log.onCommit(next.log.lastIndex() + 5);
        next.log.flush();
        next.pump();
        next.log.abandon();
        final SimDisk found = ((SimDisk)next.storage).afterKill();
        found.flipBit(THIRD, end + 1, 1);
        final RecoveryReport report = open(found).log.recovery();
        assertEquals(harness.history.lastIndex(), report.lastIndex());
        assertEquals(harness.history.lastIndex(), report.commitIndex());
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldGoOnWithOtherSettings(final Durability durability)
    {
        final LogHarness next = new LogHarness(damaged(copy -> {}), durability);
        next.segmentLength = 32 * 1024;
        next.history = harness.history;
        next.open();
        next.check();
        next.append(200);
        next.sync();
        next.truncateFrom(10);
        next.append(50);
        next.sync();
        next.log.close();
        next.segmentLength = 8 * 1024;
        next.open();
        next.check();
        next.append(50);
        next.check();
    }

    @Test
    void shouldOpenAnyNoiseOrRefuseItButNeverFailOtherwise()
    {
        final SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 300; i++)
        {
            final SimDisk found = damaged(copy ->
            {
                for (int j = random.nextInt(4); j >= 0; j--)
                {
                    copy.randomizeSector(SegmentFiles.fileName(random.nextInt(3)), random.nextInt(16), random);
                }
            });
            try
            {
                final LogHarness next = open(found);
                assertTrue(harness.history.checkPrefix(next.log) >= harness.history.lastIndex() - 3);
            }
            catch (final CorruptionException ex)
            {
                assertTrue(ex.getMessage().contains("is damaged at offset"), ex.getMessage());
            }
        }
    }
}
