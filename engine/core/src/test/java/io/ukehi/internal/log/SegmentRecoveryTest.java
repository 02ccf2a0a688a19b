package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start makes of segments that are prepared, empty, missing, swapped, or of another length. */
class SegmentRecoveryTest extends RecoveryTest
{
    private static final String FIRST = SegmentFiles.fileName(0);

    private long entriesOfThird()
    {
        return harness.history.lastIndex() + 1 - LogHarness.firstOfSegmentOn(open(disk.afterKill()).log, 2);
    }

    @Test
    void shouldRefuseWhenASegmentIsMissing()
    {
        assertDamaged(damaged(copy -> copy.lose(SECOND)), THIRD, "follows entry", FIRST);
    }

    @Test
    void shouldRefuseWhenSegmentsAreSwapped()
    {
        assertDamaged(damaged(copy ->
        {
            final byte[] first = copy.contents(FIRST);
            copy.put(FIRST, copy.contents(SECOND));
            copy.put(SECOND, first);
        }), FIRST, "its header says that it is segment 1");
    }

    @Test
    void shouldRefuseWhenASegmentIsCutShortOrHasGrown()
    {
        for (final String name : new String[] {FIRST, SECOND, THIRD})
        {
            for (final int length : new int[] {4096, 7 * 1024, 9 * 1024})
            {
                assertDamaged(damaged(copy -> copy.put(name, Arrays.copyOf(copy.contents(name), length))),
                    name, "8192 bytes, but it has " + length);
            }
        }
        assertDamaged(damaged(copy -> copy.put(FIRST, new byte[100])), FIRST, "shorter than a header");
    }

    @Test
    void shouldRefuseTheSegmentsOfAnotherLog()
    {
        final SimDisk other = new SimDisk();
        final LogConfig config = LogHarness.config(Durability.BATCH).segmentLength(8 * 1024);
        SegmentedLog.open(other, config.logId(4711), () -> 0).close();
        assertDamaged(damaged(copy -> copy.put(FIRST, other.contents(FIRST))), FIRST, "another log");
        assertThrows(CorruptionException.class, () -> SegmentedLog.open(damaged(copy -> {}), config, () -> 0));
    }

    @Test
    void shouldRefuseAnotherVersionOfTheFormat()
    {
        for (final String name : new String[] {FIRST, SECOND, THIRD})
        {
            assertDamaged(damaged(copy -> copy.overwrite(name, 4, new byte[] {4, 0, 0, 0})),
                name, "format version is 4, this program reads up to 3");
        }
        // Even if it holds nothing that this program can see, it is not taken for an unused one.
        final byte[] empty = new byte[8 * 1024];
        final UnsafeBuffer bytes = new UnsafeBuffer(empty);
        bytes.putInt(0, SegmentHeader.MAGIC, ByteOrder.LITTLE_ENDIAN);
        bytes.putInt(4, 4, ByteOrder.LITTLE_ENDIAN);
        final String next = SegmentFiles.fileName(3);
        assertDamaged(damaged(copy -> copy.put(next, empty)), next, "version is 4");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 511, 512, 4095, 4096, 5000, 8192})
    void shouldRemoveASegmentThatWasPreparedAndNeverUsed(final int length)
    {
        final String next = SegmentFiles.fileName(3);
        final SimDisk found = damaged(copy -> putUnfinished(copy, next, length));
        final LogHarness opened = open(found);
        assertEquals(3, opened.log.recovery().segments());
        assertEquals(3, LogHarness.segmentsIn(found));
        assertLost(0, damaged(copy -> putUnfinished(copy, next, length)));
    }

    /** How far the log goes is noted once a segment is prepared: here that has not been said of this one. */
    private static void putUnfinished(final SimDisk copy, final String name, final int length)
    {
        copy.put(name, new byte[length]);
        copy.lose(SegmentsFile.FILE_NAME);
    }

    @Test
    void shouldRemoveASegmentWhoseHeaderNeverArrived()
    {
        // A first batch of which everything reached the disk but the sector with the identity.
        final byte[] torn = disk.contents(THIRD);
        Arrays.fill(torn, 0, SegmentHeader.LENGTH, (byte)0);
        final long entries = entriesOfThird();
        assertLost(entries, damaged(copy -> copy.put(THIRD, torn)));
    }

    @Test
    void shouldHoldAnEmptySegmentWhenOnlyItsHeaderArrived()
    {
        final byte[] torn = disk.contents(THIRD);
        Arrays.fill(torn, 512, torn.length, (byte)0);
        final long entries = entriesOfThird();
        assertEquals(3, open(damaged(copy -> copy.put(THIRD, torn))).log.recovery().segments());
        assertLost(entries, damaged(copy -> copy.put(THIRD, torn)));
    }

    /** Stores go straight into the file, and the process dies in the middle of a header. */
    @Test
    void shouldRemoveASegmentWhoseHeaderWasHalfStored()
    {
        final byte[] header = Arrays.copyOf(disk.contents(THIRD), 72);
        Arrays.fill(header, 12, 16, (byte)0);
        final String next = SegmentFiles.fileName(3);
        for (int stored = 0; stored <= 72; stored += 4)
        {
            final byte[] half = new byte[8 * 1024];
            System.arraycopy(header, 0, half, 0, stored);
            assertLost(0, damaged(copy -> copy.put(next, half)));
        }
        final byte[] frames = Arrays.copyOf(header, 8 * 1024);
        frames[SegmentHeader.LENGTH] = 1;
        assertDamaged(damaged(copy -> copy.put(next, frames)), next, "CRC32C of the segment's header");
    }

    @Test
    void shouldIgnoreFilesThatAreNoSegments()
    {
        assertLost(0, damaged(copy ->
        {
            for (final String name : new String[] {"lock", "wal-1.seg", "wal-00000009.segment", "wal-0000000x.seg"})
            {
                copy.put(name, new byte[] {1, 2, 3});
            }
        }));
    }
}
