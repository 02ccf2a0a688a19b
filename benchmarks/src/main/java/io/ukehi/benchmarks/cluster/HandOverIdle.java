package io.ukehi.benchmarks.cluster;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * How the thread of a closed loop waits for replies that other threads hand over. With few commands in flight it
 * yields, because a sleep would count as their latency. With many it sleeps, and leaves the CPU to the system.
 */
record HandOverIdle(LongSupplier inFlight) implements IdleStrategy
{
    private static final int MANY = 1024;
    private static final long SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(100);

    @Override
    public void idle(final int workCount)
    {
        if (0 == workCount)
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        if (inFlight.getAsLong() < MANY)
        {
            Thread.yield();
        }
        else
        {
            LockSupport.parkNanos(SLEEP_NS);
        }
    }

    @Override
    public void reset()
    {
    }
}
