package io.ukehi.node;

import io.ukehi.internal.Sleeper;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets a duty cycle sleep that also runs the media driver, until a datagram arrives, another thread hands over work, or
 * the next deadline is due. If work may come that wakes no thread, the duty cycle polls instead. One instance for one
 * thread.
 */
final class WaitForWork implements IdleStrategy
{
    /** Result of a duty cycle that must poll for work. */
    public static final long LOOK = 0;

    /** Result of a duty cycle that must run once more before it may sleep. */
    public static final long LOOK_ONCE_MORE = -1;

    private static final long MIN_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Sleeper sleeper;
    private final LongSupplier patienceNs;
    private final IdleStrategy looking;

    /**
     * @param patienceNs how long the duty cycle may sleep if nothing comes, in nanoseconds, or {@link #LOOK}
     *                   or {@link #LOOK_ONCE_MORE}.
     * @param looking    waits between two polls.
     */
    public WaitForWork(final Sleeper sleeper, final LongSupplier patienceNs, final IdleStrategy looking)
    {
        this.sleeper = sleeper;
        this.patienceNs = patienceNs;
        this.looking = looking;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            looking.reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        final long ns = patienceNs.getAsLong();
        if (LOOK == ns)
        {
            looking.idle();
        }
        else if (LOOK_ONCE_MORE != ns)
        {
            sleeper.sleep(Math.max(MIN_SLEEP_NS, ns));
        }
    }

    @Override
    public void reset()
    {
        looking.reset();
    }

    @Override
    public String alias()
    {
        return "wait";
    }
}
