package io.ukehi.internal.os;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A file with a lock that excludes all other users on the machine, also in this process.
 * <p>
 * The lock of a process on a file ends as soon as the process closes <em>any</em> descriptor of that file, also one
 * that was opened just to see whether the file is locked (POSIX, {@code fcntl}). So a file is registered here before it
 * is opened, and a second user in the process is refused before it opens the file. Any thread.
 */
public final class LockedFile implements AutoCloseable
{
    /** Keys of the locked files. The file system gives all paths to a file the same key. */
    private static final Set<Object> HELD = ConcurrentHashMap.newKeySet();

    /** Files that other code in this process has locked without this class. Closing them would release those locks. */
    private static final Queue<FileChannel> NEVER_CLOSED = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final Object key;
    private final FileChannel channel;

    private LockedFile(final Object key, final FileChannel channel)
    {
        this.key = key;
        this.channel = channel;
    }

    /**
     * Opens a file for reading and writing, and locks it.
     *
     * @param path of a file that exists.
     * @return null if it is in use, by this process or another one.
     * @throws IOException if it cannot be opened or locked.
     */
    public static LockedFile open(final Path path) throws IOException
    {
        final Object key = keyOf(path);
        if (!HELD.add(key))
        {
            return null;
        }
        FileChannel locked = null;
        try
        {
            locked = lock(FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
        }
        finally
        {
            if (null == locked)
            {
                HELD.remove(key);
            }
        }
        return null == locked ? null : new LockedFile(key, locked);
    }

    /** As {@link #open(Path)}, but creates an empty file if there is none. */
    public static LockedFile create(final Path path) throws IOException
    {
        try
        {
            Files.createFile(path);
        }
        catch (final FileAlreadyExistsException ignore)
        {
            // The file was not opened, so no lock on it has ended.
        }
        return open(path);
    }

    private static FileChannel lock(final FileChannel channel) throws IOException
    {
        try
        {
            if (null != channel.tryLock())
            {
                return channel;
            }
        }
        catch (final OverlappingFileLockException ex)
        {
            NEVER_CLOSED.add(channel);
            return null;
        }
        catch (final IOException ex)
        {
            channel.close();
            throw ex;
        }
        channel.close();
        return null;
    }

    private static Object keyOf(final Path path) throws IOException
    {
        final Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        return null == key ? path.toRealPath() : key;
    }

    /** Whether the file still has this name. If another process has removed it, its lock protects nothing. */
    public boolean isAt(final Path path) throws IOException
    {
        return key.equals(keyOf(path));
    }

    public FileChannel channel()
    {
        return channel;
    }

    /** Closes the file, which ends the lock. Idempotent. */
    @Override
    public void close() throws IOException
    {
        if (isClosed.compareAndSet(false, true))
        {
            try
            {
                channel.close();
            }
            finally
            {
                HELD.remove(key);
            }
        }
    }
}
