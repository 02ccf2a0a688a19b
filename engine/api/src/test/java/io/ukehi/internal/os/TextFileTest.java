package io.ukehi.internal.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

class TextFileTest
{
    @TempDir
    private Path directory;

    private String read(final byte[] bytes) throws IOException
    {
        return TextFile.read(Files.write(directory.resolve("text"), bytes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadJoinedFilesWithMarksAndAnyLineEnd(final String encoding) throws IOException
    {
        assertEquals("gr\u00fcn\nb\nc\n", read("\uFEFFgr\u00fcn\r\n\uFEFFb\rc\n".getBytes(encoding)));
    }

    @Test
    void shouldTellWhichLineHasAnotherEncoding() throws IOException
    {
        assertEquals(List.of(false, true),
            read("gr\u00fcn\nblau".getBytes(StandardCharsets.ISO_8859_1)).lines().map(TextFile::isReadable).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldFindATextUnreadableWhenItHasNoMarkOrIsCutOff(final String encoding) throws IOException
    {
        assertFalse(TextFile.isReadable(read("blau".getBytes(encoding))));
        final byte[] marked = "\uFEFFblau".getBytes(encoding);
        assertFalse(TextFile.isReadable(read(Arrays.copyOf(marked, marked.length - 1))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "ab", "abcde"})
    void shouldReadAllOfAFileWhenItIsAboutAsShortAsAMark(final String text) throws IOException
    {
        assertEquals(text, read(text.getBytes(StandardCharsets.UTF_8)));
        assertEquals(text, read(("\uFEFF" + text).getBytes(StandardCharsets.UTF_8)));
        assertEquals(text, read(("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE)));
    }

    @Test
    void shouldRefuseADirectoryAndAnEndlessFile()
    {
        assertEquals(directory + " is a directory: name a file",
            assertThrows(IOException.class, () -> TextFile.read(directory)).getMessage());
        assertEquals("/dev/zero is longer than 16 MiB: check that it is the right file",
            assertThrows(IOException.class, () -> TextFile.read(Path.of("/dev/zero"))).getMessage());
    }
}
