package io.ukehi.internal.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimDiskFaults;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.Parameter;

/** No release takes the log of a later one for damage. Each test begins with three segments as 0.7.0 has left them. */
@BothWriteModes
class LogVersionTest
{
    private static final int DOUBTFUL_TO = 999;

    @Parameter
    private boolean isMapped;

    private final LogHarness old = new LogHarness(new SimDisk(), Durability.BATCH);
    private SimDisk disk;

    @BeforeEach
    void fill()
    {
        old.fillThreeSegments();
        old.open().close();
        disk = (SimDisk)old.storage;
        for (int sequence = 0; sequence < 3; sequence++)
        {
            setVersion(sequence, SegmentHeader.VERSION_WITHOUT_BLOCKS);
        }
        setDoubt(DOUBTFUL_TO, 2);
    }

    private void setVersion(final int sequence, final int version)
    {
        final String name = SegmentFiles.fileName(sequence);
        final UnsafeBuffer head = new UnsafeBuffer(Arrays.copyOf(disk.contents(name), StorageFile.SECTOR_LENGTH));
        head.putInt(4, version, LITTLE_ENDIAN);
        head.putInt(12, new Crc32c().reset().update(head, 0, 12).update(head, 16, 496).value(), LITTLE_ENDIAN);
        disk.overwrite(name, 0, head.byteArray());
    }

    /** Writes the two fields that 0.7.0 reads. */
    private void setDoubt(final long doubtfulTo, final int reason)
    {
        TwoCopyFile.create(disk, DoubtFile.FILE_NAME, 0x54444B55, record ->
        {
            record.putLong(16, doubtfulTo, LITTLE_ENDIAN);
            record.putInt(32, reason, LITTLE_ENDIAN);
        });
    }

    /** Release 0.7.0 refuses a doubt whose reason is above 4. */
    private static boolean isRefusedByOlderRelease(final SimDisk found)
    {
        try (TwoCopyFile file = TwoCopyFile.openToRead(found, DoubtFile.FILE_NAME, 0x54444B55))
        {
            return file.read() > 0 && 0 != file.record.getLong(16, LITTLE_ENDIAN) &&
                file.record.getInt(32, LITTLE_ENDIAN) > 4;
        }
    }

    private LogHarness on(final SimDisk found, final CorruptionPolicy policy)
    {
        final LogHarness harness = new LogHarness(found, Durability.BATCH).mapped(isMapped);
        harness.segmentLength = old.segmentLength;
        harness.history = old.history.copy();
        harness.policy = policy;
        return harness;
    }

    private static List<String> formatsIn(final SimDisk found)
    {
        return WalReader.inspect(found).segments().stream().filter(segment -> WalFormat.UNUSED != segment.format())
            .map(segment -> segment.format().toString()).toList();
    }

    @Test
    void shouldKeepOlderReleasesOutFromTheFirstStartOnAndKeepTheDoubt()
    {
        assertEquals(List.of("v2", "v2", "v2"), formatsIn(disk));

        final LogHarness member = on(disk, CorruptionPolicy.REFUSE_START).open();

        member.check();
        assertEquals(List.of("v2", "v2", "v3"), formatsIn(disk));
        assertTrue(isRefusedByOlderRelease(disk));
        assertEquals(new DoubtFile.Doubt(DOUBTFUL_TO, 0, DoubtFile.Reason.UNFORCED_TAIL),
            DoubtFile.inspect(disk, new ArrayList<>()));
        try (DoubtFile doubt = DoubtFile.open(disk))
        {
            doubt.clear();
            assertEquals(0, doubt.doubtfulTo());
        }
        assertTrue(isRefusedByOlderRelease(disk));
    }

    @Test
    void shouldPutNoBlockIntoAnOlderSegmentWhenThePowerGoesAtAnyStep()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int step = 0, cutCount = 0; step == cutCount; step++)
        {
            final SimDisk found = disk.afterKill();
            found.faults(SimDiskFaults.powerCutAt(found.operations() + step));
            final LogHarness member = on(found, CorruptionPolicy.REFUSE_START);
            try
            {
                member.open().log.truncateFrom(5);
                assertEquals(List.of("v3"), formatsIn(found));
            }
            catch (final SimDisk.PowerCut | StorageException ex)
            {
                assertTrue(found.isOff(), ex::toString);
                cutCount++;
            }

            final SimDisk after = found.afterPowerCut(random);
            assertTrue(isRefusedByOlderRelease(after) || !formatsIn(after).contains("v3"), "step " + step);
            assertTrue(old.history.checkPrefix(on(after, CorruptionPolicy.REFUSE_START).open().log) >= 4);
            assertEquals("v3", formatsIn(after).getLast());
        }
    }

    @Test
    void shouldUpgradeTheSegmentThatEndsTheLogWhenAGapCloses()
    {
        final LogHarness good = on(disk.afterKill(), CorruptionPolicy.REFUSE_START).open();
        disk.flipBit(SegmentFiles.fileName(0), SegmentHeader.LENGTH + 9, 0);
        final LogHarness member = on(disk, CorruptionPolicy.ALERT_AND_CONTINUE).open();
        final LogCursor sent = new LogCursor();
        final LogCursor received = new LogCursor();
        good.log.read(1, 1, 1, sent);
        assertTrue(member.log.verify(received, sent.buffer(), sent.offset(), sent.length()) && received.next());

        member.log.appendFrames(received);

        member.check();
        assertEquals(List.of("v3", "v2", "v3"), formatsIn(disk));
    }

    @Test
    void shouldRefuseALaterSegmentByItsVersionUnderEveryPolicy()
    {
        setVersion(2, SegmentHeader.VERSION + 1);

        assertRefused("wal-00000002.seg has version 4");
    }

    @Test
    void shouldRefuseALaterDirectoryByItsVersionUnderEveryPolicy()
    {
        setDoubt(Long.MAX_VALUE, 900);

        assertRefused("the data directory has version 900");
    }

    private void assertRefused(final String text)
    {
        for (final CorruptionPolicy policy : CorruptionPolicy.values())
        {
            final SimDisk found = disk.afterKill();
            for (final Executable reader : List.<Executable>of(on(found, policy)::open, () -> WalReader.inspect(found)))
            {
                final StorageException refusal = assertThrows(StorageException.class, reader);
                assertFalse(refusal instanceof CorruptionException);
                assertTrue(refusal.getMessage().startsWith(text), refusal::toString);
            }
            assertEquals(0, found.operations());
        }
    }
}
