package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimDiskFaults.Fate;
import io.ukehi.sim.SimDiskFaults.Operation;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Segments that are made out of those that were given up, and what a crash finds of either. */
@BothWriteModes
@Tag("compute")
class SpareSegmentsTest
{
    private static final int SEGMENT_LENGTH = 8 * 1024;
    private static final int SUBSETS = 6;

    /** As {@link #fill} makes them. */
    private static final int ENTRIES_PER_SEGMENT = 11;

    @Parameter
    private boolean isMapped;
    private final SimDisk disk = new SimDisk();
    private int created;

    private LogHarness open(final Durability durability)
    {
        disk.faults((operation, name, number) ->
        {
            created += Operation.CREATE == operation ? 1 : 0;
            return Fate.DONE;
        });
        final LogHarness harness = new LogHarness(disk, durability).mapped(isMapped);
        harness.segmentLength = SEGMENT_LENGTH;
        return harness.open();
    }

    /** Fills segments, and has all but the newest sealed. */
    private static void fill(final LogHarness harness, final int entries)
    {
        for (int i = 0; i < entries; i++)
        {
            harness.appendOne(300 + i % 7);
        }
        settle(harness);
    }

    /** Makes the newest segment one that was given up. */
    private static void recycle(final LogHarness harness)
    {
        fill(harness, 100);
        purge(harness, 2);
        fill(harness, 30);
    }

    private static void settle(final LogHarness harness)
    {
        harness.sync();
        while (harness.log.flush() > 0)
        {
            harness.pump();
        }
    }

    private static void purge(final LogHarness harness, final int segments)
    {
        final long first = harness.log.purgeTo(firstOf(harness, segments));
        harness.history.purgeTo(first);
        harness.pump();
    }

    private static long firstOf(final LogHarness harness, final int segments)
    {
        final LogCursor cursor = new LogCursor();
        long index = harness.log.firstIndex();
        for (int i = 0; i < segments; i++)
        {
            harness.log.read(index, Long.MAX_VALUE, Integer.MAX_VALUE, cursor);
            index += cursor.count();
        }
        return index;
    }

    private static long spares(final SimDisk disk)
    {
        return Arrays.stream(disk.list()).filter(name -> name.startsWith("spare-")).count();
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldCreateNoFileWhenAsManySegmentsAreGivenUpAsAreFilled(final Durability durability)
    {
        final LogHarness harness = open(durability);
        fill(harness, 100);
        purge(harness, 2);
        final int before = created;
        final long allocated = disk.allocated();
        for (int i = 0; i < 20; i++)
        {
            fill(harness, ENTRIES_PER_SEGMENT);
            purge(harness, 1);
            harness.check();
        }
        assertEquals(before, created);
        assertTrue(disk.allocated() <= allocated + SEGMENT_LENGTH, "bytes: " + disk.allocated());
        harness.close();
        harness.open();
        harness.check();
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldHaveNoHeaderOfItsEarlierUseWhenASegmentIsReady(final Durability durability)
    {
        final LogHarness harness = open(durability);
        fill(harness, 100);
        purge(harness, 2);
        fill(harness, 40);
        assertEquals(0, spares(disk));
        final String newest = Arrays.stream(disk.list()).filter(name -> name.startsWith("wal-")).toList().getLast();
        final int cleared = Durability.ASYNC == durability ? SEGMENT_LENGTH : SegmentHeader.LENGTH;
        assertArrayEquals(new byte[cleared], Arrays.copyOf(disk.contents(newest), cleared));
        assertArrayEquals(new byte[SegmentHeader.LENGTH], Arrays.copyOf(disk.platter(newest), SegmentHeader.LENGTH));
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldEndInZerosWhenItIsClosedInOrderAndNotWhenItIsKilled(final Durability durability)
    {
        final LogHarness harness = open(durability);
        recycle(harness);
        // Without a close.
        harness.open();
        assertEquals(Durability.ASYNC != durability, harness.log.recovery().tornBytes() > 0);
        recycle(harness);
        harness.close();
        harness.open();
        assertEquals(0, harness.log.recovery().tornBytes());
        harness.check();
    }

    @Test
    void shouldKeepSomeSparesAndDeleteTheRest()
    {
        final LogHarness harness = open(Durability.BATCH);
        fill(harness, 400);
        final int files = disk.list().length;
        purge(harness, SpareSegments.MAX_COUNT + 3);
        assertEquals(SpareSegments.MAX_COUNT, spares(disk));
        assertEquals(files - 3, disk.list().length);
    }

    @Test
    void shouldKeepNoSpareOfAnotherLength()
    {
        final LogHarness harness = open(Durability.BATCH);
        fill(harness, 100);
        harness.close();
        harness.segmentLength = 2 * SEGMENT_LENGTH;
        harness.open();
        fill(harness, 100);
        purge(harness, 2);
        assertEquals(0, spares(disk));
        fill(harness, 100);
        harness.check();
    }

    @Test
    void shouldRemoveSparesWhenTheLogIsOpened()
    {
        final LogHarness harness = open(Durability.BATCH);
        fill(harness, 100);
        purge(harness, 2);
        harness.close();
        assertEquals(2, spares(disk));
        harness.open();
        assertEquals(0, spares(disk));
        harness.check();
    }

    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldGoOnInAFullDiskAsLongAsThereAreSpares(final Durability durability)
    {
        final LogHarness harness = open(durability);
        fill(harness, 100);
        purge(harness, 2);
        disk.capacity(disk.allocated());
        fill(harness, 3 * ENTRIES_PER_SEGMENT);
        harness.check();
        assertEquals(0, spares(disk));
    }

    @Test
    void shouldDeleteASegmentWhenTheDirectoryHasNoRoomForALongerName()
    {
        final LogHarness harness = open(Durability.BATCH);
        fill(harness, 100);
        disk.faults((operation, name, number) -> Operation.RENAME == operation ? Fate.FULL : Fate.DONE);
        final int files = disk.list().length;
        purge(harness, 2);
        assertEquals(files - 2, disk.list().length);
        fill(harness, 100);
        harness.check();
    }

    @Test
    void shouldDeleteASpareWhenItCannotBeOverwrittenForWantOfRoom()
    {
        final LogHarness harness = open(Durability.BATCH);
        fill(harness, 100);
        purge(harness, 2);
        disk.faults((operation, name, number) ->
            Operation.WRITE == operation && name.startsWith("spare-") ? Fate.FULL : Fate.DONE);
        fill(harness, 100);
        harness.check();
        assertEquals(0, spares(disk));
    }

    /** Power may fail at any operation, and old content of the reused files may return. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldHoldWhatItHeldWhenPowerGoesWhileSegmentsAreRecycled(final Durability durability)
    {
        boolean isCut = true;
        int operations = 0;
        while (isCut)
        {
            final CrashableLog log = new CrashableLog(new SimDisk(), durability).mapped(isMapped);
            openAsNodesDo(log);
            for (int i = 0; i < 100; i++)
            {
                log.appendSurely(300);
            }
            settle(log.harness);
            log.durable = 100;
            log.cutPowerAfter(operations);
            isCut = recycle(log);
            for (int subset = 0; subset < SUBSETS; subset++)
            {
                final SplittableRandom random = new SplittableRandom(operations * SUBSETS + subset);
                final boolean isKilled = 0 == subset;
                LogCrashTest.explain("power cut at operation " + operations + ", subset " + subset,
                    () -> goOn(isKilled ? log.afterKill() : log.afterPowerCut(random), isKilled, random));
            }
            operations++;
        }
        assertTrue(operations > 20, "operations: " + operations);
    }

    /** With a term before the first entry: where no mark is left, that tells of what is lost. */
    private static void openAsNodesDo(final CrashableLog log)
    {
        try (HardStateFile hardState = HardStateFile.open(log.disk))
        {
            log.open();
            hardState.store(1, 0);
        }
    }

    /** Whether power went. */
    private static boolean recycle(final CrashableLog log)
    {
        try
        {
            for (int i = 0; i < 3; i++)
            {
                final long first = log.harness.log.purgeTo(firstOf(log.harness, 1));
                log.most = log.most.copy();
                log.most.purgeTo(first);
                log.harness.history = log.most;
                while (log.flusherStep())
                {
                    log.harness.nowNs++;
                }
                for (int j = 0; j < 24; j++)
                {
                    log.appendSurely(310);
                }
                log.sync();
                log.harness.log.flush();
            }
            return false;
        }
        catch (final SimDisk.PowerCut | StorageException ex)
        {
            assertTrue(log.disk.isOff(), () -> "failed while power was there: " + ex);
            return true;
        }
    }

    private static void goOn(final CrashableLog found, final boolean isKilled, final SplittableRandom random)
    {
        final boolean isUnsynced = Durability.ASYNC == found.harness.durability && !isKilled;
        if (isUnsynced)
        {
            // Anything may be gone, but nothing is to be there that was not, and nothing to be called damaged.
            found.harness.bootId++;
            found.durable = 0;
        }
        found.open();
        assertEquals(isUnsynced, found.harness.log.recovery().doubtfulTo() > 0);
        for (int i = 0; i < 60; i++)
        {
            found.appendSurely(random.nextInt(400));
        }
        found.sync();
        found.harness.check();
        found.afterKill().open();
    }

    @Test
    void shouldNotTakeASegmentForDamagedThatIsOverwrittenWhileItIsScrubbed()
    {
        final LogHarness harness = new LogHarness(disk, Durability.BATCH).mapped(isMapped);
        harness.segmentLength = 256 * 1024;
        harness.open();
        while (LogHarness.segmentsIn(disk) < 3)
        {
            harness.appendOne(1_900);
            harness.log.flush();
            harness.pump();
        }
        settle(harness);
        // One slice, of several, of the first segment.
        harness.nowNs += 1_000_000_000L;
        harness.log.flusher().doWork();
        assertTrue(harness.log.scrubbedBytes() > 0);
        purge(harness, 1);
        // As much as fills a segment and a half: the one after it is made out of the first, and whole.
        for (int i = 0; i < 200; i++)
        {
            harness.appendOne(1_900);
            harness.log.flush();
            harness.pump();
        }
        assertEquals(0, spares(disk));
        harness.nowNs += 1_000_000_000L;
        harness.pump();
        assertEquals(0, harness.log.damagedIndex());
    }

    @Test
    void shouldSayThatASegmentWasGivenUpWhenAToolReadsItMeanwhile()
    {
        final LogHarness harness = open(Durability.BATCH);
        fill(harness, 100);
        try (WalReader reader = WalReader.open(disk))
        {
            assertTrue(reader.next());
            purge(harness, 2);
            fill(harness, 60);
            final StorageException ex = assertThrows(StorageException.class, reader::report);
            assertTrue(ex.getMessage().contains("try again"), ex.getMessage());
        }
    }
}
