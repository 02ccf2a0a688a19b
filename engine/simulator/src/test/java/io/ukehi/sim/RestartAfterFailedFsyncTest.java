package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An fsync fails and the node stops, as it must. The next process finds data in the page cache that never reached the
 * disk, in pages that the system believes to be clean. Another fsync would not write them. So the node has to write the
 * data again before it acknowledges any of it.
 */
@Tag("compute")
class RestartAfterFailedFsyncTest
{
    private static final LogConfig CONFIG = new LogConfig()
        .segmentLength(8192).maxPayloadLength(256).durability(Durability.EVERY).logId(1);

    private static SimDisk killAfterFailedFsync(final SimDisk disk)
    {
        return disk.afterKill().faults(SimDiskFaults.NONE);
    }

    @Test
    void shouldKeepTheVoteThatWasFoundWhenPowerIsLostLater()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            final SimDisk first = new SimDisk();
            final HardStateFile file = HardStateFile.open(first);
            file.store(1, 1);
            first.faults(SimDiskFaults.failing(SimDiskFaults.Operation.FSYNC, () -> true));
            assertThrows(StorageException.class, () -> file.store(2, 3));

            final SimDisk second = killAfterFailedFsync(first);
            final HardStateFile found = HardStateFile.open(second);
            final HardStateFile last = HardStateFile.open(second.afterPowerCut(new SimRandom(seed)));

            assertEquals(found.term(), last.term());
            assertEquals(found.votedFor(), last.votedFor());
        }
    }

    /** Seeds 700019735 and 700025120: the second copy was written again, the first one on the platter was old. */
    @Test
    void shouldKeepTheVoteThatWasFoundWhenPowerIsLostLaterAndEitherCopyIsDamaged()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            for (int failing = 0; failing < 2; failing++)
            {
                final SimDisk first = new SimDisk();
                final HardStateFile file = HardStateFile.open(first);
                file.store(1, 1);
                final int[] fsyncs = {failing};
                first.faults(SimDiskFaults.failing(SimDiskFaults.Operation.FSYNC, () -> 0 == fsyncs[0]--));
                assertThrows(StorageException.class, () -> file.store(2, 3));

                final SimDisk second = killAfterFailedFsync(first);
                final HardStateFile found = HardStateFile.open(second);
                final SimRandom chance = new SimRandom(seed);
                final SimDisk third = second.afterPowerCut(chance);
                third.randomizeSector(HardStateFile.FILE_NAME, seed & 1, chance);
                final HardStateFile last = HardStateFile.open(third);

                assertEquals(found.term(), last.term());
                assertEquals(found.votedFor(), last.votedFor());
            }
        }
    }

    @Test
    void shouldKeepTheEntriesThatWereFoundWhenPowerIsLostLater()
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[100]);
        for (int seed = 0; seed < 50; seed++)
        {
            final SimDisk first = new SimDisk();
            final SegmentedLog log = SegmentedLog.open(first, CONFIG, () -> 0);
            log.append(2, 1, 1L << 32 | 1, 1, payload, 0, 100);
            log.flush();
            log.append(2, 1, 1L << 32 | 2, 1, payload, 0, 100);
            first.faults(SimDiskFaults.failing(SimDiskFaults.Operation.FSYNC, () -> true));
            assertThrows(StorageException.class, log::flush);

            final SimDisk second = killAfterFailedFsync(first);
            final SegmentedLog found = SegmentedLog.open(second, CONFIG, () -> 0);
            final long durable = found.durableIndex();
            final SegmentedLog last = SegmentedLog.open(
                second.afterPowerCut(new SimRandom(seed)), CONFIG, () -> 0);

            assertEquals(durable, last.lastIndex());
        }
    }

    @Test
    void shouldStartAfterATruncationWhoseZerosNeverReachedTheDisk()
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[256]);
        for (int firstRemoved = 2; firstRemoved <= 26; firstRemoved++)
        {
            for (int length = 150; length <= 256; length += 8)
            {
                final SimDisk first = new SimDisk();
                final SegmentedLog log = SegmentedLog.open(first, CONFIG, () -> 0);
                append(log, payload, 1, 26, 100);
                // The mark is synced, the zeros are not.
                final int[] fsyncs = {0};
                first.faults(SimDiskFaults.failing(SimDiskFaults.Operation.FSYNC, () -> fsyncs[0]++ > 0));
                final long from = firstRemoved;
                assertThrows(StorageException.class, () -> log.truncateFrom(from));

                final SimDisk second = killAfterFailedFsync(first);
                final SegmentedLog found = SegmentedLog.open(second, CONFIG, () -> 0);
                assertEquals(firstRemoved - 1, found.lastIndex());
                while (found.flusher().doWork() > 0)
                {
                    // The next segment is being prepared.
                }
                append(found, payload, 2, 30, length);
                final long lastIndex = found.lastIndex();
                final SegmentedLog last = SegmentedLog.open(
                    second.afterPowerCut(new SimRandom(length)), CONFIG, () -> 0);

                assertEquals(lastIndex, last.lastIndex());
            }
        }
    }

    @Test
    @Tag("long")
    void shouldNotTakeForCommittedWhatCameBackAfterATruncation()
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[256]);
        int backCount = 0;
        for (int seed = 0; seed < 2000; seed++)
        {
            final SimRandom random = new SimRandom(seed);
            final int firstRemoved = random.between(2, 26);
            final SimDisk first = new SimDisk();
            final SegmentedLog log = SegmentedLog.open(first, CONFIG, () -> 0);
            append(log, payload, 1, 26, 100);
            final int[] fsyncs = {0};
            first.faults(SimDiskFaults.failing(SimDiskFaults.Operation.FSYNC, () -> fsyncs[0]++ > 0));
            assertThrows(StorageException.class, () -> log.truncateFrom(firstRemoved));

            final SimDisk second = killAfterFailedFsync(first);
            final SegmentedLog found = SegmentedLog.open(second, CONFIG, () -> 0);
            found.append(2, 2, 2L << 32 | 1, 1, payload, 0, 200);
            found.onCommit(firstRemoved);
            second.faults((operation, name, number) -> SimDiskFaults.Operation.FSYNC == operation ?
                SimDiskFaults.Fate.POWER_CUT : SimDiskFaults.Fate.DONE);
            assertThrows(SimDisk.PowerCut.class, found::flush);
            final SegmentedLog last = SegmentedLog.open(second.afterPowerCut(random), CONFIG, () -> 0);

            backCount += last.lastIndex() >= firstRemoved && 1 == last.termAt(firstRemoved) ? 1 : 0;
            assertEquals(
                true, last.recovery().commitIndex() < firstRemoved || 2 == last.termAt(firstRemoved), "seed " + seed);
        }
        assertEquals(true, backCount > 0, "nothing came back");
    }

    private static void append(
        final SegmentedLog log, final UnsafeBuffer payload, final long term, final int count, final int length)
    {
        for (int i = 1; i <= count; i++)
        {
            log.append(2, term, term << 32 | i, 1, payload, 0, length);
            log.flush();
        }
    }
}
