package io.ukehi.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OriginTest
{
    @Test
    void shouldTellACopyFromADirectoryThatWasRenamedAndUsedAgain(@TempDir final Path parent) throws IOException
    {
        FileStorage.open(parent.resolve("first")).close();
        final long origin = Origin.of(parent.resolve("first"));
        final Path renamed = Files.move(parent.resolve("first"), parent.resolve("renamed"));
        FileStorage.open(renamed).close();
        final Path copy = Files.createDirectory(parent.resolve("copy"));
        Files.copy(renamed.resolve(FileStorage.LOCK_FILE), copy.resolve(FileStorage.LOCK_FILE),
            StandardCopyOption.COPY_ATTRIBUTES);

        assertEquals(origin, Origin.of(renamed));
        assertNotEquals(origin, Origin.of(copy));
    }
}
