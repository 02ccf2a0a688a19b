package io.ukehi.internal.aeron.socket;

import java.util.ArrayDeque;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * The commands for a conductor of Aeron 1.52. The queue knows which streams were accepted and have no file yet.
 * Without that, all requests of a burst would find the same free shared memory.
 * <p>
 * The conductor polls only when it has finished the command before. Driver's thread.
 */
final class ConductorQueue extends ManyToOneConcurrentLinkedQueue<Runnable>
{
    /** @param command its number, from 1. */
    private record Opening(long command, long length)
    {
    }

    private final ArrayDeque<Opening> openings = new ArrayDeque<>();
    private long offeredCount;
    private long takenCount;
    private long openingLength;

    @Override
    public boolean offer(final Runnable command)
    {
        offeredCount++;
        return super.offer(command);
    }

    @Override
    public Runnable poll()
    {
        while (!openings.isEmpty() && openings.peekFirst().command <= takenCount)
        {
            openingLength -= openings.removeFirst().length;
        }
        final Runnable command = super.poll();
        takenCount += null == command ? 0 : 1;
        return command;
    }

    long offeredCount()
    {
        return offeredCount;
    }

    /** The latest command opens a stream of so many bytes. */
    void onOpening(final long length)
    {
        openings.addLast(new Opening(offeredCount, length));
        openingLength += length;
    }

    int openingCount()
    {
        return openings.size();
    }

    long openingLength()
    {
        return openingLength;
    }
}
