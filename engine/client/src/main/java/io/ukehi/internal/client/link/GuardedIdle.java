package io.ukehi.internal.client.link;

import io.ukehi.internal.thread.ResetByWork;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.IdleStrategy;

/**
 * The idle strategy of a port, for a thread that does not have the client's turn. That strategy uses the port's sockets
 * and shared memory, so a close waits until no thread is in it, and none enters it afterwards.
 * <p>
 * It takes no turn, because a thread may call the client while another one idles. A loop that finds work in each poll
 * only reads a field here.
 */
final class GuardedIdle implements ResetByWork
{
    private final ClientPort port;
    private final IdleStrategy ofPort;
    private final IdleStrategy afterEnd;
    private final AtomicInteger insideCount = new AtomicInteger();
    private volatile boolean hasEnded;
    private boolean hasIdled;

    /** @param afterEnd must not use the port. */
    GuardedIdle(final ClientPort port, final IdleStrategy afterEnd)
    {
        this.port = port;
        this.afterEnd = afterEnd;
        ofPort = port.idleStrategy();
    }

    /** Returns the strategy of the settings itself if the port has no other. */
    IdleStrategy strategy()
    {
        return ofPort == afterEnd ? afterEnd : this;
    }

    @Override
    public void idle()
    {
        hasIdled = true;
        if (!enter())
        {
            afterEnd.idle();
            return;
        }
        try
        {
            ofPort.idle();
        }
        finally
        {
            insideCount.decrementAndGet();
        }
    }

    @Override
    public void reset()
    {
        if (hasIdled && enter())
        {
            try
            {
                hasIdled = false;
                ofPort.reset();
            }
            finally
            {
                insideCount.decrementAndGet();
            }
        }
    }

    private boolean enter()
    {
        // Threads that only try to enter must not hold up the close.
        if (hasEnded)
        {
            return false;
        }
        insideCount.incrementAndGet();
        if (hasEnded)
        {
            insideCount.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Wakes the threads that idle, and waits until they have left the port. */
    void end()
    {
        hasEnded = true;
        while (insideCount.get() > 0)
        {
            port.wake();
            Thread.yield();
        }
    }
}
