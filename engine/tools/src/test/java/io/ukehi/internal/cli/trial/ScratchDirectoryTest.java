package io.ukehi.internal.cli.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchDirectoryTest
{
    @TempDir
    private Path parent;

    @Test
    void shouldLeaveNothingWhenItIsClosed() throws IOException
    {
        final Path path = parent.resolve("demo");
        try (ScratchDirectory directory = ScratchDirectory.open(path))
        {
            Files.createDirectories(directory.path().resolve("node-1"));
            Files.writeString(directory.path().resolve("node-1").resolve("log"), "entries");
        }
        assertFalse(Files.exists(path));
    }

    @Test
    void shouldRefuseWhatOthersHaveWritten() throws IOException
    {
        Files.writeString(parent.resolve("thesis.tex"), "years of work");

        final Exception refusal = assertThrows(IllegalStateException.class, () -> ScratchDirectory.open(parent));

        assertTrue(refusal.getMessage().contains(parent + " holds files of others"), refusal.getMessage());
        assertEquals(List.of("thesis.tex"), names(parent));
    }

    @Test
    void shouldRefuseAFile() throws IOException
    {
        final Path file = Files.writeString(parent.resolve("file"), "text");
        assertThrows(IllegalStateException.class, () -> ScratchDirectory.open(file));
        assertEquals("text", Files.readString(file));
    }

    @Test
    void shouldRefuseWhatAnotherCommandWorksIn() throws IOException
    {
        final Path path = parent.resolve("demo");
        try (ScratchDirectory directory = ScratchDirectory.open(path))
        {
            final Path log = Files.writeString(directory.path().resolve("log"), "entries");

            final Exception refusal = assertThrows(IllegalStateException.class, () -> ScratchDirectory.open(path));

            assertTrue(refusal.getMessage().contains("another command works in " + path), refusal.getMessage());
            assertTrue(Files.exists(log));
        }
    }

    @Test
    void shouldEmptyWhatWasKeptOrLeftByAKilledCommand() throws IOException
    {
        final Path path = parent.resolve("demo");
        try (ScratchDirectory directory = ScratchDirectory.open(path))
        {
            Files.writeString(path.resolve("log"), "entries");
            directory.keep();
        }
        assertEquals(List.of("log", ScratchDirectory.LOCK_FILE), names(path));

        try (ScratchDirectory directory = ScratchDirectory.open(path))
        {
            assertEquals(List.of(ScratchDirectory.LOCK_FILE), names(directory.path()));
        }
        assertFalse(Files.exists(path));
    }

    @Test
    void shouldUseAnEmptyDirectory() throws IOException
    {
        try (ScratchDirectory directory = ScratchDirectory.open(Files.createDirectory(parent.resolve("empty"))))
        {
            assertTrue(Files.isDirectory(directory.path()));
        }
    }

    private static List<String> names(final Path path) throws IOException
    {
        try (Stream<Path> files = Files.list(path))
        {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
