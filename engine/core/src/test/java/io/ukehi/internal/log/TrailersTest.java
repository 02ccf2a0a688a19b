package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.StorageException;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimDiskFaults;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mark after its batch saves a write, and tells a start as much as a mark in the header. */
@Tag("compute")
class TrailersTest
{
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int PAGE = StorageFile.PAGE_LENGTH;
    private static final int SECTOR = StorageFile.SECTOR_LENGTH;
    private static final String FIRST = SegmentFiles.fileName(0);

    private final SimDisk disk = new SimDisk();
    /** Where each durable batch ends. */
    private final List<Integer> ends = new ArrayList<>(List.of(SegmentHeader.LENGTH));

    private static LogHarness harness(final SimDisk anyDisk)
    {
        final LogHarness harness = new LogHarness(anyDisk, Durability.EVERY);
        harness.segmentLength = SEGMENT_LENGTH;
        return harness;
    }

    private void batch(final LogHarness harness, final int entries, final int payloadLength)
    {
        for (int i = 0; i < entries; i++)
        {
            harness.appendOne(payloadLength);
        }
        harness.log.flush();
        ends.add(ends.getLast() + entries * EntryFrame.alignedLength(payloadLength));
    }

    /** A log whose process died after so many batches of one entry. */
    private LogHarness killedAfter(final int batches)
    {
        final LogHarness harness = harness(disk).open();
        for (int i = 0; i < batches; i++)
        {
            batch(harness, 1, 200);
            harness.log.onCommit(i + 1);
        }
        harness.log.abandon();
        return harness;
    }

    private int trailerPosition()
    {
        final byte[] bytes = disk.contents(FIRST);
        int end = bytes.length;
        while (0 == bytes[end - 1])
        {
            end--;
        }
        assertTrue(end > ends.getLast(), "a trailer follows the frames");
        return end / SECTOR * SECTOR - SECTOR;
    }

    /** Share of batches that leave the header alone, and so are one write. */
    private double shareOfSingleWrites(final IntUnaryOperator entriesOfBatch)
    {
        final LogHarness harness = harness(disk);
        harness.segmentLength = 2 * 1024 * 1024;
        harness.open();
        int count = 0;
        int single = 0;
        while (ends.getLast() < 1024 * 1024)
        {
            final byte[] before = Arrays.copyOf(disk.contents(FIRST), PAGE);
            batch(harness, entriesOfBatch.applyAsInt(count++), 960);
            single += Arrays.equals(before, Arrays.copyOf(disk.contents(FIRST), PAGE)) ? 1 : 0;
        }
        return (double)single / count;
    }

    @Test
    @Tag("long")
    void shouldLeaveTheHeaderAloneWhileBatchesVary()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final double share = shareOfSingleWrites(i -> 1 + (int)(3 * random.nextExponential()));
        assertTrue(share > 0.9, () -> "single writes: " + share);
    }

    @Test
    void shouldWriteNoLongRunsOfZerosAfterLongBatches()
    {
        assertEquals(0, shareOfSingleWrites(i -> 40));
        assertTrue(EntryFrame.isZero(new UnsafeBuffer(disk.contents(FIRST)), ends.getLast(), 128 * 1024));
    }

    @Test
    void shouldFindACleanEndAndTheCommitIndexAfterAKill()
    {
        killedAfter(40);
        final WalReport report = WalReader.inspect(disk);
        assertEquals(List.of(), report.faults());
        assertEquals(RecoveryCase.CLEAN_END, report.segments().getFirst().ending());
        assertEquals(39, report.mark().durableIndex());

        final RecoveryReport recovery = harness(disk).open().log.recovery();
        assertEquals(40, recovery.lastIndex());
        assertEquals(39, recovery.commitIndex());
        assertEquals(0, recovery.tornBytes());
        assertEmptyAfterFrames();
    }

    @Test
    void shouldLeaveNoTrailerWhenItIsClosed()
    {
        final LogHarness harness = harness(disk).open();
        for (int i = 0; i < 5; i++)
        {
            batch(harness, 1, 200);
        }
        trailerPosition();
        harness.close();
        assertEmptyAfterFrames();
    }

    private void assertEmptyAfterFrames()
    {
        final int end = ends.getLast();
        assertTrue(EntryFrame.isZero(new UnsafeBuffer(disk.contents(FIRST)), end, SEGMENT_LENGTH - end));
    }

    /** The manual exempts only the last batch. That must hold although the power goes during the next one. */
    @Test
    @Tag("long")
    void shouldReportDamageBeforeTheLastBatchWhereverThePowerGoes()
    {
        boolean isCut = true;
        for (int operations = 0; isCut; operations++)
        {
            final SimDisk failing = new SimDisk();
            isCut = writeUntilPowerGoes(failing, operations);
            for (int subset = 0; subset < 8 && ends.size() > 2; subset++)
            {
                final SimDisk found = failing.afterPowerCut(new SplittableRandom(8L * operations + subset));
                final String when = "power cut at operation " + operations + ", subset " + subset;
                LogCrashTest.explain(when, () -> harness(found.afterKill()).open());
                found.flipBit(FIRST, ends.get(ends.size() - 2) - 9, 0);
                assertThrows(CorruptionException.class, () -> harness(found).open(), when);
            }
        }
    }

    private boolean writeUntilPowerGoes(final SimDisk failing, final int operations)
    {
        final LogHarness harness = harness(failing).open();
        ends.subList(1, ends.size()).clear();
        failing.faults(SimDiskFaults.powerCutAt(failing.operations() + operations));
        try
        {
            for (int i = 0; i < 24; i++)
            {
                batch(harness, 7 == i % 8 || 17 == i ? 8 : 1, 960);
            }
            return false;
        }
        catch (final SimDisk.PowerCut | StorageException ex)
        {
            assertTrue(failing.isOff());
            return true;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 0xFF})
    void shouldReportDamageThatTakesFramesTogetherWithTheTrailer(final int value)
    {
        killedAfter(40);
        final byte[] wiped = new byte[SEGMENT_LENGTH - ends.get(30)];
        Arrays.fill(wiped, (byte)value);
        disk.overwrite(FIRST, ends.get(30), wiped);

        RecoveryTest.assertDamaged(disk, "(entry 31)", "the durable mark after the last frame is destroyed");
        final LogHarness next = harness(disk);
        next.policy = CorruptionPolicy.TRUNCATE_TO_LAST_GOOD;
        assertEquals(DoubtFile.UNBOUNDED, next.open().log.recovery().doubtfulTo());
        next.log.abandon();
        assertEquals(30, harness(disk).open().log.lastIndex());
    }

    @Test
    void shouldNoticeALostTrailerAlthoughTheHeaderOfThePreparedSegmentIsDamagedToo()
    {
        killedAfter(40);
        disk.overwrite(FIRST, ends.get(30), new byte[SEGMENT_LENGTH - ends.get(30)]);
        final byte[] prepared = new byte[SEGMENT_LENGTH];
        Arrays.fill(prepared, 0, PAGE, StorageFile.UNREADABLE);
        disk.put(SegmentFiles.fileName(1), prepared);
        final LogHarness next = harness(disk);
        next.policy = CorruptionPolicy.TRUNCATE_TO_LAST_GOOD;
        assertEquals(DoubtFile.UNBOUNDED, next.open().log.recovery().doubtfulTo());
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "3, 2", "4, 1", "4, 2"})
    void shouldNeedNoTrailerInAFullSegmentThatHasLostOneMark(final int batches, final int sector)
    {
        final LogHarness harness = harness(disk);
        harness.maxPayloadLength = 61_000;
        harness.open();
        for (int i = 0; i < batches; i++)
        {
            batch(harness, 1, 200);
        }
        batch(harness, 1, 61_000);
        harness.log.abandon();
        disk.overwrite(FIRST, sector * SECTOR, new byte[SECTOR]);
        assertEquals(batches + 1, harness(disk).open().log.lastIndex());
    }

    @Test
    void shouldNotCountTrailersAsLostEntries()
    {
        killedAfter(40);
        disk.flipBit(FIRST, ends.get(30) + 60, 1);
        final LogHarness next = harness(disk);
        next.policy = CorruptionPolicy.TRUNCATE_TO_LAST_GOOD;
        assertEquals(40, next.open().log.recovery().doubtfulTo());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldGoByTheOtherCopyWhenOneSectorOfAMarkIsDamaged(final int copy)
    {
        killedAfter(40);
        disk.flipBit(FIRST, copy < 2 ? SECTOR + copy * SECTOR : trailerPosition() + (copy - 2) * SECTOR, 3);
        final RecoveryReport recovery = harness(disk.afterKill()).open().log.recovery();
        assertEquals(40, recovery.lastIndex());
        assertEquals(39, recovery.commitIndex());

        disk.overwrite(FIRST, ends.get(38), new byte[ends.get(40) - ends.get(38)]);
        RecoveryTest.assertDamaged(disk, "(entry 39)");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldSurviveADamagedMarkAndAPowerCutDuringRecovery(final int sector)
    {
        killedAfter(40);
        disk.flipBit(FIRST, sector * SECTOR, 3);
        boolean isCut = true;
        for (int operations = 0; isCut; operations++)
        {
            final SimDisk failing = disk.afterKill();
            failing.faults(SimDiskFaults.powerCutAt(failing.operations() + operations));
            try
            {
                harness(failing).open();
                isCut = false;
            }
            catch (final SimDisk.PowerCut ex)
            {
                assertEquals(40, harness(failing.afterPowerCut(new SplittableRandom(1))).open().log.lastIndex());
            }
        }
    }

    /** The numbers of marks decide which of the two in the header remains. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldNotTakeASegmentForUnusedThatHasLostItsHeaderAndOneMark(final int batchesBefore)
    {
        final LogHarness harness = rolledAfter(batchesBefore);
        for (int i = 0; i < 10; i++)
        {
            batch(harness, 1, 200);
        }
        harness.log.abandon();
        disk.overwrite(SegmentFiles.fileName(1), 0, new byte[2 * SECTOR]);
        RecoveryTest.assertDamaged(disk, SegmentFiles.fileName(1));
    }

    private LogHarness rolledAfter(final int batches)
    {
        final LogHarness harness = harness(disk).open();
        for (int i = 0; i < batches; i++)
        {
            batch(harness, 1, 200);
        }
        batch(harness, 31, 2_000);
        return harness;
    }

    @Test
    void shouldNotCountTrailersAsLostEntriesAtASecondStartDuringARepair()
    {
        killedAfter(40);
        disk.flipBit(FIRST, ends.get(30) + 60, 1);
        for (int start = 0; start < 3; start++)
        {
            final LogHarness next = harness(disk);
            next.policy = CorruptionPolicy.ALERT_AND_CONTINUE;
            assertEquals(40, next.open().log.recovery().doubtfulTo());
            next.log.abandon();
        }
    }

    @Test
    void shouldTakeNoCommandForATrailer()
    {
        killedAfter(40);
        final DurableMark forged = new DurableMark();
        for (int i = 0; i < 100; i++)
        {
            forged.next(0, 1_000, SEGMENT_LENGTH, 1_000, LogHarness.BOOT_ID).tag(LogHarness.LOG_ID - 1, true);
        }
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[DurableMark.TRAILER_LENGTH]);
        final int position = trailerPosition() + PAGE;
        forged.putAsTrailer(bytes, position);
        disk.overwrite(FIRST, position, bytes.byteArray());

        final RecoveryReport recovery = harness(disk).open().log.recovery();
        assertEquals(39, recovery.commitIndex());
        assertTrue(recovery.tornBytes() > 0);
    }

    @Test
    void shouldShowAReaderNoDamageWhileTheLogIsWritten(@TempDir final Path directory)
    {
        try (FileStorage storage = FileStorage.open(directory);
            LogHarness harness = new LogHarness(storage, Durability.EVERY))
        {
            harness.segmentLength = 4 * 1024 * 1024;
            harness.open();
            final CompletableFuture<Void> writing = CompletableFuture.runAsync(() ->
            {
                for (int i = 0; i < 1_000; i++)
                {
                    batch(harness, 0 == i % 20 ? 20 : 1, 1_500);
                }
            });
            try
            {
                do
                {
                    final WalReport report = WalReader.inspect(directory);
                    assertFalse(report.hasHole(), () -> report.faults().toString());
                }
                while (!writing.isDone());
            }
            finally
            {
                writing.join();
            }
        }
    }
}
