package io.ukehi.internal.assertion;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets one of Ukehi's own state machines start only once, even inside a wrapper. A node also stops a machine whose
 * start has failed, and that stop must not reach the node that is running the machine. Any thread.
 */
public final class SingleStart
{
    private final AtomicBoolean isStarted = new AtomicBoolean();
    /** The refused starts whose stops are still to come. */
    private final AtomicInteger refusedCount = new AtomicInteger();

    /** Throws {@link IllegalStateException} at each call but the first. */
    public void start()
    {
        if (isStarted.getAndSet(true))
        {
            refusedCount.incrementAndGet();
            throw new IllegalStateException("this state machine was started before: give each node a new one");
        }
    }

    public boolean isStarted()
    {
        return isStarted.get();
    }

    /** Counts a stop. Returns false if it follows a refused start, and so must do nothing. */
    public boolean stop()
    {
        return 0 == refusedCount.getAndUpdate(count -> Math.max(0, count - 1));
    }
}
