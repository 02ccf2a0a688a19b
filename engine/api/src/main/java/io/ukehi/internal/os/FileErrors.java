package io.ukehi.internal.os;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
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
            case final NoSuchFileException missing -> "there is no file or directory " + missing.getFile();
            case final AccessDeniedException denied -> "no permission to read or write " + denied.getFile();
            case final FileAlreadyExistsException taken ->
                taken.getFile() + " is in the way: remove it, or choose another name";
            case final NotDirectoryException plain -> plain.getFile() + " is no directory";
            default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    }
}
