package io.ukehi.internal.storage;

import static io.ukehi.internal.storage.StorageFile.PAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadedFileTest
{
    /** A page that is cut off reads like one that the disk has lost. */
    @Test
    void shouldWriteUnreadablePagesWhole(@TempDir final Path directory) throws IOException
    {
        final Path path = Files.write(directory.resolve("file"), new byte[4 * PAGE_LENGTH]);
        try (LoadedFile file = LoadedFile.open(path, Storage.Mapping.PRIVATE, null))
        {
            Files.write(path, new byte[PAGE_LENGTH]);
            file.buffer().setMemory(PAGE_LENGTH + 100, PAGE_LENGTH, (byte)1);
            file.write(PAGE_LENGTH + 100, PAGE_LENGTH);
        }
        final byte[] expected = new byte[3 * PAGE_LENGTH];
        Arrays.fill(expected, PAGE_LENGTH, expected.length, StorageFile.UNREADABLE);
        Arrays.fill(expected, PAGE_LENGTH + 100, 2 * PAGE_LENGTH + 100, (byte)1);
        assertArrayEquals(expected, Files.readAllBytes(path));
    }

    @Test
    void shouldKeepBytesThatWereWrittenAheadInAPageThatWasUnreadable(@TempDir final Path directory) throws IOException
    {
        final Path path = Files.write(directory.resolve("file"), new byte[2 * PAGE_LENGTH]);
        try (LoadedFile file = LoadedFile.open(path, Storage.Mapping.PRIVATE, null))
        {
            Files.write(path, new byte[PAGE_LENGTH]);
            file.buffer().setMemory(PAGE_LENGTH, PAGE_LENGTH, (byte)0);
            file.write(PAGE_LENGTH, PAGE_LENGTH);
            file.writeAhead(2 * PAGE_LENGTH - 1, ByteBuffer.wrap(new byte[] {7}));
            file.write(PAGE_LENGTH, 100);
        }
        assertEquals(7, Files.readAllBytes(path)[2 * PAGE_LENGTH - 1]);
    }
}
