package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;

/**
 * A directory in memory, in which everything that makes bytes durable waits for a {@link ModelledDisk}.
 * <p>
 * It implements Ukehi's own interface to its files, so it needs no native library, and no other system can run on it.
 */
record ModelledStorage(Storage files, ModelledDisk disk) implements Storage
{
    @Override
    public String[] list()
    {
        return files.list();
    }

    @Override
    public StorageFile create(final String name, final int length, final Mapping mapping)
    {
        return new ModelledFile(files.create(name, length, mapping), disk, !mapping.isUnsynced());
    }

    @Override
    public StorageFile open(final String name, final Mapping mapping)
    {
        return new ModelledFile(files.open(name, mapping), disk, false);
    }

    @Override
    public void rename(final String from, final String to)
    {
        files.rename(from, to);
    }

    @Override
    public void delete(final String name)
    {
        files.delete(name);
    }

    @Override
    public boolean deletePart(final String name, final int maxBytes)
    {
        disk.fsync(1);
        return files.deletePart(name, maxBytes);
    }

    @Override
    public StorageFile recycle(final String from, final String to, final int length, final Mapping mapping)
    {
        disk.fsync(1);
        return new ModelledFile(files.recycle(from, to, length, mapping), disk, false);
    }

    @Override
    public void fsyncDirectory()
    {
        disk.fsync(1);
    }

    @Override
    public void close()
    {
        files.close();
    }
}
