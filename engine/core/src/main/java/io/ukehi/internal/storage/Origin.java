package io.ukehi.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;

/**
 * Tells a data directory from a copy of all its files. {@link Seal} tells it if a copy has replaced only some. An image
 * of the whole file system looks like the original.
 */
public final class Origin
{
    private Origin()
    {
    }

    /**
     * A number that stays when the directory is renamed, mounted elsewhere or given to another owner. It is made of the
     * lock file's inode and time of creation, because a file system soon uses an inode again. Some JDKs report the last
     * modification instead, but nobody writes to this file.
     *
     * @return 0 if the file system does not say.
     */
    public static long of(final Path directory)
    {
        return stampOf(directory.resolve(FileStorage.LOCK_FILE));
    }

    static long stampOf(final Path path)
    {
        try
        {
            final Map<String, Object> file = Files.readAttributes(path, "unix:ino,creationTime");
            return Long.reverse((Long)file.get("ino")) ^ ((FileTime)file.get("creationTime")).toMillis();
        }
        catch (final IOException | UnsupportedOperationException ex)
        {
            return 0;
        }
    }
}
