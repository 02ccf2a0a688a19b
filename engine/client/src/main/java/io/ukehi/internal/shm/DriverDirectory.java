package io.ukehi.internal.shm;

import io.ukehi.internal.os.LockedFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.IoUtil;

/**
 * The directory, in shared memory, of a media driver that Ukehi launches. A process that is killed leaves it behind,
 * and the next one that needs such a directory removes it.
 * <pre>
 *   aeron-USER-ukehi-NAME         of the driver
 *   aeron-USER-ukehi-NAME.lock    locked as long as the process lives
 * </pre>
 * The lock shows whether the process is alive, also if containers share the memory and do not see each other's
 * processes. A directory without a lock file is never removed. Any thread.
 */
public final class DriverDirectory implements AutoCloseable
{
    private static final String MARK = "-ukehi-";
    private static final String LOCK = ".lock";
    private static final int MAX_NAMES = 100;
    private static final Set<PosixFilePermission> HIDDEN = PosixFilePermissions.fromString("rwx------");

    private final String name;
    private final Path lockPath;
    /** Null if no lock file could be made. */
    private final LockedFile lock;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private DriverDirectory(final String name, final Path lockPath, final LockedFile lock)
    {
        this.name = name;
        this.lockPath = lockPath;
        this.lock = lock;
    }

    /** Builds a name from Aeron's default directory, a mark of Ukehi, and a purpose. */
    public static String nameOf(final String aeronDirectoryName, final String what)
    {
        return aeronDirectoryName + MARK + what;
    }

    /** Whether {@link #nameOf} built the name. Such a directory is removed when its process is dead. */
    public static boolean isOurs(final String name)
    {
        return new File(name).getName().contains(MARK);
    }

    /**
     * A directory that no other process uses. The driver creates it.
     *
     * @param aeronDirectoryName Aeron's default directory.
     * @param neededLength       as in {@link #open}.
     * @return to be closed after the driver.
     */
    public static DriverDirectory create(final String aeronDirectoryName, final long neededLength)
    {
        return open(
            nameOf(aeronDirectoryName, Long.toHexString(ThreadLocalRandom.current().nextLong())), neededLength);
    }

    /**
     * A directory that has the same name at each start. If a living process uses it, as in a container that shares this
     * one's memory, the name gets a number. If the shared memory has too little room, as in a container with 64 MiB of
     * it, the directory is among the temporary files, if these can be written and have more room. That is slower,
     * but it works.
     *
     * @param name         of {@link #nameOf}.
     * @param neededLength bytes that the driver may come to need.
     * @return to be closed after the driver.
     */
    public static DriverDirectory open(final String name, final long neededLength)
    {
        return open(choose(name, neededLength));
    }

    /** The name that {@link #open} would take, without its number. Frees the room of processes that have ended. */
    public static String choose(final String name, final long neededLength)
    {
        removeDead(name);
        final String temporary = Path.of(
            System.getProperty("java.io.tmpdir"), Path.of(name).getFileName().toString()).toString();
        removeDead(temporary);
        return usableLength(name) < neededLength && usableLength(temporary) >= neededLength &&
            Files.isWritable(Path.of(temporary).toAbsolutePath().getParent()) ? temporary : name;
    }

    /** Free bytes in the file system of a directory; {@link Long#MAX_VALUE} if unknown. */
    public static long usableLength(final String name)
    {
        try
        {
            return Files.getFileStore(Path.of(name).toAbsolutePath().getParent()).getUsableSpace();
        }
        catch (final IOException ignore)
        {
            return Long.MAX_VALUE;
        }
    }

    /** Keeps other users of the machine from the plain bytes in a driver's files. */
    public static void hide(final String directoryName)
    {
        final Path directory = Path.of(directoryName);
        try
        {
            if (directory.getFileSystem().supportedFileAttributeViews().contains("posix"))
            {
                // Somebody may have entered the inner ones since the launch.
                for (final Path part :
                    List.of(directory, directory.resolve("images"), directory.resolve("publications")))
                {
                    Files.setPosixFilePermissions(part, HIDDEN);
                }
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot keep other users from " + directory, ex);
        }
    }

    /** Whether a directory has the permissions of {@link #hide}. */
    public static boolean isHidden(final String directoryName)
    {
        try
        {
            return HIDDEN.equals(Files.getPosixFilePermissions(Path.of(directoryName)));
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return false;
        }
    }

    private static DriverDirectory open(final String wantedName)
    {
        DriverDirectory directory = take(wantedName);
        for (int i = 2; null == directory && i <= MAX_NAMES; i++)
        {
            directory = take(wantedName + "." + i);
        }
        // Without a lock file no other process removes it either.
        return null == directory ? new DriverDirectory(wantedName, Path.of(wantedName + LOCK), null) : directory;
    }

    /**
     * Removes the directories of processes that have ended.
     *
     * @param name of {@link #nameOf}. Directories beside it are removed if they begin with the same default directory.
     *             With any other name nothing is removed.
     */
    public static void removeDead(final String name)
    {
        if (!isOurs(name))
        {
            return;
        }
        final Path path = Path.of(name).toAbsolutePath();
        final String file = path.getFileName().toString();
        final String start = file.substring(0, file.indexOf(MARK) + MARK.length());
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(path.getParent(), other ->
            other.getFileName().toString().startsWith(start) && other.getFileName().toString().endsWith(LOCK)))
        {
            for (final Path other : locks)
            {
                final String lockName = other.toString();
                final DriverDirectory dead = take(lockName.substring(0, lockName.length() - LOCK.length()));
                if (null != dead)
                {
                    dead.close();
                }
            }
        }
        catch (final IOException | DirectoryIteratorException ignore)
        {
            // The next process tries again. Until then the directory only takes memory.
        }
    }

    /** Null if a living process or another user has it. */
    private static DriverDirectory take(final String name)
    {
        final Path path = Path.of(name + LOCK).toAbsolutePath();
        try
        {
            final LockedFile lock = LockedFile.create(path);
            if (null != lock && lock.isAt(path))
            {
                return new DriverDirectory(name, path, lock);
            }
            if (null != lock)
            {
                // Another process has removed this file with the dead directory meanwhile.
                lock.close();
            }
        }
        catch (final IOException ignore)
        {
            // It belongs to another user, or was removed at this moment.
        }
        return null;
    }

    /** Where the driver has its files. */
    public String name()
    {
        return name;
    }

    /** Removes the directory if the driver has not done so, and ends the lock. Idempotent. */
    @Override
    public void close()
    {
        if (!isClosed.compareAndSet(false, true))
        {
            return;
        }
        IoUtil.delete(new File(name), true);
        try (LockedFile held = lock)
        {
            if (null != held)
            {
                Files.deleteIfExists(lockPath);
            }
        }
        catch (final IOException ignore)
        {
            // The next process removes it.
        }
    }
}
