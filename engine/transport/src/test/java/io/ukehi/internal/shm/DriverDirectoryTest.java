package io.ukehi.internal.shm;

import io.ukehi.OtherUser;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.os.OwnDirectory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a killed process leaves in shared memory goes, and nothing else does. */
class DriverDirectoryTest
{
    @TempDir
    private Path memory;
    private String aeron;

    @BeforeEach
    void beforeEach()
    {
        aeron = memory.resolve("aeron-me").toString();
    }

    /** Takes a directory, as a driver would, says its name, and lives until it is killed. */
    static final class Owner
    {
        private Owner()
        {
        }

        public static void main(final String[] args) throws IOException, InterruptedException
        {
            final DriverDirectory directory = DriverDirectory.open(args[0], 1);
            Files.createDirectories(Path.of(directory.name(), "images"));
            Files.createDirectories(Path.of(directory.name(), DriverDirectory.REHEARSAL, "data-1", "snapshot"));
            System.out.println(directory.name());
            Thread.sleep(TimeUnit.MINUTES.toMillis(10));
        }
    }

    private static Process start(final String name) throws IOException
    {
        return Jvm.brief().program(Owner.class, name).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    private List<String> files() throws IOException
    {
        try (Stream<Path> files = Files.list(memory))
        {
            return files.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldRemoveWhatADeadProcessHasLeftAndNotWhatALivingOneHas() throws Exception
    {
        final String name = DriverDirectory.nameOf(aeron, "1-0-1");
        final Process owner = start(name);
        try
        {
            assertEquals(name, owner.inputReader().readLine());
            // Of others: Aeron's own, another user's, and one of a version that made no lock.
            for (final String other : List.of("aeron-me", "aeron-you-ukehi-1", "aeron-me-ukehi-1-0-2"))
            {
                Files.createDirectories(memory.resolve(other));
            }
            final List<String> before = files();

            try (DriverDirectory second = DriverDirectory.open(name, 1))
            {
                assertEquals(name + ".2", second.name());
                assertTrue(Files.exists(Path.of(name, "images")));
            }
            assertEquals(before, files());

            owner.destroyForcibly().waitFor();
            DriverDirectory.create(aeron, 1).close();
            assertEquals(List.of("aeron-me", "aeron-me-ukehi-1-0-2", "aeron-you-ukehi-1"), files());
        }
        finally
        {
            owner.destroyForcibly();
        }
    }

    @Test
    void shouldKeepWhatThisProcessHas() throws IOException
    {
        try (DriverDirectory first = DriverDirectory.create(aeron, 1);
            DriverDirectory second = DriverDirectory.create(aeron, 1))
        {
            assertNotEquals(first.name(), second.name());
            DriverDirectory.removeDead(second.name());
            assertTrue(Files.exists(Path.of(first.name())));
            assertEquals(OwnDirectory.HIDDEN, Files.getPosixFilePermissions(Path.of(second.name())));
        }
        assertEquals(List.of(), files());
    }

    @Test
    void shouldTakeAnotherNameAndDeleteNothingWhenAnotherUserHasPlantedFiles() throws IOException
    {
        OtherUser.share(memory);
        final Path own = Files.createDirectory(Path.of(DriverDirectory.nameOf(aeron, "external")));
        final Path counters = Files.createFile(own.resolve("cnc.dat"));
        OtherUser.plant(Files.createFile(Path.of(own + ".lock")));
        final String name = DriverDirectory.nameOf(aeron, "1-0-1");
        OtherUser.plant(Files.createSymbolicLink(Path.of(name), own));
        OtherUser.plant(Files.createSymbolicLink(Path.of(name + ".2.lock"), counters));
        for (int i = 3; i <= 100; i++)
        {
            final Path theirs = OtherUser.plant(Files.createDirectory(Path.of(name + "." + i)));
            OtherUser.plant(Files.createSymbolicLink(theirs.resolve("images"), own));
        }
        final List<String> before = files();

        try (DriverDirectory taken = DriverDirectory.open(name, 1))
        {
            assertTrue(FileOwners.isOwn(Path.of(taken.name())) && MemberDriver.areOfOneMember(name, taken.name()));
        }
        assertTrue(Files.exists(counters));
        assertEquals(before, files());
    }

    @Test
    void shouldKeepAFileThatNoDriverHasWritten() throws IOException
    {
        final String name = DriverDirectory.nameOf(aeron, "1-0-1");
        try (DriverDirectory taken = DriverDirectory.open(name, 1))
        {
            Files.createFile(Path.of(taken.name(), "cnc.dat"));
            Files.createFile(Path.of(taken.name(), "orders.csv"));
        }
        try (DriverDirectory taken = DriverDirectory.open(name, 1))
        {
            assertEquals(name + ".2", taken.name());
        }
        assertArrayEquals(new String[]{"orders.csv"}, new File(name).list());
    }
}
