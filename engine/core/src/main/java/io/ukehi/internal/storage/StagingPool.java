package io.ukehi.internal.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;

/** Keeps {@link StagingMemory} that no file uses now. Any thread. */
final class StagingPool implements AutoCloseable
{
    /** Name of the file while memory is allocated. If a process dies meanwhile, the next allocation removes it. */
    static final String FILE_NAME = "staging";

    /** For the active segment, the next one, and the one before until it is mapped for reading. */
    private static final int CAPACITY = 4;

    private final Path path;
    private final ManyToManyConcurrentArrayQueue<StagingMemory> free = new ManyToManyConcurrentArrayQueue<>(CAPACITY);
    private volatile boolean isClosed;

    StagingPool(final Path directory)
    {
        path = directory.resolve(FILE_NAME);
    }

    /** Memory of this length with unknown content. */
    StagingMemory take(final int length) throws IOException
    {
        for (StagingMemory memory = free.poll(); null != memory; memory = free.poll())
        {
            if (memory.length() == length)
            {
                return memory;
            }
            memory.close();
        }
        return StagingMemory.create(path, length);
    }

    void give(final StagingMemory memory)
    {
        if (isClosed || !free.offer(memory))
        {
            memory.close();
        }
        else if (isClosed)
        {
            release();
        }
    }

    private void release()
    {
        for (StagingMemory memory = free.poll(); null != memory; memory = free.poll())
        {
            CloseHelper.quietClose(memory);
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        release();
    }
}
