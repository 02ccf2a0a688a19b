package io.ukehi.benchmarks.survey;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Counts the answers that a listener gets on another thread, and wakes the load's thread, which creates this. */
final class Arrivals
{
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Thread waiter = Thread.currentThread();
    private final AtomicLong count = new AtomicLong();
    private volatile boolean isWaiting;
    private volatile IllegalStateException failure;

    /** The number of the next answer. */
    long count()
    {
        return count.get();
    }

    /** Call it when the answer has passed its check. */
    void add()
    {
        count.incrementAndGet();
        if (isWaiting)
        {
            isWaiting = false;
            LockSupport.unpark(waiter);
        }
    }

    /** A listener's own exception would not reach the load's thread. */
    void fail(final IllegalStateException cause)
    {
        failure = null == failure ? cause : failure;
    }

    /** Returns the count when it is above one that is known, or after a while. */
    long await(final long known)
    {
        isWaiting = true;
        if (count.get() <= known)
        {
            LockSupport.parkNanos(SLEEP_NS);
        }
        isWaiting = false;
        if (null != failure)
        {
            throw failure;
        }
        return count.get();
    }
}
