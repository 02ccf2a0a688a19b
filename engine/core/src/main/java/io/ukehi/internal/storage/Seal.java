package io.ukehi.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;

/**
 * Shows that an older copy was put back into a data directory. The file {@code seal} holds its own inode and time of
 * creation, and the member keeps replacing it by a new one. A tool that brings the old content back either creates a
 * file or overwrites a newer one. Either way, the content no longer fits the file.
 * <p>
 * The file is not synced, because that would delay the log's fsyncs. After a power loss it may be empty or have zeros,
 * and then says nothing.
 * <p>
 * A copy from before the first seal has none. So that it shows too, the file {@code lock} gets one byte before that
 * seal. A tool then either replaces that file, which changes the {@link Origin}, or empties it beside a seal.
 */
public final class Seal
{
    /** Name in the data directory. */
    public static final String FILE_NAME = "seal";

    private final Path path;
    private final Path lock;

    public Seal(final Path directory)
    {
        path = directory.resolve(FILE_NAME);
        lock = directory.resolve(FileStorage.LOCK_FILE);
    }

    /** Whether {@link #markLock()} is due. */
    public boolean isLockEmpty()
    {
        return 0 == lock.toFile().length();
    }

    /** Call it while this process does not hold the lock, because closing any descriptor of a file releases that. */
    public void markLock()
    {
        try (FileChannel file = FileChannel.open(lock, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS))
        {
            if (isBroken())
            {
                // The empty lock is the only sign of the copy, and this start may fail before it has recorded that.
                Files.write(path, ByteBuffer.allocate(Long.BYTES).putLong(~Origin.stampOf(path)).array(),
                    StandardOpenOption.WRITE, StandardOpenOption.SYNC, LinkOption.NOFOLLOW_LINKS);
            }
            final FileTime created = Files.getLastModifiedTime(lock);
            // A user who may not set the time must fail before the write has changed it.
            keepTime(lock, created);
            file.write(ByteBuffer.wrap(new byte[]{'\n'}));
            keepTime(lock, created);
            file.force(true);
        }
        catch (final IOException ignored)
        {
            // The disk is full, or the file is another user's, so the directory stays without a seal.
        }
    }

    /** Some JDKs report the last modification as the time of creation. */
    private static void keepTime(final Path file, final FileTime created) throws IOException
    {
        Files.getFileAttributeView(file, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setTimes(created, null, null);
    }

    /** Whether the file has the content of another one, or the lock is from before it. */
    public boolean isBroken()
    {
        try
        {
            final byte[] content = Files.readAllBytes(path);
            final long stamp = Long.BYTES == content.length ? ByteBuffer.wrap(content).getLong() : 0;
            return isLockEmpty() || 0 != stamp && stamp != Origin.stampOf(path);
        }
        catch (final IOException missing)
        {
            return false;
        }
    }

    /** Replaces the file, after the member has recorded what the old one showed. */
    public void renew()
    {
        if (isLockEmpty())
        {
            path.toFile().delete();
            return;
        }
        final Path draft = path.resolveSibling(FILE_NAME + ".new");
        try
        {
            Files.deleteIfExists(draft);
            try (FileChannel file = FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))
            {
                final FileTime created = Files.getLastModifiedTime(draft);
                file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, Origin.stampOf(draft)));
                keepTime(draft, created);
            }
            Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
        }
        catch (final IOException ignored)
        {
            // A member on a full disk must go on. A whole seal still shows the copies from before it.
            if (isBroken())
            {
                path.toFile().delete();
            }
        }
    }
}
