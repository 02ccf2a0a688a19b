package io.ukehi.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SealTest
{
    @TempDir
    private Path parent;
    private Path directory;
    private Path file;
    private Path copy;
    private Path lock;
    private Seal seal;

    @BeforeEach
    void takeACopyAndGoOn() throws IOException
    {
        directory = Files.createDirectory(parent.resolve("data"));
        file = directory.resolve(Seal.FILE_NAME);
        lock = Files.createFile(directory.resolve(FileStorage.LOCK_FILE));
        seal = new Seal(directory);
        final long origin = Origin.of(directory);
        seal.markLock();
        assertEquals(origin, Origin.of(directory));
        seal.renew();
        copy = Files.copy(file, parent.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
        seal.renew();
        assertFalse(seal.isBroken());
    }

    @Test
    void shouldShowACopyThatHasReplacedTheFile() throws IOException
    {
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
        assertTrue(seal.isBroken());

        seal.renew();
        assertFalse(seal.isBroken());
    }

    @Test
    void shouldShowACopyThatHasOverwrittenTheFile() throws IOException
    {
        Files.write(file, Files.readAllBytes(copy));
        Files.setLastModifiedTime(file, Files.getLastModifiedTime(copy));
        assertTrue(seal.isBroken());
    }

    @Test
    void shouldShowACopyFromBeforeTheFirstSeal() throws IOException
    {
        Files.write(lock, new byte[0]);
        assertTrue(seal.isBroken());

        seal.markLock();
        assertTrue(seal.isBroken(), "the start may fail before the member has recorded the copy");
        seal.renew();
        assertFalse(seal.isBroken());
    }

    @Test
    void shouldStayWholeInADirectoryThatWasRenamed() throws IOException
    {
        assertFalse(new Seal(Files.move(directory, parent.resolve("renamed"))).isBroken());
    }

    @Test
    void shouldSayNothingAfterAPowerLoss() throws IOException
    {
        Files.write(file, new byte[Long.BYTES]);
        assertFalse(seal.isBroken());
        Files.write(file, new byte[0]);
        assertFalse(seal.isBroken());
    }
}
