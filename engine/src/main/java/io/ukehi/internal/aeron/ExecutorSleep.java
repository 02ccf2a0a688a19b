package io.ukehi.internal.aeron;

import io.ukehi.internal.HelperIdle;
import org.agrona.concurrent.IdleStrategy;

/**
 * How the thread sleeps on which an invoked media driver resolves names and opens channels. The thread that runs the
 * driver wakes it when the driver has handled clients' commands, since most of them leave tasks for it.
 */
public final class ExecutorSleep
{
    private final HelperIdle idle;
    /** The driver's position in the ring of clients' commands. */
    private volatile long commandPosition;
    private long executorPosition;
    /**
     * Whether all is open and the duty cycle has come to rest: it wakes the executor. While links are opened, Aeron's
     * client runs the driver by itself, and nothing wakes the executor.
     */
    private volatile boolean isSettled;
    private volatile boolean isClosing;

    /** @param onWork called on the executor's thread when it has done something. */
    public ExecutorSleep(final Runnable onWork)
    {
        idle = new HelperIdle(this::maxSleepNs, this::hasTasks, onWork);
    }

    public IdleStrategy idle()
    {
        return idle;
    }

    /**
     * The driver has run.
     *
     * @param position of the driver in the ring of clients' commands.
     * @return whether it has handled commands.
     */
    public boolean onPosition(final long position)
    {
        if (position == commandPosition)
        {
            return false;
        }
        commandPosition = position;
        idle.wake();
        return true;
    }

    /** Whether the driver has handled clients' commands since the last call. */
    private boolean hasTasks()
    {
        final long position = commandPosition;
        final boolean isNew = position != executorPosition;
        executorPosition = position;
        return isNew;
    }

    private long maxSleepNs()
    {
        if (isClosing)
        {
            return 0;
        }
        return isSettled ? HelperIdle.LONG_SLEEP_NS : HelperIdle.MAX_SLEEP_NS;
    }

    public void settled(final boolean isNowSettled)
    {
        isSettled = isNowSettled;
        if (!isNowSettled)
        {
            idle.wake();
        }
    }

    /** The executor notices the driver's end only when it looks around. */
    public void onClose()
    {
        isClosing = true;
        idle.wake();
    }
}
