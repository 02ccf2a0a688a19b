package io.ukehi.internal.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.fencing.OtherProcess;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only one owner can have a lock, also if a second user in the same process tries to get it. */
class LockedFileTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldKeepOtherProcessesOutWhenASecondUserOfThisOneWasRefused() throws Exception
    {
        final Path path = directory.resolve("lock");
        final Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
        try (LockedFile held = LockedFile.create(path))
        {
            assertNotNull(held);
            assertNull(LockedFile.create(path));
            assertNull(LockedFile.open(path));
            assertNull(LockedFile.open(link.resolve("lock")));
            assertNull(LockedFile.open(directory.resolve("..").resolve(directory.getFileName()).resolve("lock")));
            assertFalse(OtherProcess.canLock(path));
        }
        assertTrue(OtherProcess.canLock(path));
    }

    @Test
    void shouldNotEndALockThatSomebodyElseInThisProcessHolds() throws Exception
    {
        final Path path = Files.createFile(directory.resolve("lock"));
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE))
        {
            assertNotNull(channel.lock());
            assertNull(LockedFile.open(path));
            assertFalse(OtherProcess.canLock(path));
        }
    }

    @Test
    void shouldBeFreeAgainWhenClosed() throws IOException
    {
        final Path path = directory.resolve("lock");
        assertThrows(NoSuchFileException.class, () -> LockedFile.open(path));
        final LockedFile first = LockedFile.create(path);
        first.close();
        try (LockedFile second = LockedFile.open(path))
        {
            // The first one's file is closed already: this must not free the second one's.
            first.close();
            assertNotNull(second);
            assertNull(LockedFile.open(path));
        }
    }

    /** ext4 and XFS give the inode of a removed file to the next new one, as soon as the removed file is closed. */
    @Test
    void shouldNotTakeANewFileForARemovedOneThatIsJustBeingClosed() throws Exception
    {
        try (ExecutorService threads = Executors.newCachedThreadPool())
        {
            final List<Future<?>> users = new ArrayList<>();
            for (int i = 0; i < 8; i++)
            {
                final Path path = directory.resolve("lock-" + i);
                users.add(threads.submit(() -> lockAndRemoveOften(path)));
            }
            for (final Future<?> user : users)
            {
                user.get();
            }
        }
    }

    private static Void lockAndRemoveOften(final Path path) throws IOException
    {
        for (int i = 0; i < 1000; i++)
        {
            try (LockedFile held = LockedFile.create(path))
            {
                assertNotNull(held, "a new file is in use");
                Files.delete(path);
            }
        }
        return null;
    }

    /** Linux lists the locks of all processes, which is quicker than to ask a new process in each round. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldKeepTheLockWhenSeveralThreadsCreateTheFileAtOnce() throws Exception
    {
        try (ExecutorService threads = Executors.newCachedThreadPool())
        {
            for (int i = 0; i < 300; i++)
            {
                final Path path = directory.resolve("lock-" + i);
                final List<LockedFile> holders = new ArrayList<>();
                for (final Future<LockedFile> attempt :
                    threads.<LockedFile>invokeAll(Collections.nCopies(4, () -> LockedFile.create(path))))
                {
                    Optional.ofNullable(attempt.get()).ifPresent(holders::add);
                }
                assertEquals(1, holders.size());
                final String locks = Files.readAllLines(Path.of("/proc/locks")).toString();
                holders.getFirst().close();
                assertTrue(locks.contains(":" + Files.getAttribute(path, "unix:ino") + " "), "the lock has ended");
            }
        }
    }

    /** If the garbage collector closed the file, its inode would stay registered, and a new file could get it. */
    @Test
    void shouldStayLockedWhenItsOwnerForgetsIt() throws Exception
    {
        final Path path = directory.resolve("lock");
        final Reference<LockedFile> forgotten = new WeakReference<>(LockedFile.create(path));
        System.gc();
        try (LockedFile held = forgotten.get())
        {
            assertFalse(OtherProcess.canLock(path));
            assertNotNull(held);
        }
    }

    /** A server has a copy of the class for each application, and collects those that it undeploys. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheLockWhenACopyInAnotherClassLoaderIsRefusedAndCollected(final boolean isRegistered)
        throws Exception
    {
        final Path path = Files.createFile(directory.resolve("lock"));
        try (Closeable held = isRegistered ?
            LockedFile.open(path) : FileChannel.open(path, StandardOpenOption.WRITE).lock().channel())
        {
            final Reference<ClassLoader> loader = beRefusedInOwnLoader(path);
            for (int i = 0; i < 3; i++)
            {
                System.gc();
            }
            assertFalse(OtherProcess.canLock(path));
            assertEquals(isRegistered, null == loader.get());
            Reference.reachabilityFence(held);
        }
    }

    private static Reference<ClassLoader> beRefusedInOwnLoader(final Path path) throws Exception
    {
        try (URLClassLoader loader = new URLClassLoader(
            new URL[]{LockedFile.class.getProtectionDomain().getCodeSource().getLocation()}, null))
        {
            assertNull(loader.loadClass(LockedFile.class.getName()).getMethod("open", Path.class).invoke(null, path));
            return new WeakReference<>(loader);
        }
    }
}
