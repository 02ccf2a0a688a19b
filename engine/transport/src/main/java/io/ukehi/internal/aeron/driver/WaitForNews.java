package io.ukehi.internal.aeron.driver;

import io.ukehi.internal.thread.ResetByWork;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets the thread of an Aeron client sleep until its driver announces a new stream or the end of one. Aeron's own
 * strategy looks every 16 ms, which wakes a process with many clients thousands of times a second, and still delays
 * each step of a new connection.
 */
final class WaitForNews implements ResetByWork
{
    /** The thread does nothing while another one is in a call of the Aeron client, so it looks again soon. */
    private static final long FIRST_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The Aeron client shows twice a second that it is alive. */
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(256);
    private static final int BACKOFF = 4;

    private final Runnable onWork;
    private volatile Thread thread;
    private volatile boolean hasNews = true;
    private volatile boolean isEnding;
    private long sleepNs;

    /** @param onWork called when the Aeron client may have opened or closed a stream. */
    WaitForNews(final Runnable onWork)
    {
        this.onWork = onWork;
    }

    @Override
    public void idle()
    {
        thread = Thread.currentThread();
        if (hasNews)
        {
            hasNews = false;
            sleepNs = FIRST_SLEEP_NS;
        }
        else
        {
            LockSupport.parkNanos(isEnding ? FIRST_SLEEP_NS : sleepNs);
            sleepNs = Math.min(BACKOFF * sleepNs, MAX_SLEEP_NS);
        }
    }

    @Override
    public void reset()
    {
        onWork.run();
    }

    /** The Aeron client is about to be closed. It then waits for its thread, but does not wake it. */
    void beforeClose()
    {
        isEnding = true;
        wake();
    }

    /** Any thread. */
    void wake()
    {
        hasNews = true;
        LockSupport.unpark(thread);
    }
}
