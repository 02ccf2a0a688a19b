package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulated disk keeps what it promises, and everything beyond is left to chance. */
class SimDiskTest
{
    private static final int LENGTH = 4096;

    private final SimDisk disk = new SimDisk();

    /** A file of zeros whose name is durable. */
    private StorageFile file(final Storage.Mapping mapping)
    {
        final StorageFile file = disk.create("a", LENGTH, mapping);
        file.allocate(LENGTH);
        disk.fsyncDirectory();
        return file;
    }

    private static long at(final SimDisk found, final int sector)
    {
        return found.contents("a")[sector * SimDisk.SECTOR_LENGTH];
    }

    @ParameterizedTest
    @EnumSource(value = Storage.Mapping.class, names = {"PRIVATE", "STAGED", "STAGED_UNSYNCED"})
    void shouldKeepWhatWasSynced(final Storage.Mapping mapping)
    {
        final StorageFile file = file(mapping);
        file.buffer().setMemory(0, LENGTH, (byte)7);
        file.write(0, LENGTH);
        file.fsync();
        for (int i = 0; i < 20; i++)
        {
            final SimDisk found = disk.afterPowerCut(new SplittableRandom(i));
            assertArrayEquals(disk.contents("a"), found.contents("a"));
            assertEquals(7, at(found, 3));
        }
    }

    @ParameterizedTest
    @EnumSource(value = Storage.Mapping.class, names = {"PRIVATE", "STAGED", "STAGED_UNSYNCED"})
    void shouldKeepAnySubsetOfTheSectorsThatWereNotSynced(final Storage.Mapping mapping)
    {
        final StorageFile file = file(mapping);
        file.buffer().setMemory(0, LENGTH, (byte)7);
        file.write(0, LENGTH);
        final Set<Long> seen = new HashSet<>();
        for (int i = 0; i < 400; i++)
        {
            final SimDisk found = disk.afterPowerCut(new SplittableRandom(i));
            long subset = 0;
            for (int sector = 0; sector < 8; sector++)
            {
                subset = subset << 1 | (7 == at(found, sector) ? 1 : 0);
            }
            seen.add(subset);
        }
        assertTrue(seen.size() > 100, "of 256 subsets seen: " + seen.size());
        assertTrue(seen.containsAll(List.of(0L, 255L)), "all and nothing among them");
        assertEquals(7, at(disk.afterKill(), 0), "a process that dies loses nothing that was written");
    }

    @Test
    void shouldKeepNothingOfAPrivateMappingThatWasNotWritten()
    {
        final StorageFile file = file(Storage.Mapping.PRIVATE);
        file.buffer().setMemory(0, LENGTH, (byte)7);
        file.fsync();
        assertEquals(0, at(disk.afterKill(), 0));
        assertEquals(0, at(disk.afterPowerCut(new SplittableRandom(0)), 0));
    }

    @Test
    void shouldKeepAnyStateOfASectorSinceTheLastFsync()
    {
        final StorageFile file = file(Storage.Mapping.PRIVATE);
        for (int value = 1; value <= 3; value++)
        {
            file.buffer().putByte(0, (byte)value);
            file.write(0, 1);
        }
        final Set<Long> seen = new HashSet<>();
        for (int i = 0; i < 100; i++)
        {
            seen.add(at(disk.afterPowerCut(new SplittableRandom(i)), 0));
        }
        assertEquals(Set.of(0L, 1L, 2L, 3L), seen);
    }

    @Test
    void shouldLeaveUnsyncedNamesToChance()
    {
        disk.create("old", LENGTH, Storage.Mapping.PRIVATE).allocate(LENGTH);
        disk.create("gone", LENGTH, Storage.Mapping.PRIVATE).allocate(LENGTH);
        disk.fsyncDirectory();
        disk.create("new", LENGTH, Storage.Mapping.PRIVATE).allocate(LENGTH);
        disk.rename("old", "renamed");
        disk.delete("gone");
        final Set<List<String>> seen = new HashSet<>();
        for (int i = 0; i < 100; i++)
        {
            final List<String> names = List.of(disk.afterPowerCut(new SplittableRandom(i)).list());
            assertTrue(names.contains("old") != names.contains("renamed"), "a rename is atomic: " + names);
            seen.add(names);
        }
        assertEquals(8, seen.size());
        assertEquals(List.of("new", "renamed"), List.of(disk.afterKill().list()));
        disk.fsyncDirectory();
        assertEquals(List.of("new", "renamed"), List.of(disk.afterPowerCut(new SplittableRandom(1)).list()));
    }

    @Test
    void shouldLeaveTheLengthToChanceWhenAFileWasNeverSynced()
    {
        disk.create("a", LENGTH, Storage.Mapping.PRIVATE);
        disk.fsyncDirectory();
        final Set<Integer> seen = new HashSet<>();
        for (int i = 0; i < 100; i++)
        {
            seen.add(disk.afterPowerCut(new SplittableRandom(i)).contents("a").length);
        }
        assertTrue(seen.containsAll(Set.of(0, LENGTH)) && seen.size() > 4, "lengths " + seen);
    }

    @Test
    void shouldForgetWhatAFailedFsyncWasToKeepAndSucceedWithoutItLater()
    {
        final StorageFile file = file(Storage.Mapping.PRIVATE);
        file.buffer().setMemory(0, LENGTH, (byte)7);
        file.write(0, LENGTH);
        disk.faults(SimDiskFaults.failing(SimDiskFaults.Operation.FSYNC, () -> true));
        assertThrows(StorageException.class, file::fsync);
        disk.faults(SimDiskFaults.NONE);
        file.fsync();
        assertEquals(7, at(disk.afterKill(), 0));
        final byte[] found = disk.afterPowerCut(new SplittableRandom(1)).contents("a");
        int missing = 0;
        for (int sector = 0; sector < 8; sector++)
        {
            missing += 0 == found[sector * SimDisk.SECTOR_LENGTH] ? 1 : 0;
        }
        assertTrue(missing > 0, "some of it never arrives");
        file.write(0, LENGTH);
        file.fsync();
        assertEquals(7, at(disk.afterPowerCut(new SplittableRandom(1)), 7), "unless it is written again");
    }

    @Test
    void shouldLoseAWriteInSilence()
    {
        final StorageFile file = file(Storage.Mapping.PRIVATE);
        disk.faults((operation, name, number) ->
            SimDiskFaults.Operation.WRITE == operation ? SimDiskFaults.Fate.LOST : SimDiskFaults.Fate.DONE);
        file.buffer().putByte(0, (byte)7);
        file.write(0, 1);
        file.fsync();
        assertEquals(7, at(disk.afterKill(), 0));
        assertEquals(0, at(disk.afterPowerCut(new SplittableRandom(1)), 0));
    }

    @Test
    void shouldRefuseWhatDoesNotFit()
    {
        disk.capacity(LENGTH);
        file(Storage.Mapping.PRIVATE);
        final StorageFile more = disk.create("b", LENGTH, Storage.Mapping.PRIVATE);
        assertThrows(StorageFullException.class, () -> more.allocate(LENGTH));
        disk.delete("a");
        assertEquals(0, more.allocate(LENGTH));
    }

    @Test
    void shouldNotTakeWritesIntoAPartThatWasNotAllocated()
    {
        final StorageFile file = disk.create("a", LENGTH, Storage.Mapping.STAGED);
        file.allocate(1024);
        file.write(0, 1024);
        assertThrows(Invariant.Violation.class, () -> file.write(1024, 1));
    }

    @Test
    void shouldDoNothingMoreWhenThePowerIsGone()
    {
        final StorageFile file = file(Storage.Mapping.PRIVATE);
        disk.faults(SimDiskFaults.powerCutAt(disk.operations() + 1));
        file.write(0, 512);
        assertThrows(SimDisk.PowerCut.class, file::fsync);
        assertTrue(disk.isOff());
        assertThrows(SimDisk.PowerCut.class, disk::list);
        assertThrows(SimDisk.PowerCut.class, () -> disk.open("a", Storage.Mapping.READ_ONLY));
        assertEquals(1, disk.afterPowerCut(new SplittableRandom(1)).list().length);
    }

    @ParameterizedTest
    @EnumSource(value = Storage.Mapping.class, names = {"STAGED", "SHARED"})
    void shouldTearASectorOnlyWhenItIsWrittenThroughAMapping(final Storage.Mapping mapping)
    {
        final StorageFile file = disk.create("a", 2 * LENGTH, mapping);
        file.allocate(2 * LENGTH);
        disk.fsyncDirectory();
        file.buffer().setMemory(LENGTH, LENGTH, (byte)7);
        file.write(LENGTH, LENGTH / 2);
        assertEquals(mapping.isShared(),
            IntStream.range(0, 20).anyMatch(i -> isTorn(disk.afterPowerCut(new SplittableRandom(i)))));

        disk.faults(SimDiskFaults.powerCutAt(disk.operations()));
        assertThrows(SimDisk.PowerCut.class, () -> file.write(LENGTH + LENGTH / 2, LENGTH / 2));
        assertEquals(mapping.isShared(), isTorn(disk.afterKill()));
    }

    private static boolean isTorn(final SimDisk found)
    {
        final byte[] bytes = found.contents("a");
        return IntStream.range(0, bytes.length).anyMatch(i -> bytes[i] != bytes[i - i % SimDisk.SECTOR_LENGTH]);
    }

    @Test
    void shouldShowReadersWhatWasWritten()
    {
        final StorageFile writer = file(Storage.Mapping.PRIVATE);
        final StorageFile reader = disk.open("a", Storage.Mapping.READ_ONLY);
        writer.buffer().putByte(5, (byte)7);
        assertEquals(0, reader.buffer().getByte(5));
        writer.write(5, 1);
        assertEquals(7, reader.buffer().getByte(5));
        writer.fsync();
        disk.flipBit("a", 5, 0);
        assertEquals(6, reader.buffer().getByte(5));
        assertEquals(6, disk.afterPowerCut(new SplittableRandom(2)).contents("a")[5]);
    }

    @Test
    void shouldBringBackWhatARecycledFileHeldButNotItsHeaderWhenPowerGoes()
    {
        final byte[] old = new byte[4 * SegmentHeader.LENGTH];
        Arrays.fill(old, (byte)7);
        disk.put("old", old);
        disk.recycle("old", "new", old.length, Storage.Mapping.STAGED_UNSYNCED).allocate(old.length);
        assertArrayEquals(new byte[old.length], disk.afterKill().contents("new"));
        boolean isBack = false;
        for (int i = 0; i < 50; i++)
        {
            final SimDisk found = disk.afterPowerCut(new SplittableRandom(i));
            if (List.of(found.list()).contains("new"))
            {
                final byte[] contents = found.contents("new");
                assertArrayEquals(new byte[SegmentHeader.LENGTH], Arrays.copyOf(contents, SegmentHeader.LENGTH));
                isBack |= 7 == contents[SegmentHeader.LENGTH];
            }
        }
        assertTrue(isBack);
    }
}
