package io.ukehi.internal.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStorageFailureTest
{
    @Test
    void shouldNameCauseAndRemedyWhenAccessIsDenied(@TempDir final Path directory) throws IOException
    {
        final Path file = Files.createFile(directory.resolve("wal-00000000.seg"));
        final String said = FileStorage.failure("open", file, new AccessDeniedException(file.toString())).getMessage();
        assertTrue(said.contains("permission denied") && said.contains("chown"), said);
    }
}
