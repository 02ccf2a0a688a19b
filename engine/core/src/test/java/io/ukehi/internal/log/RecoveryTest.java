package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;

/** A log of three segments on a simulated disk, to be damaged and opened again. */
abstract class RecoveryTest
{
    static final String SECOND = SegmentFiles.fileName(1);
    static final String THIRD = SegmentFiles.fileName(2);
    final SimDisk disk = new SimDisk();
    final LogHarness harness = new LogHarness(disk, Durability.BATCH);
    /** Where the newest segment's frames end. */
    int end;

    /** Three segments, of which the last holds some entries in batches of three; not closed. */
    @BeforeEach
    void fill()
    {
        harness.fillThreeSegments();
        end = endOf(THIRD);
    }

    int endOf(final String name)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(disk.contents(name));
        int at = SegmentHeader.LENGTH;
        while (at < bytes.capacity() && EntryFrame.length(bytes, at) > 0)
        {
            at += EntryFrame.alignedLength(EntryFrame.length(bytes, at) - EntryFrame.HEADER_LENGTH);
        }
        return at;
    }

    static LogHarness open(final SimDisk found)
    {
        final LogHarness next = new LogHarness(found, Durability.BATCH);
        next.segmentLength = 8 * 1024;
        return next.open();
    }

    /** Opens a disk, and checks that this many of the last entries are missing, that it stays so, and that it lives. */
    void assertLost(final long count, final SimDisk found)
    {
        final LogHarness next = open(found);
        next.history = harness.history.copy();
        assertEquals(harness.history.lastIndex() - count, next.history.checkPrefix(next.log));
        final RecoveryReport report = next.log.recovery();
        assertEquals(next.log.lastIndex(), report.lastIndex());
        assertEquals(1, report.firstIndex());
        next.history.truncateTo(next.log);
        next.log.abandon();
        // What was truncated is gone from the file, or it would come back as a part of something else.
        final LogHarness again = open(found);
        assertEquals(0, again.log.recovery().tornBytes());
        next.history.checkEqual(again.log);
        again.history = next.history;
        again.append(60);
        again.sync();
        again.log.close();
        next.history.checkEqual(open(found).log);
    }

    static CorruptionException assertDamaged(final SimDisk found, final String... said)
    {
        final String[] names = found.list();
        final CorruptionException refused = assertThrows(CorruptionException.class, () -> open(found));
        for (final String part : said)
        {
            assertTrue(refused.getMessage().contains(part), () -> "\"" + part + "\" in: " + refused.getMessage());
        }
        assertArrayEquals(names, found.list(), "evidence is kept");
        return refused;
    }

    SimDisk damaged(final Consumer<SimDisk> damage)
    {
        final SimDisk copy = disk.afterKill();
        damage.accept(copy);
        return copy;
    }
}
