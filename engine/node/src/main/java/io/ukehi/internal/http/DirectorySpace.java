package io.ukehi.internal.http;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * The space of a directory and its file system, in bytes.
 *
 * @param usedLength  the length of the directory's files.
 * @param freeLength  the space that this process may still use.
 * @param totalLength the size of the file system.
 */
public record DirectorySpace(long usedLength, long freeLength, long totalLength)
{
    /** Reads the present values; null if the directory cannot be read. */
    public static DirectorySpace of(final Path directory)
    {
        try
        {
            final FileStore store = Files.getFileStore(directory);
            return new DirectorySpace(lengthOf(directory), store.getUsableSpace(), store.getTotalSpace());
        }
        catch (final IOException ignore)
        {
            return null;
        }
    }

    private static long lengthOf(final Path directory) throws IOException
    {
        final long[] length = {0};
        Files.walkFileTree(directory, new SimpleFileVisitor<>()
        {
            @Override
            public FileVisitResult visitFile(final Path file, final BasicFileAttributes attributes)
            {
                length[0] += attributes.size();
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(final Path file, final IOException ex)
            {
                // The node removes files at any time.
                return FileVisitResult.CONTINUE;
            }
        });
        return length[0];
    }
}
