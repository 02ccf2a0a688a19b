package io.ukehi.internal.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.exceptions.AeronException;
import java.util.concurrent.ThreadFactory;
import org.agrona.concurrent.IdleStrategy;

/**
 * Makes the threads of a media driver, and notices their end. An {@link Error} ends such a thread, as when it writes to
 * full shared memory. An Aeron client in the same process has no timeout, so it would wait for ever. Any thread.
 */
public final class DriverThreads implements ThreadFactory
{
    private final ThreadFactory factory;
    private final ThreadFactory executorFactory;
    /** Sends and receives for the latest driver; null if it has no thread. */
    private volatile Thread thread;
    private volatile Throwable failure;

    /**
     * @param factory         of the thread that sends and receives.
     * @param executorFactory of the thread that resolves names and opens channels.
     */
    public DriverThreads(final ThreadFactory factory, final ThreadFactory executorFactory)
    {
        this.executorFactory = executorFactory;
        this.factory = factory;
    }

    /** Before the driver is launched. Returns the same context. */
    public MediaDriver.Context applyTo(final MediaDriver.Context context)
    {
        return context.sharedThreadFactory(this)
            .asyncExecutorThreadFactory(task -> executorFactory.newThread(() -> run(task)));
    }

    @Override
    public Thread newThread(final Runnable task)
    {
        thread = factory.newThread(() -> run(task));
        return thread;
    }

    private void run(final Runnable task)
    {
        try
        {
            task.run();
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
        }
    }

    /** Whether the driver no longer works, after a failure or an interrupt. */
    public boolean hasEnded()
    {
        return null != failure || null != thread && Thread.State.TERMINATED == thread.getState();
    }

    /** What has ended a thread; null if none has failed. */
    public Throwable failure()
    {
        return failure;
    }

    /** For an Aeron client that waits for the driver's answer: pauses, or throws if no answer can come. */
    public IdleStrategy awaiting(final Runnable pause)
    {
        return new IdleStrategy()
        {
            @Override
            public void idle(final int workCount)
            {
                idle();
            }

            @Override
            public void idle()
            {
                if (hasEnded())
                {
                    throw new AeronException("the media driver's thread has ended", failure);
                }
                pause.run();
            }

            @Override
            public void reset()
            {
                // Nothing is kept.
            }
        };
    }
}
