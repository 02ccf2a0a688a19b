package io.ukehi.internal.os;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Objects;

/** Java's messages about files often hold only the file's name. This class adds the cause. */
public final class FileErrors
{
    private FileErrors()
    {
    }

    public static String explain(final IOException failure)
    {
        return switch (failure)
        {
            case final NoSuchFileException missing ->
                unlessBrokenLink(missing, "there is no file or directory " + missing.getFile());
            case final AccessDeniedException denied -> "no permission to read or write " + denied.getFile();
            case final FileAlreadyExistsException taken ->
                unlessBrokenLink(taken, taken.getFile() + " is in the way: remove it, or choose another name");
            case final NotDirectoryException plain -> plain.getFile() + " is no directory";
            default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    }

    private static String unlessBrokenLink(final FileSystemException failure, final String otherwise)
    {
        return null == failure.getFile() ? otherwise : unlessBrokenLink(Path.of(failure.getFile()), otherwise);
    }

    /** The message about a path that is missing: the given one, unless a link on the path leads to nothing. */
    public static String unlessBrokenLink(final Path path, final String otherwise)
    {
        return Objects.requireNonNullElse(brokenLink(path), otherwise);
    }

    /**
     * Says so if a part of a path is a link to nothing, and returns null otherwise. Such a path seems to be missing or
     * in the way, but its data is usually on a disk that is not mounted. A new directory in its place would be empty.
     */
    private static String brokenLink(final Path path)
    {
        for (Path part = path.toAbsolutePath(); null != part && !Files.exists(part); part = part.getParent())
        {
            try
            {
                if (Files.isSymbolicLink(part) && Files.notExists(part))
                {
                    return part + " is a link to " + Files.readSymbolicLink(part) +
                        ", which does not exist: mount its disk, or correct the link";
                }
            }
            catch (final IOException ignore)
            {
                // Somebody has just removed the link.
            }
        }
        return null;
    }

    /** Throws if a link on a path leads to nothing. */
    public static void refuseBrokenLink(final Path path) throws IOException
    {
        final String link = brokenLink(path);
        if (null != link)
        {
            throw new IOException(link);
        }
    }
}
