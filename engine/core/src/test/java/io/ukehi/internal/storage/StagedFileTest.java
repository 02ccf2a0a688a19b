package io.ukehi.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StagedFileTest
{
    private static final int PAGE = MappedFile.PAGE_LENGTH;
    private static final int LENGTH = 8 * PAGE;

    private final byte[] expected = new byte[LENGTH];

    @TempDir
    private Path directory;
    private FileStorage storage;

    @BeforeEach
    void open()
    {
        storage = FileStorage.open(directory);
    }

    @AfterEach
    void close()
    {
        storage.close();
    }

    private static void allocate(final StorageFile file)
    {
        for (int left = LENGTH; left > 0;)
        {
            final int before = left;
            left = file.allocate(3 * PAGE);
            assertEquals(Math.max(0, before - 3 * PAGE), left);
        }
    }

    private byte[] contents(final String name) throws IOException
    {
        return Files.readAllBytes(directory.resolve(name));
    }

    @ParameterizedTest
    @EnumSource(value = Storage.Mapping.class, names = {"STAGED", "STAGED_UNSYNCED", "SHARED", "SHARED_UNSYNCED"})
    void shouldPutIntoTheFileWhatIsWrittenAndNothingElse(final Storage.Mapping mapping) throws IOException
    {
        try (StorageFile file = storage.create("a", LENGTH, mapping))
        {
            allocate(file);
            assertArrayEquals(expected, contents("a"));
            file.buffer().setMemory(0, LENGTH, (byte)7);
            assertArrayEquals(expected, contents("a"));

            // A sector of the first page, the whole of it, and a range that begins and ends anywhere.
            file.write(512, 512);
            Arrays.fill(expected, 512, 1024, (byte)7);
            assertArrayEquals(expected, contents("a"));
            file.write(0, PAGE);
            Arrays.fill(expected, 0, PAGE, (byte)7);
            assertArrayEquals(expected, contents("a"));
            file.write(3 * PAGE + 11, PAGE);
            Arrays.fill(expected, 3 * PAGE + 11, 4 * PAGE + 11, (byte)7);
            assertArrayEquals(expected, contents("a"));
        }
        assertArrayEquals(expected, contents("a"));
    }

    @ParameterizedTest
    @EnumSource(value = Storage.Mapping.class, names = {"STAGED", "STAGED_UNSYNCED", "SHARED", "SHARED_UNSYNCED"})
    void shouldBeginWithZerosInMemoryThatHeldAnotherFile(final Storage.Mapping mapping) throws IOException
    {
        final StorageFile first = storage.create("a", LENGTH, mapping);
        allocate(first);
        first.buffer().setMemory(0, LENGTH, (byte)7);
        first.write(0, LENGTH);
        final long address = first.buffer().addressOffset();
        first.close();

        try (StorageFile second = storage.create("b", LENGTH, mapping))
        {
            allocate(second);
            assertEquals(address, second.buffer().addressOffset());
            for (int at = 0; at < LENGTH; at++)
            {
                assertEquals(0, second.buffer().getByte(at));
            }
            second.write(0, LENGTH);
            assertArrayEquals(new byte[LENGTH], contents("b"));
        }
    }

    private byte[] recycled(final Storage.Mapping mapping, final Consumer<StorageFile> use) throws IOException
    {
        final byte[] old = new byte[LENGTH];
        Arrays.fill(old, (byte)7);
        Files.write(directory.resolve("old"), old);
        try (StorageFile file = storage.recycle("old", "new", LENGTH, mapping))
        {
            assertFalse(Files.exists(directory.resolve("old")));
            assertEquals("new", file.name());
            Arrays.fill(old, 0, SegmentHeader.LENGTH, (byte)0);
            assertArrayEquals(old, contents("new"));
            assertEquals(LENGTH - 3 * PAGE, file.allocate(3 * PAGE));
            assertEquals(0, file.allocate(LENGTH));
            final byte[] memory = new byte[mapping.isUnsynced() ? LENGTH : PAGE];
            file.buffer().getBytes(0, memory);
            assertArrayEquals(new byte[memory.length], memory);
            use.accept(file);
        }
        return contents("new");
    }

    @Test
    void shouldHoldNothingOfWhatItHeldWhenARecycledFileIsNotSynced() throws IOException
    {
        assertArrayEquals(new byte[LENGTH], recycled(Storage.Mapping.STAGED_UNSYNCED, file -> {}));
        expected[5 * PAGE] = 1;
        assertArrayEquals(expected, recycled(Storage.Mapping.STAGED_UNSYNCED, file ->
        {
            file.buffer().putByte(5 * PAGE, (byte)1);
            file.write(5 * PAGE, 1);
        }));
    }

    @Test
    void shouldWriteNothingTwiceWhenARecycledFileIsSynced() throws IOException
    {
        Arrays.fill(expected, PAGE, LENGTH, (byte)7);
        assertArrayEquals(expected, recycled(Storage.Mapping.STAGED, file -> {}));

        // Zeros after what is written, up to the end of its page; and never over what was written before.
        Arrays.fill(expected, PAGE, 2 * PAGE + 11, (byte)1);
        Arrays.fill(expected, 2 * PAGE + 11, 3 * PAGE, (byte)0);
        assertArrayEquals(expected, recycled(Storage.Mapping.STAGED, file ->
        {
            file.buffer().setMemory(0, LENGTH, (byte)1);
            file.write(PAGE, 5);
            file.write(PAGE + 5, 6);
            file.write(PAGE + 11, PAGE);
        }));
        Arrays.fill(expected, 2 * PAGE + 11, 3 * PAGE, (byte)1);
        assertArrayEquals(expected, recycled(Storage.Mapping.STAGED, file ->
        {
            file.buffer().setMemory(0, LENGTH, (byte)1);
            file.write(PAGE, 2 * PAGE);
        }));
    }

    @Test
    void shouldHoldZerosAfterWhatIsWrittenWhenTheRestOfARecycledFileIsCleared() throws IOException
    {
        assertArrayEquals(expected, recycled(Storage.Mapping.STAGED, StorageFile::clearRest));

        Arrays.fill(expected, PAGE, 2 * PAGE + 11, (byte)1);
        assertArrayEquals(expected, recycled(Storage.Mapping.STAGED, file ->
        {
            file.buffer().setMemory(0, LENGTH, (byte)1);
            file.write(PAGE, PAGE + 11);
            file.clearRest();
        }));
    }

    @Test
    void shouldNotShareMemoryWhenFilesAreOpenTogether()
    {
        try (StorageFile first = storage.create("a", LENGTH, Storage.Mapping.STAGED);
            StorageFile second = storage.create("b", LENGTH, Storage.Mapping.STAGED))
        {
            assertNotEquals(first.buffer().addressOffset(), second.buffer().addressOffset());
        }
    }

    @Test
    void shouldLeaveNothingToThoseWhoHeldItWhenItIsClosed()
    {
        final StorageFile file = storage.create("a", LENGTH, Storage.Mapping.STAGED);
        final UnsafeBuffer buffer = file.buffer();
        file.close();
        file.close();
        assertEquals(0, buffer.capacity());
        try (StorageFile second = storage.create("b", LENGTH, Storage.Mapping.STAGED);
            StorageFile third = storage.create("c", LENGTH, Storage.Mapping.STAGED))
        {
            // Closing twice must not have given the same memory to both.
            assertNotEquals(second.buffer().addressOffset(), third.buffer().addressOffset());
        }
    }

    @Test
    void shouldRefuseWritesWhereThereMayBeNoRoom()
    {
        try (StorageFile file = storage.create("a", LENGTH, Storage.Mapping.STAGED))
        {
            file.allocate(PAGE);
            assertThrows(Invariant.Violation.class, () -> file.write(PAGE - 1, 2));
        }
    }

    @Test
    void shouldLeaveNoNameOfItsMemoryBehind() throws IOException
    {
        // As a process that died while it made some.
        Files.write(directory.resolve(StagingPool.FILE_NAME), new byte[PAGE]);
        storage.create("a", LENGTH, Storage.Mapping.STAGED).close();
        assertFalse(Files.exists(directory.resolve(StagingPool.FILE_NAME)));
    }
}
