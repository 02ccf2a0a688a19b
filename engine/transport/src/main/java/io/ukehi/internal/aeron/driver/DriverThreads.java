package io.ukehi.internal.aeron.driver;

import io.aeron.exceptions.AeronException;
import io.ukehi.internal.thread.NodeThread;
import io.ukehi.internal.thread.Sleeper;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

/**
 * Makes the threads of a media driver, which are daemons, and notices their end. An {@link Error} ends such a thread,
 * as when it writes to full shared memory. An Aeron client in the same process has no timeout, so it would wait for
 * ever. Any thread.
 */
public final class DriverThreads
{
    /** How long a thread sleeps between two looks for the driver's answer. */
    private static final long ANSWER_POLL_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private final boolean isOfNode;
    /** Sends and receives for the latest driver; null if it has no thread. */
    private volatile Thread thread;
    private volatile Throwable failure;
    /** Null unless {@link #start} has made the thread. */
    private volatile Sleeper sleeper;
    private volatile boolean isStopping;

    /** @param isOfNode whether no interrupt stops the thread that sends and receives. */
    public DriverThreads(final boolean isOfNode)
    {
        this.isOfNode = isOfNode;
    }

    /** Makes the thread that sends and receives. */
    Thread newThread(final Runnable task)
    {
        thread = isOfNode ? new NodeThread(() -> run(task), "") : newExecutor(task);
        return thread;
    }

    /** Makes the thread that looks up names. */
    Thread newExecutor(final Runnable task)
    {
        final Thread executor = new Thread(() -> run(task));
        executor.setDaemon(true);
        return executor;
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

    /** Gives an invoked driver a thread, which runs the cycle until {@link #stop()} or an interrupt. */
    public void start(
        final String name,
        final IntSupplier cycle,
        final IdleStrategy idle,
        final Sleeper threadSleeper,
        final ErrorHandler errors)
    {
        sleeper = threadSleeper;
        newThread(() ->
        {
            boolean isLast = false;
            while (!isLast)
            {
                // The last cycle sends what the driver's clients have said last.
                isLast = isStopping || Thread.currentThread().isInterrupted();
                try
                {
                    final int workCount = cycle.getAsInt();
                    idle.idle(isLast ? 1 : workCount);
                }
                catch (final Exception ex)
                {
                    errors.onError(ex);
                }
            }
        }).setName(name);
        thread.start();
    }

    /** Ends the thread of {@link #start}, if there is one, and waits for that. */
    public void stop()
    {
        isStopping = true;
        while (null != sleeper && thread.isAlive())
        {
            nudge();
        }
    }

    private void nudge()
    {
        if (null != sleeper)
        {
            sleeper.wake();
        }
        LockSupport.parkNanos(ANSWER_POLL_NS);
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
    public IdleStrategy awaiting()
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
                nudge();
            }

            @Override
            public void reset()
            {
                // Nothing is kept.
            }
        };
    }
}
