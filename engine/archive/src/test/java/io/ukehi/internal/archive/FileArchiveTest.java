package io.ukehi.internal.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileArchiveTest
{
    @Test
    void shouldNotBeginAHistoryAgainBelowAMissingMount(@TempDir final Path directory) throws IOException
    {
        final Path mount = directory.resolve("mount");
        final FileArchive archive = new FileArchive(mount, directory.resolve(FileArchive.BEGUN_FILE));
        archive.create("history");
        Files.move(mount, directory.resolve("away"));
        Files.createDirectory(mount);

        archive.create("history");
        assertNull(archive.list("history"));

        archive.create("restored");
        assertEquals(List.of("restored"), archive.list(""));
    }
}
