package io.ukehi.internal.storage;

import static io.ukehi.internal.storage.StorageFile.PAGE_LENGTH;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ukehi.log.StorageException;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store after the end of a truncated file raises the same signal as one for which the disk fails or has no room. */
@EnabledOnOs(OS.LINUX)
class SharedMappingTest
{
    /** Long enough to hold two pages on any processor. */
    private static final int LENGTH = 256 * 1024;
    private static final int HALF = LENGTH / 2;
    private static final int UNIT = StagedFile.SYNCED_UNIT_LENGTH;

    @TempDir
    private Path directory;

    private FileChannel open() throws IOException
    {
        return FileChannel.open(
            directory.resolve("a"), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** The JVM handles a fault differently in each tier of its compilers, so the stores go on until all have run. */
    @ParameterizedTest
    @ValueSource(ints = {1, 48, 1_000})
    void shouldReportEachFaultAndLeaveNoErrorPending(final int length) throws IOException
    {
        final UnsafeBuffer source = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
        try (FileChannel channel = open();
            SharedMapping mapping = new SharedMapping(channel, LENGTH, Storage.Mapping.SHARED_UNSYNCED))
        {
            channel.truncate(HALF);
            for (int round = 0; round < 100; round++)
            {
                source.setMemory(0, LENGTH, (byte)round);
                int stored = 0;
                for (int i = 0; i < 1_000; i++)
                {
                    stored += mapping.store(source, i, length) ? 1 : 0;
                }
                assertEquals(1_000, stored);
                // Only the last byte is beyond the end.
                assertFalse(mapping.store(source, HALF + 1 - length, length));
                mapping.touch(source, 0, LENGTH);
                assertEquals(HALF, channel.size());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"SHARED, false", "SHARED, true", "SHARED_UNSYNCED, false", "SHARED_UNSYNCED, true"})
    void shouldWriteWithASystemCallWhenAStoreFaults(final Storage.Mapping mapping, final boolean isReopened)
        throws IOException
    {
        try (FileStorage storage = FileStorage.open(directory); StorageFile file = file(storage, mapping, isReopened);
            FileChannel channel = open())
        {
            channel.truncate(HALF);
            file.buffer().setMemory(HALF - UNIT, UNIT + 100, (byte)7);
            file.write(HALF - UNIT, UNIT + 100);
        }
        final byte[] expected = new byte[HALF + 100];
        Arrays.fill(expected, HALF - UNIT, HALF + 100, (byte)7);
        assertArrayEquals(expected, Files.readAllBytes(directory.resolve("a")));
    }

    /** Linux refuses to take locked pages out of the page table. */
    @Test
    @SuppressWarnings("restricted")
    void shouldFsyncInAProcessThatLocksItsMemory() throws Throwable
    {
        try (FileStorage storage = FileStorage.open(directory);
            StorageFile file = file(storage, Storage.Mapping.SHARED, false))
        {
            final String path = directory.resolve("a").toRealPath().toString();
            final long address = Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.endsWith(path) && line.contains(" rw-s "))
                .mapToLong(line -> Long.parseUnsignedLong(line.split("-")[0], 16)).findFirst().orElseThrow();
            final Linker linker = Linker.nativeLinker();
            final int result = (int)linker.downcallHandle(
                linker.defaultLookup().findOrThrow("mlock"), FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG))
                .invokeExact(address, 1L);
            assumeTrue(0 == result, "this process may lock no memory");
            file.buffer().setMemory(HALF, UNIT, (byte)7);
            file.write(HALF, UNIT);
            file.fsync();
        }
        assertEquals(7, Files.readAllBytes(directory.resolve("a"))[HALF + UNIT - 1]);
    }

    /** A closed channel stands for a file system that has shut down: it fails system calls, but no store. */
    @ParameterizedTest
    @CsvSource({"SHARED, false", "SHARED, true", "SHARED_UNSYNCED, false", "SHARED_UNSYNCED, true"})
    void shouldMakeASystemCallOnlyWhenAskedOrAnFsyncFollowsAShortWrite(
        final Storage.Mapping mapping, final boolean isReopened) throws IOException
    {
        try (FileStorage storage = FileStorage.open(directory); StorageFile file = file(storage, mapping, isReopened))
        {
            final int length = mapping.isUnsynced() ? 8 : UNIT;
            ((ChannelFile)file).channel.close();
            file.buffer().putByte(PAGE_LENGTH, (byte)7);
            file.write(PAGE_LENGTH, length);
            assertEquals(7, Files.readAllBytes(directory.resolve("a"))[PAGE_LENGTH]);
            file.bypassMappingOnce();
            assertThrows(StorageException.class, () -> file.write(PAGE_LENGTH, length));
            file.write(PAGE_LENGTH, length);
            if (!mapping.isUnsynced())
            {
                assertThrows(StorageException.class, () -> file.write(PAGE_LENGTH, UNIT - 1));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"SHARED, false", "SHARED, true", "SHARED_UNSYNCED, true"})
    void shouldWriteAMarkWithASystemCallWhenHalfOfItWouldCountAsDamage(
        final Storage.Mapping mapping, final boolean isReopened) throws IOException
    {
        try (FileStorage storage = FileStorage.open(directory); StorageFile file = file(storage, mapping, isReopened))
        {
            ((ChannelFile)file).channel.close();
            assertThrows(StorageException.class, () -> file.write(512, 512));
            assertThrows(StorageException.class, () -> file.write(512, UNIT));
        }
    }

    @Test
    void shouldUnmapAFileWhenItIsClosed() throws IOException
    {
        final Path maps = Path.of("/proc/self/maps");
        final String name = directory.toRealPath().resolve("a").toString();
        try (FileStorage storage = FileStorage.open(directory))
        {
            final StorageFile file = file(storage, Storage.Mapping.SHARED, false);
            assertTrue(Files.readString(maps).contains(name));
            file.close();
            assertFalse(Files.readString(maps).contains(name));
        }
    }

    private static StorageFile file(final Storage storage, final Storage.Mapping mapping, final boolean isReopened)
    {
        StorageFile file = storage.create("a", LENGTH, mapping);
        file.allocate(LENGTH);
        if (isReopened)
        {
            file.close();
            file = storage.open("a", mapping);
            file.buffer();
        }
        return file;
    }
}
