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
 */
public final class Seal
{
    /** Name in the data directory. */
    public static final String FILE_NAME = "seal";

    private final Path path;

    public Seal(final Path directory)
    {
        path = directory.resolve(FILE_NAME);
    }

    /** Whether the file has the content of another one. */
    public boolean isBroken()
    {
        try
        {
            final byte[] content = Files.readAllBytes(path);
            final long stamp = Long.BYTES == content.length ? ByteBuffer.wrap(content).getLong() : 0;
            return 0 != stamp && stamp != Origin.stampOf(path);
        }
        catch (final IOException missing)
        {
            return false;
        }
    }

    /** Replaces the file, after the member has recorded what the old one showed. */
    public void renew()
    {
        final Path draft = path.resolveSibling(FILE_NAME + ".new");
        try
        {
            Files.deleteIfExists(draft);
            try (FileChannel file = FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))
            {
                final FileTime created = Files.getLastModifiedTime(draft);
                file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, Origin.stampOf(draft)));
                // Some JDKs report the last modification as the time of creation.
                Files.getFileAttributeView(draft, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(created, null, null);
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
