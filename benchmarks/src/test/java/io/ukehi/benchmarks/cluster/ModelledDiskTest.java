package io.ukehi.benchmarks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelledDiskTest
{
    private static final int MIB = 1024 * 1024;

    private final List<Long> waitsUs = new ArrayList<>();

    /** Its clock stands still, so each fsync meets the queue of all before it. */
    private ModelledDisk disk(final int fsyncUs, final int writesPerSecond)
    {
        return new ModelledDisk(new DiskModel(fsyncUs, writesPerSecond, 0), () -> 0, ns -> waitsUs.add(ns / 1_000));
    }

    @Test
    void shouldStallUntilTheNextSliceWhenTheQuotaIsUsed()
    {
        final ModelledDisk disk = new ModelledDisk(new DiskModel(100, 100, 20), () -> 0, ns -> waitsUs.add(ns / 1_000));
        for (int i = 0; i < 5; i++)
        {
            disk.fsync(1);
        }
        assertEquals(List.of(100L, 100L, 20_000L, 20_000L, 40_000L), waitsUs);
    }

    @Test
    void shouldTakeTheLongerOfItsLatencyAndItsQueue()
    {
        final ModelledDisk disk = disk(2_500, 1_000);
        IntStream.of(1, 1, 2).forEach(disk::fsync);
        assertEquals(List.of(2_500L, 2_500L, 4_000L), waitsUs);
    }

    @Test
    void shouldCountEachRunOfPagesAndEach256KiBAsAWrite(@TempDir final Path directory)
    {
        try (Storage storage = new ModelledStorage(FileStorage.open(directory), disk(0, 1_000));
            StorageFile file = storage.create("file", MIB, Storage.Mapping.STAGED_UNSYNCED))
        {
            file.allocate(MIB);
            file.write(0, 10);
            file.write(4_096, 10);
            file.fsync();
            file.write(512, 512);
            file.write(8_192, 300_000);
            file.fsync();
            file.fsync();
        }
        assertEquals(List.of(1_000L, 4_000L, 4_000L), waitsUs);
    }
}
