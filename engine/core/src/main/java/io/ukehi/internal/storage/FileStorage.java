package io.ukehi.internal.storage;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.LockedFile;
import io.ukehi.internal.os.Platform;
import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * A {@link Storage} on a directory of a local file system. Holds a lock on the directory for as long as it is open, so
 * that two processes never write to one log.
 */
public final class FileStorage implements Storage
{
    public static final String LOCK_FILE = "lock";

    private static final String DENIED = "permission denied. Run this as the member's user, and give that user the " +
        "data directory with all its files (chown -R)";

    private final Path directory;
    private final File directoryFile;
    /** Null where a directory cannot be opened. */
    private final FileChannel directoryChannel;
    private final LockedFile lock;
    private final StagingPool staging;

    private FileStorage(final Path directory, final FileChannel directoryChannel, final LockedFile lock)
    {
        this.directory = directory;
        this.directoryFile = directory.toFile();
        this.directoryChannel = directoryChannel;
        this.lock = lock;
        this.staging = new StagingPool(directory);
    }

    /**
     * Opens a directory, creates it if necessary, locks it, and closes its data to other users.
     *
     * @throws StorageException if it cannot be used, or is in use by another process or another node of this one.
     */
    public static FileStorage open(final Path directory)
    {
        LockedFile lock = null;
        try
        {
            FileOwners.refuseIfPlanted(directory);
            createDurably(directory.toAbsolutePath().normalize());
            lock = LockedFile.create(directory.resolve(LOCK_FILE));
            if (null == lock)
            {
                throw new StorageException("data directory " + directory + " is in use by another node: " +
                    "stop that node, or give each member its own ukehi.data.dir");
            }
            DataRights.close(directory);
            return new FileStorage(directory, openDirectory(directory), lock);
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(lock);
            throw new StorageException("cannot use " + directory + " as data directory: " +
                (ex instanceof AccessDeniedException ? ex.getMessage() + ": " + DENIED : FileErrors.explain(ex)), ex);
        }
    }

    /** The files of a directory are lost if its own name is not durable. */
    private static void createDurably(final Path path) throws IOException
    {
        final Path parent = path.getParent();
        if (null != parent && !Files.isDirectory(path))
        {
            createDurably(parent);
            Files.createDirectories(path);
            try (FileChannel channel = openDirectory(parent))
            {
                fsync(channel);
            }
        }
    }

    private static FileChannel openDirectory(final Path path) throws IOException
    {
        return Platform.CAN_FSYNC_DIRECTORIES ? FileChannels.open(path, StandardOpenOption.READ) : null;
    }

    private static void fsync(final FileChannel ofDirectory) throws IOException
    {
        if (null != ofDirectory)
        {
            ofDirectory.force(true);
        }
    }

    /**
     * Locks a directory for reading, without changing anything in it.
     *
     * @return null if it has no lock file or the medium is read-only. Then no node is using it either.
     * @throws StorageException if it is in use.
     */
    public static LockedFile lockForReading(final Path directory)
    {
        final LockedFile lock;
        try
        {
            lock = LockedFile.open(directory.resolve(LOCK_FILE));
        }
        catch (final IOException ex)
        {
            return null;
        }
        if (null == lock)
        {
            throw new StorageException(directory + " is in use by a node: stop it first");
        }
        return lock;
    }

    @Override
    public String[] list()
    {
        return list(directory);
    }

    /** A large snapshot has thousands of files, so the list would take long. An error does not mean "no". */
    @Override
    public boolean exists(final String name)
    {
        return !Files.notExists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public long freeLength()
    {
        // Both are 0 after an error, and on a file system that does not count its blocks.
        final long length = directoryFile.getUsableSpace();
        return 0 == length && 0 == directoryFile.getTotalSpace() ? Long.MAX_VALUE : length;
    }

    @Override
    public long totalLength()
    {
        final long length = directoryFile.getTotalSpace();
        return 0 == length ? Long.MAX_VALUE : length;
    }

    /** Names of the files in a directory, sorted. */
    static String[] list(final Path directory)
    {
        try (Stream<Path> files = Files.list(directory))
        {
            return files.map(path -> path.getFileName().toString()).sorted().toArray(String[]::new);
        }
        catch (final IOException ex)
        {
            throw failure("list", directory, ex);
        }
    }

    @Override
    public StorageFile create(final String name, final int length, final Mapping mapping)
    {
        final Path path = directory.resolve(name);
        try
        {
            return Mapping.PRIVATE == mapping ? MappedFile.create(path, length) :
                StagedFile.create(path, length, mapping, staging);
        }
        catch (final FileAlreadyExistsException ex)
        {
            // The file is not ours, and may be the only copy of its data.
            throw failure("create", path, ex);
        }
        catch (final IOException ex)
        {
            try
            {
                Files.deleteIfExists(path);
            }
            catch (final IOException suppressed)
            {
                ex.addSuppressed(suppressed);
            }
            throw failure("create", path, ex);
        }
    }

    @Override
    public StorageFile open(final String name, final Mapping mapping)
    {
        final Path path = directory.resolve(name);
        try
        {
            return LoadedFile.open(path, mapping, staging);
        }
        catch (final IOException ex)
        {
            throw failure("open", path, ex);
        }
    }

    @Override
    public void rename(final String from, final String to)
    {
        try
        {
            Files.move(directory.resolve(from), directory.resolve(to),
                StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        catch (final IOException ex)
        {
            throw failure("rename", directory.resolve(from), ex);
        }
    }

    @Override
    public StorageFile recycle(final String from, final String to, final int length, final Mapping mapping)
    {
        clearHeader(directory.resolve(from));
        rename(from, to);
        final Path path = directory.resolve(to);
        try
        {
            return StagedFile.recycle(path, length, mapping, staging);
        }
        catch (final IOException ex)
        {
            throw failure("open", path, ex);
        }
    }

    /** Makes only the header durable. An fsync of the file would also write everything else that was never fsynced. */
    private static void clearHeader(final Path path)
    {
        try (FileChannel channel = FileChannels.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC))
        {
            final ByteBuffer zeros = ByteBuffer.allocate(StorageFile.PAGE_LENGTH);
            while (zeros.hasRemaining())
            {
                channel.write(zeros, zeros.position());
            }
        }
        catch (final IOException ex)
        {
            throw failure("clear", path, ex);
        }
    }

    @Override
    public void delete(final String name)
    {
        try
        {
            Files.delete(directory.resolve(name));
        }
        catch (final IOException ex)
        {
            throw failure("delete", directory.resolve(name), ex);
        }
    }

    @Override
    public boolean deletePart(final String name, final int maxBytes)
    {
        final Path path = directory.resolve(name);
        try (FileChannel channel = FileChannels.open(path, StandardOpenOption.WRITE))
        {
            final long length = channel.size();
            if (length > maxBytes)
            {
                channel.truncate(length - maxBytes);
                channel.force(true);
                return false;
            }
            Files.delete(path);
            // This frees the last blocks of the file, like those before.
            channel.force(true);
            return true;
        }
        catch (final IOException ex)
        {
            throw failure("delete", path, ex);
        }
    }

    @Override
    public void fsyncDirectory()
    {
        try
        {
            fsync(directoryChannel);
        }
        catch (final IOException ex)
        {
            throw failure("fsync", directory, ex);
        }
    }

    /** The exception for a failed operation. A full disk has its own. */
    static StorageException failure(final String operation, final Path path, final IOException cause)
    {
        if (cause instanceof AccessDeniedException)
        {
            // Its message is only the name of the file.
            return new StorageException("cannot " + operation + " " + path + ": " + DENIED, cause);
        }
        final String message = "cannot " + operation + " " + path + ": " + FileErrors.explain(cause);
        return isFull(path, String.valueOf(cause.getMessage())) ?
            new StorageFullException(message, cause) : new StorageException(message, cause);
    }

    /**
     * Java gives no error number, and the system's message may be in any language. So the free space is checked, too.
     */
    private static boolean isFull(final Path path, final String reason)
    {
        if (reason.contains("No space left on device") || reason.contains("Disk quota exceeded"))
        {
            return true;
        }
        try
        {
            return Files.getFileStore(path.toAbsolutePath().getParent()).getUsableSpace() < StorageFile.PAGE_LENGTH;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(staging, directoryChannel, lock);
    }
}
