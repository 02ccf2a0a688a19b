package io.ukehi.internal.aeron.driver;

import io.ukehi.internal.thread.ResetByWork;
import io.ukehi.internal.thread.Sleeper;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets a thread sleep until a datagram arrives, another thread hands over work, or its next deadline is due. If work
 * may come that wakes no thread, the thread polls instead. One instance for one thread; times in nanoseconds.
 */
public final class WaitForWork implements ResetByWork
{
    /** Instead of a limit for the sleep: the thread must poll for work. */
    public static final long LOOK = 0;

    /** Instead of a limit for the sleep: the thread must look for work once more before it may sleep. */
    public static final long LOOK_ONCE_MORE = -1;

    /** First sleep of a thread that only runs a driver. Aeron's timers are shorter while something is in flight. */
    public static final long SHORT_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Sleeper sleeper;
    private final long firstSleepNs;
    private final LongSupplier sleepLimitNs;
    private final IdleStrategy looking;
    private long sleepNs;

    /**
     * @param firstSleepNs longest sleep after work. Each further one may be twice as long.
     * @param sleepLimitNs how long the thread may sleep now, or {@link #LOOK} or {@link #LOOK_ONCE_MORE}.
     * @param looking      waits between two polls.
     */
    public WaitForWork(
        final Sleeper sleeper, final long firstSleepNs, final LongSupplier sleepLimitNs, final IdleStrategy looking)
    {
        this.sleeper = sleeper;
        this.firstSleepNs = firstSleepNs;
        this.sleepLimitNs = sleepLimitNs;
        this.looking = looking;
        sleepNs = firstSleepNs;
    }

    @Override
    public void idle()
    {
        final long ns = Math.min(sleepNs, sleepLimitNs.getAsLong());
        if (LOOK == ns)
        {
            looking.idle();
        }
        else if (LOOK_ONCE_MORE != ns)
        {
            sleeper.sleep(ns);
            sleepNs = Math.max(firstSleepNs, 2 * ns);
        }
    }

    @Override
    public void reset()
    {
        looking.reset();
        sleepNs = firstSleepNs;
    }
}
