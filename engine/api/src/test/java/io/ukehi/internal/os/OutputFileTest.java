package io.ukehi.internal.os;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OutputFileTest
{
    @TempDir
    private Path directory;

    private static String modeOf(final Path file) throws IOException
    {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @ParameterizedTest
    @CsvSource({"PRIVATE, rw-------, rw-rw----", "PUBLIC, rw-r--r--, rw-rw-r--"})
    void shouldChooseTheModeOfANewFileAndKeepThatOfAnEarlierOne(
        final OutputFile.Access access, final String ofNew, final String ofReplaced) throws IOException
    {
        final Path file = directory.resolve("file");
        OutputFile.write(file, access, "first");
        assertEquals(ofNew, modeOf(file));

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-r--"));
        OutputFile.write(file, access, "second");
        assertEquals("second " + ofReplaced, Files.readString(file) + " " + modeOf(file));
    }

    @Test
    void shouldWriteThroughLinksAlsoIfTheirTargetIsMissing() throws IOException
    {
        final Path latest = Files.createSymbolicLink(directory.resolve("latest"), Path.of("today"));
        Files.createSymbolicLink(directory.resolve("today"), Path.of("monday"));
        for (final String text : List.of("first", "second"))
        {
            OutputFile.write(latest, OutputFile.Access.PRIVATE, text);
            assertEquals(text, Files.readString(directory.resolve("monday")));
        }
        assertTrue(Files.isSymbolicLink(latest));
    }

    @Test
    void shouldWriteIntoAPipeAndLeaveItThere() throws Exception
    {
        final Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        final FutureTask<String> reader = new FutureTask<>(() -> TextFile.read(pipe));
        Thread.ofPlatform().daemon().start(reader);

        OutputFile.write(pipe, OutputFile.Access.PRIVATE, "backup");
        assertFalse(Files.isRegularFile(pipe));
        assertEquals("backup", reader.get());
    }

    @Test
    void shouldKeepTheEarlierFileIfWritingFailsOrAnotherWriterIsNotDone() throws IOException
    {
        final Path file = directory.resolve("file");
        assertThrows(EOFException.class, () -> OutputFile.write(file, OutputFile.Access.PRIVATE, out ->
        {
            out.write('x');
            OutputFile.write(file, OutputFile.Access.PRIVATE, "whole");
            throw new EOFException();
        }));
        assertEquals("whole", Files.readString(file));
        assertEquals(List.of("file"), List.of(directory.toFile().list()));
    }

    @Test
    void shouldPrepareAStreamInTheTemporaryDirectory() throws IOException
    {
        for (final String name : new String[]{"-", "/dev/stdout", "/dev/null"})
        {
            final Path scratch = OutputFile.createScratchFor(Path.of(name), "scratch");
            Files.delete(scratch);
            assertEquals(Path.of(System.getProperty("java.io.tmpdir")), scratch.getParent());
        }
        assertEquals(directory.toRealPath(), OutputFile.createScratchFor(directory.resolve("backup"), "s").getParent());
    }

    @Test
    void shouldSayWhyANameCannotBeWritten() throws IOException
    {
        final Path circle = Files.createSymbolicLink(directory.resolve("circle"), Path.of("circle"));
        Map.of(directory, "is a directory", directory.resolve("a/b"), "there is no directory", circle, "in a circle")
            .forEach((file, words) -> assertTrue(assertThrows(IOException.class,
            () -> OutputFile.check(file, OutputFile.Access.USUAL)).getMessage().contains(words)));
    }
}
