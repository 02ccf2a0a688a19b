package io.ukehi.internal.shm;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.LockedFile;
import io.ukehi.internal.os.OwnDirectory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * The directory, in shared memory, of a media driver that Ukehi launches. A process that is killed leaves it behind,
 * and the next one that needs such a directory removes it.
 * <pre>
 *   aeron-USER-ukehi-NAME         of the driver
 *   aeron-USER-ukehi-NAME.lock    locked as long as the process lives
 * </pre>
 * The lock shows whether the process is alive, also if containers share the memory and do not see each other's
 * processes. Only a lock file of this user marks a directory for removal, because anybody can create these names. Even
 * then, only the files of a driver or a rehearsal are deleted. Any thread.
 */
public final class DriverDirectory implements AutoCloseable
{
    /** Begins the name of the inner directory in which a driver starts. */
    public static final String LAUNCH_PREFIX = "launch-";

    /** The inner directory with the files of a rehearsal. */
    public static final String REHEARSAL = "ukehi-warm-up-files";

    private static final String MARK = "-ukehi-";
    private static final String LOCK = ".lock";
    private static final String LOST_AND_FOUND = "lost+found";
    private static final Pattern DRIVER_FILE = Pattern.compile("cnc\\.dat|loss-report\\.dat|blank\\.template|" +
        "(publications|images)(/[^/]*\\.logbuffer)?|" + LAUNCH_PREFIX + "\\p{XDigit}{16}(/cnc\\.dat)?|" +
        REHEARSAL + "(/.*)?");
    /** Further numbers are random, so another user cannot take all names. */
    private static final int COUNTED_NAMES = 100;
    private static final int MAX_NAMES = COUNTED_NAMES + 3;

    private final String name;
    /** Where the files are. It differs from the name only if the user has named a link. */
    private final Path real;
    /** Null for a directory that no other process removes. */
    private final LockedFile lock;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private DriverDirectory(final String name, final Path real, final LockedFile lock)
    {
        this.name = name;
        this.real = real;
        this.lock = lock;
    }

    /** Builds a name from Aeron's default directory, a mark of Ukehi, and a purpose. */
    public static String nameOf(final String aeronDirectoryName, final String what)
    {
        return aeronDirectoryName + MARK + what;
    }

    /** Whether a name has the mark of {@link #nameOf}. That does not show who has made the directory. */
    public static boolean hasMark(final String name)
    {
        return new File(name).getName().contains(MARK);
    }

    /**
     * Creates a directory that no other process uses.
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
     * Creates a directory that has the same name at each start. If another user has that name, or a living process, as
     * in a container that shares this one's memory, the name gets a number. If the shared memory has too little room,
     * as in a container with 64 MiB of it, the directory is among the temporary files, if these can be written and have
     * more room. That is slower, but it works.
     *
     * @param name         of {@link #nameOf}.
     * @param neededLength bytes that the driver may come to need.
     * @return to be closed after the driver.
     * @throws UncheckedIOException if this user can create no directory there.
     */
    public static DriverDirectory open(final String name, final long neededLength)
    {
        final String wanted = choose(name, neededLength);
        IOException failure = null;
        for (int i = 1; i <= MAX_NAMES; i++)
        {
            final long number = i <= COUNTED_NAMES ? i : ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
            try
            {
                return adopt(1 == i ? wanted : wanted + "." + number, true);
            }
            catch (final IOException ex)
            {
                failure = null == failure ? ex : failure;
            }
        }
        throw new UncheckedIOException(FileErrors.explain(failure), failure);
    }

    /**
     * Creates a directory of exactly this name, or deletes the files that an earlier driver has left in it.
     *
     * @param isLocked whether it gets a lock file, so that the next process removes it if this one is killed.
     * @return to be closed after the driver.
     * @throws IOException if it belongs to another user or a living process, or has other files.
     */
    public static DriverDirectory adopt(final String name, final boolean isLocked) throws IOException
    {
        final Path path = Path.of(name).toAbsolutePath();
        FileOwners.refuseIfPlanted(path);
        if (!Files.isDirectory(path.getParent()))
        {
            Files.createDirectories(path.getParent());
        }
        final LockedFile lock = isLocked ? lock(name) : null;
        try
        {
            // The user may name a link. Under a name of Ukehi's own choice, nobody has a reason for one.
            final Path real = !isLocked && Files.isSymbolicLink(path) ? path.toRealPath() : path;
            OwnDirectory.adopt(real);
            OwnDirectory.clear(real, DriverDirectory::isOfDriver);
            try (Stream<Path> files = Files.list(real))
            {
                final Path left = files.filter(file -> !file.endsWith(LOST_AND_FOUND)).findAny().orElse(null);
                if (null != left)
                {
                    throw new FileAlreadyExistsException(left.toString());
                }
            }
            return new DriverDirectory(name, real, lock);
        }
        catch (final IOException | RuntimeException ex)
        {
            unlock(name, lock);
            throw ex;
        }
    }

    private static boolean isOfDriver(final Path relative)
    {
        return DRIVER_FILE.matcher(relative.toString().replace(File.separatorChar, '/')).matches();
    }

    /** A file in a directory that no driver has written, relative to it; null if there is none. */
    public static Path findForeign(final String name)
    {
        return list(new File(name)).filter(file -> !LOST_AND_FOUND.equals(file))
            .flatMap(file -> Stream.concat(
                Stream.of(Path.of(file)), list(new File(name, file)).map(inner -> Path.of(file, inner))))
            .filter(file -> !isOfDriver(file)).findFirst().orElse(null);
    }

    private static Stream<String> list(final File directory)
    {
        return Stream.ofNullable(directory.list()).flatMap(Stream::of);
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

    /**
     * Removes the directories of processes that have ended.
     *
     * @param name of {@link #nameOf}. Directories beside it are removed if they begin with the same default directory.
     *             With any other name nothing is removed.
     */
    public static void removeDead(final String name)
    {
        if (!hasMark(name))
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
                removeIfDead(lockName.substring(0, lockName.length() - LOCK.length()));
            }
        }
        catch (final IOException | DirectoryIteratorException ignore)
        {
            // The next process tries again. Until then the directory only takes memory.
        }
    }

    /** As {@link #removeDead}, for only this directory. */
    public static void removeIfDead(final String name)
    {
        try
        {
            new DriverDirectory(name, Path.of(name).toAbsolutePath(), lockExisting(Path.of(name + LOCK))).close();
        }
        catch (final IOException ignore)
        {
            // A living process or another user has it, or it was removed at this moment.
        }
    }

    private static LockedFile lock(final String name) throws IOException
    {
        final Path path = Path.of(name + LOCK);
        // A user who can read the file can also lock it, and the directory would then seem alive for ever.
        LockedFile.createIfAbsent(path, path.getFileSystem().supportedFileAttributeViews().contains("posix") ?
            new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(Set.of(
                PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE))} : new FileAttribute<?>[0]);
        return lockExisting(path);
    }

    private static LockedFile lockExisting(final Path path) throws IOException
    {
        if (!FileOwners.isOwn(path) || !Files.isRegularFile(path, NOFOLLOW_LINKS))
        {
            throw new IOException(path + " is no file of this user");
        }
        final LockedFile lock = LockedFile.open(path);
        // Another process may have removed this file with the dead directory meanwhile.
        if (null == lock || !lock.isAt(path))
        {
            CloseHelper.quietClose(lock);
            throw new IOException("a living process has locked " + path);
        }
        return lock;
    }

    private static void unlock(final String name, final LockedFile lock)
    {
        if (null != lock)
        {
            OwnDirectory.delete(Path.of(name + LOCK));
            CloseHelper.quietClose(lock);
        }
    }

    /** Where the driver has its files. */
    public String name()
    {
        return name;
    }

    /** Deletes the driver's files, and the directory if that leaves it empty. Ends the lock. Idempotent. */
    @Override
    public void close()
    {
        if (!isClosed.compareAndSet(false, true))
        {
            return;
        }
        if (real.equals(Path.of(name).toAbsolutePath()))
        {
            OwnDirectory.delete(real, DriverDirectory::isOfDriver);
        }
        else
        {
            // The link that the user has named must still lead to a directory at the next start.
            OwnDirectory.clear(real, DriverDirectory::isOfDriver);
        }
        unlock(name, lock);
    }
}
