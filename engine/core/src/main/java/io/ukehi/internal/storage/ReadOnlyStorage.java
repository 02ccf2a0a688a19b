package io.ukehi.internal.storage;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory whose files can be read and nothing else. Takes no lock and leaves no trace. */
public final class ReadOnlyStorage implements Storage
{
    private final Path directory;

    /**
     * On a directory that exists.
     *
     * @throws StorageException if it does not.
     */
    public ReadOnlyStorage(final Path directory)
    {
        if (!Files.isDirectory(directory))
        {
            throw new StorageException(FileErrors.unlessBrokenLink(directory, directory + " is not a directory"));
        }
        this.directory = directory;
    }

    /**
     * Whether a directory exists that a member may lack, such as that of its snapshots.
     *
     * @throws StorageException if it is a link to nothing, because its files may then be on a disk that is not mounted.
     */
    public static boolean isPresent(final Path directory)
    {
        try
        {
            FileErrors.refuseBrokenLink(directory);
            return Files.isDirectory(directory);
        }
        catch (final IOException ex)
        {
            throw new StorageException(ex.getMessage(), ex);
        }
    }

    @Override
    public String[] list()
    {
        return FileStorage.list(directory);
    }

    @Override
    public StorageFile open(final String name, final Mapping mapping)
    {
        try
        {
            return LoadedFile.open(directory.resolve(name), Mapping.READ_ONLY, null);
        }
        catch (final IOException ex)
        {
            throw FileStorage.failure("open", directory.resolve(name), ex);
        }
    }

    @Override
    public StorageFile create(final String name, final int length, final Mapping mapping)
    {
        throw refusal();
    }

    @Override
    public void rename(final String from, final String to)
    {
        throw refusal();
    }

    @Override
    public void delete(final String name)
    {
        throw refusal();
    }

    @Override
    public void fsyncDirectory()
    {
        throw refusal();
    }

    private UnsupportedOperationException refusal()
    {
        return new UnsupportedOperationException(directory + " is open only for reading");
    }

    @Override
    public void close()
    {
    }
}
