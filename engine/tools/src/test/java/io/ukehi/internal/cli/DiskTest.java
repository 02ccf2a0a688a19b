package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskTest
{
    @TempDir
    private Path directory;

    /** The test says what is writable, because root may write to every file. */
    @ParameterizedTest
    @CsvSource({"wal-00000000.seg, true", "group-2/hard-state, true", "lost+found, false", "node.properties, false"})
    void shouldNameAMembersFileThatItCannotWrite(final String name, final boolean isProblem) throws IOException
    {
        final Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.createFile(file);
        final Finding finding = Disk.check(directory, 0, path -> !path.equals(file));
        assertEquals(isProblem, Finding.Level.PROBLEM == finding.level(), finding.detail());
        assertEquals(isProblem, finding.detail().contains(file + ", which belongs to"), finding.detail());
    }
}
