package io.ukehi.internal.cli.trial;

import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.LockedFile;
import io.ukehi.internal.os.OwnDirectory;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A directory for temporary clusters. The user names it and the command empties it. So it deletes only files that an
 * earlier command of this kind has left, which its lock file shows, and never those of a command that still runs.
 */
public final class ScratchDirectory implements AutoCloseable
{
    public static final String LOCK_FILE = "ukehi-scratch.lock";

    private final Path path;
    private final LockedFile lock;
    private boolean isKept;

    private ScratchDirectory(final Path path, final LockedFile lock)
    {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Opens the directory and empties it.
     *
     * @throws IllegalStateException if it holds other files, or if another command uses it.
     */
    public static ScratchDirectory open(final Path path) throws IOException
    {
        FileOwners.refuseIfPlanted(path);
        if (Files.exists(path) && !Files.isDirectory(path))
        {
            throw new IllegalStateException("--directory: " + path + " is a file: name an empty or a new directory");
        }
        if (Files.exists(path) && !isScratch(path))
        {
            throw new IllegalStateException(
                "--directory: " + path + " holds files of others: name an empty or a new directory");
        }
        Files.createDirectories(path);
        final LockedFile lock = LockedFile.create(path.resolve(LOCK_FILE));
        if (null == lock)
        {
            throw new IllegalStateException("--directory: another command works in " + path + ": name another");
        }
        final ScratchDirectory directory = new ScratchDirectory(path, lock);
        directory.clear();
        return directory;
    }

    private static boolean isScratch(final Path path) throws IOException
    {
        if (!Files.isDirectory(path))
        {
            return false;
        }
        final List<Path> files = list(path);
        return files.isEmpty() || FileOwners.isOwn(path.resolve(LOCK_FILE));
    }

    private static List<Path> list(final Path path) throws IOException
    {
        try (Stream<Path> files = Files.list(path))
        {
            return files.toList();
        }
    }

    /** Deletes the lock file last: without it, the next command could not tell whose files the others are. */
    private void clear() throws IOException
    {
        for (final Path file : list(path))
        {
            if (!file.endsWith(LOCK_FILE) && !OwnDirectory.delete(file))
            {
                throw new IOException("cannot delete " + file + ", which has files of another user, or in use");
            }
        }
    }

    public Path path()
    {
        return path;
    }

    /** Releases the directory. Its files stay until the next command uses it. */
    public void keep()
    {
        isKept = true;
    }

    @Override
    public void close() throws IOException
    {
        try (lock)
        {
            if (!isKept)
            {
                clear();
                Files.delete(path.resolve(LOCK_FILE));
                Files.delete(path);
            }
        }
        catch (final DirectoryNotEmptyException ex)
        {
            // Another program has created a file there meanwhile.
        }
    }
}
