package io.ukehi.internal.storage;

import io.ukehi.log.StorageException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A data directory whose changes stay in memory. The real files are only read. It shows what an operation would do to
 * the directory. One thread.
 */
public final class ScratchStorage implements Storage
{
    private final Storage base;
    private final TreeSet<String> names = new TreeSet<>();
    /** Files that were changed or created here. All others are read from the base. */
    private final Map<String, UnsafeBuffer> changed = new HashMap<>();
    /** The base's names of files that were renamed here, by their new names. A whole log may not fit into memory. */
    private final Map<String, String> renamed = new HashMap<>();

    /** The caller closes the storage below. */
    public ScratchStorage(final Storage base)
    {
        this.base = base;
        names.addAll(List.of(base.list()));
    }

    /** An empty directory. */
    public ScratchStorage()
    {
        this.base = null;
    }

    @Override
    public String[] list()
    {
        return names.toArray(String[]::new);
    }

    @Override
    public StorageFile create(final String name, final int length, final Mapping mapping)
    {
        if (!names.add(name))
        {
            throw new StorageException("the file \"" + name + "\" exists");
        }
        changed.put(name, new UnsafeBuffer(ByteBuffer.allocateDirect(length)));
        return new ScratchFile(name, changed.get(name));
    }

    @Override
    public StorageFile open(final String name, final Mapping mapping)
    {
        if (!names.contains(name))
        {
            throw new StorageException("there is no file \"" + name + "\"");
        }
        if (!changed.containsKey(name))
        {
            if (Mapping.READ_ONLY == mapping && !renamed.containsKey(name))
            {
                return base.open(name, mapping);
            }
            load(name);
        }
        return new ScratchFile(name, changed.get(name));
    }

    private void load(final String name)
    {
        try (StorageFile file = base.open(renamed.getOrDefault(name, name), Mapping.READ_ONLY))
        {
            final UnsafeBuffer copy = new UnsafeBuffer(ByteBuffer.allocateDirect(file.length()));
            copy.putBytes(0, file.buffer(), 0, file.length());
            changed.put(name, copy);
        }
    }

    @Override
    public void rename(final String from, final String to)
    {
        final UnsafeBuffer bytes = changed.remove(from);
        changed.compute(to, (name, replaced) -> bytes);
        renamed.put(to, Objects.requireNonNullElse(renamed.remove(from), from));
        names.remove(from);
        names.add(to);
    }

    @Override
    public void delete(final String name)
    {
        names.remove(name);
        changed.remove(name);
    }

    @Override
    public void fsyncDirectory()
    {
    }

    @Override
    public void close()
    {
        changed.clear();
    }

    /** The buffer is the file, so writes and fsyncs do nothing. */
    private record ScratchFile(String name, UnsafeBuffer buffer) implements StorageFile
    {
        @Override
        public int length()
        {
            return buffer.capacity();
        }

        @Override
        public int allocate(final int maxBytes)
        {
            return 0;
        }

        @Override
        public void write(final int offset, final int length)
        {
        }

        @Override
        public void writeAhead(final int offset, final ByteBuffer source)
        {
            throw new UnsupportedOperationException("a file in memory has no bytes beside those of its buffer");
        }

        @Override
        public void fsync()
        {
        }

        @Override
        public void close()
        {
        }
    }
}
