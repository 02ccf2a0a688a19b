package io.ukehi.internal.storage;

import static io.ukehi.Child.exitCodeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ukehi.log.StorageFullException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On tmpfs, the memory in which a segment is built takes room too. Needs root. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class FullTmpfsTest
{
    private static final int LENGTH = 1024 * 1024;
    private static final int SLICE = LENGTH / 2;

    @TempDir
    private Path mount;

    @ParameterizedTest
    @EnumSource(names = {"STAGED", "SHARED", "SHARED_UNSYNCED"})
    void shouldRefuseASegmentWhereverTheRoomEnds(final Storage.Mapping mapping) throws Exception
    {
        assumeTrue(0 == exitCodeOf("mount", "-t", "tmpfs", "-o", "size=128k", "tmpfs", mount.toString()),
            "cannot mount");
        try (FileStorage storage = FileStorage.open(mount); StorageFile file = storage.create("a", LENGTH, mapping))
        {
            for (int kib = 256; kib < 2 * LENGTH / 1024; kib += 128)
            {
                assertEquals(0, exitCodeOf("mount", "-o", "remount,size=" + kib + "k", mount.toString()));
                assertThrows(StorageFullException.class, () -> allocate(file));
            }
            assertEquals(0, exitCodeOf("mount", "-o", "remount,size=4m", mount.toString()));
            allocate(file);
        }
        finally
        {
            exitCodeOf("umount", "-l", mount.toString());
        }
    }

    @Test
    void shouldReadALongFileWithoutAnyRoom() throws Exception
    {
        assumeTrue(0 == exitCodeOf("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", mount.toString()), "cannot mount");
        try (FileStorage storage = FileStorage.open(mount))
        {
            Files.writeString(mount.resolve("a"), "x".repeat((int)storage.freeLength()));
            try (StorageFile file = storage.open("a", Storage.Mapping.READ_ONLY))
            {
                assertEquals('x', file.buffer().getByte(file.length() - 1));
            }
        }
        finally
        {
            exitCodeOf("umount", "-l", mount.toString());
        }
    }

    private static void allocate(final StorageFile file)
    {
        for (int rest = LENGTH; rest > 0;)
        {
            rest = file.allocate(SLICE);
        }
    }
}
