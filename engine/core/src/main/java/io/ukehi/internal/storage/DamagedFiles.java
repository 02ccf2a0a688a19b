package io.ukehi.internal.storage;

import io.ukehi.log.StorageFullException;
import java.util.ArrayList;
import java.util.List;

/**
 * Sets damaged files aside as {@code damaged-<n>-<name>}, for a later examination. No node reads or deletes them.
 * Everything is durable on return.
 */
public final class DamagedFiles
{
    private static final String PREFIX = "damaged-";

    private final Storage storage;
    private final List<String> names = new ArrayList<>();
    private final int number;

    /** Finds a number for what is to be set aside now. */
    public DamagedFiles(final Storage storage)
    {
        this.storage = storage;
        int highest = 0;
        for (final String name : storage.list())
        {
            highest = Math.max(highest, numberOf(name));
        }
        number = highest + 1;
    }

    /** The number in a name; 0 if the file was not set aside here. */
    private static int numberOf(final String name)
    {
        final int end = name.indexOf('-', PREFIX.length());
        if (!name.startsWith(PREFIX) || end < 0)
        {
            return 0;
        }
        final String digits = name.substring(PREFIX.length(), end);
        return !digits.isEmpty() && digits.length() < 10 && digits.chars().allMatch(c -> c >= '0' && c <= '9') ?
            Integer.parseInt(digits) : 0;
    }

    private String nameOf(final String name)
    {
        return PREFIX + number + "-" + name;
    }

    /** Copies a file whose beginning the log still needs. */
    public void copy(final StorageFile source)
    {
        final String name = nameOf(source.name());
        try (StorageFile target = storage.create(name, source.length(), Storage.Mapping.PRIVATE))
        {
            target.allocate(source.length());
            target.buffer().putBytes(0, source.buffer(), 0, source.length());
            target.write(0, source.length());
            target.fsync();
        }
        catch (final StorageFullException ex)
        {
            storage.delete(name);
            throw ex;
        }
        storage.fsyncDirectory();
        names.add(name);
    }

    /** Renames a file that the log no longer needs. */
    public void rename(final String name)
    {
        storage.rename(name, nameOf(name));
        storage.fsyncDirectory();
        names.add(nameOf(name));
    }

    /** The new names of all files. */
    public List<String> names()
    {
        return List.copyOf(names);
    }
}
