package io.ukehi.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedFileTest
{
    private static final int PAGE = MappedFile.PAGE_LENGTH;

    @TempDir
    private Path directory;

    /** The second write begins where nothing was allocated. */
    @Test
    void shouldHoldWhatIsWrittenWithoutAllocation() throws IOException
    {
        final Path path = directory.resolve("part");
        final byte[] expected = new byte[4 * PAGE];
        final byte[] bytes = new byte[PAGE];
        Arrays.fill(bytes, (byte)7);
        try (MappedFile file = MappedFile.create(path, expected.length))
        {
            file.write(0, bytes, 3, 500);
            file.write(2 * PAGE, bytes, 0, PAGE);
            file.fsync();
        }
        Arrays.fill(expected, 0, 500, (byte)7);
        Arrays.fill(expected, 2 * PAGE, 3 * PAGE, (byte)7);
        assertArrayEquals(expected, Files.readAllBytes(path));
    }

    @Test
    void shouldDeleteWhatIsLongBitByBit() throws IOException
    {
        Files.write(directory.resolve("long"), new byte[5 * PAGE]);
        try (FileStorage storage = FileStorage.open(directory))
        {
            assertFalse(storage.deletePart("long", 2 * PAGE));
            assertEquals(3 * PAGE, Files.size(directory.resolve("long")));
            assertFalse(storage.deletePart("long", 2 * PAGE));
            assertEquals(PAGE, Files.size(directory.resolve("long")));
            assertTrue(storage.deletePart("long", 2 * PAGE));
            assertFalse(Files.exists(directory.resolve("long")));
        }
    }
}
