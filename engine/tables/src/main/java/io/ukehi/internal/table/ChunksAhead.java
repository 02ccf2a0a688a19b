package io.ukehi.internal.table;

import java.nio.ByteBuffer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import org.agrona.BufferUtil;

/**
 * Allocates direct memory for chunks, always in advance. The JVM clears new memory, which touches each page for the
 * first time. For 2 MiB that takes 0.3 ms, and on some virtual machines 10 ms. So while a chunk is being filled,
 * another thread prepares the next one. If it is late, or has found no memory, the caller allocates.
 */
final class ChunksAhead
{
    private FutureTask<ByteBuffer> next;

    /**
     * @param length     of the result if none was prepared.
     * @param nextLength of the memory to prepare for the next call.
     */
    ByteBuffer take(final int length, final int nextLength)
    {
        final ByteBuffer prepared = null == next ? null : takeNext();
        final ByteBuffer chunk = null == prepared ? ByteBuffer.allocateDirect(length) : prepared;
        next = new FutureTask<>(() -> ByteBuffer.allocateDirect(nextLength));
        ForkJoinPool.commonPool().execute(next);
        return chunk;
    }

    /** Whether the other thread still has to prepare the next chunk. */
    boolean isPreparing()
    {
        return null != next && !next.isDone();
    }

    /** Frees the chunk that is prepared. The garbage collector may have no reason to run for a long time. */
    void close()
    {
        BufferUtil.free(null == next ? null : takeNext());
        next = null;
    }

    /** Null if there was no memory. */
    private ByteBuffer takeNext()
    {
        // Does nothing if the other thread has begun.
        next.run();
        boolean isInterrupted = false;
        try
        {
            while (true)
            {
                try
                {
                    return next.get();
                }
                catch (final InterruptedException ignore)
                {
                    isInterrupted = true;
                }
            }
        }
        catch (final ExecutionException ignore)
        {
            return null;
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }
}
