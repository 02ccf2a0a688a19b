package io.ukehi.internal.thread;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/**
 * What a thread does after an {@link Error}, also while the heap is full. A thread that cannot go on ends with
 * {@link #finish}. One that only passes on events or looks at others goes on with {@link #keepRunning}.
 * <p>
 * No method throws or allocates before the heap has room. A lambda allocates where it is written, so the caller must
 * make the guard and all steps before the error. Any thread.
 */
public final class ThreadGuard
{
    /** A step that lacks memory so often although the heap has room needs more than it will get. */
    private static final int MAX_ATTEMPTS = 5;
    private static final long RESTART_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Runnable NO_MARK = () -> {};

    private final ErrorHandler errors;

    /** @param errors gets what steps and loops throw. */
    public ThreadGuard(final ErrorHandler errors)
    {
        this.errors = errors;
        HeapRoom.keepReserve();
    }

    /**
     * Runs the last steps of a thread in their order, each as {@link #complete} does.
     *
     * @param failure what has ended the thread; null if it ends as planned.
     * @param mark    shows other threads that this one has ended. It must not allocate. It runs before each wait for
     *                the heap and not otherwise, so a step must show the end too.
     */
    public void finish(final Throwable failure, final Runnable mark, final Runnable[] steps)
    {
        if (null != failure && (HeapRoom.mayLack(failure) || !HeapRoom.isThere()))
        {
            awaitRoom(mark);
        }
        for (final Runnable step : steps)
        {
            complete(step, mark);
        }
    }

    /** Runs a step, and repeats it when the heap has room if it has lacked memory. Reports its other errors. */
    public void complete(final Runnable step)
    {
        complete(step, NO_MARK);
    }

    private void complete(final Runnable step, final Runnable mark)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                step.run();
                return;
            }
            catch (final Throwable thrown)
            {
                if (MAX_ATTEMPTS == attempt || !HeapRoom.mayLack(thrown))
                {
                    report(thrown);
                    return;
                }
                awaitRoom(mark);
            }
        }
    }

    private static void awaitRoom(final Runnable mark)
    {
        try
        {
            mark.run();
        }
        catch (final Throwable ignore)
        {
            // The step that shows the end comes later, and its error is reported.
        }
        HeapRoom.await();
    }

    /** Runs a loop until it returns. After an error, reports that and enters the loop again. */
    public void keepRunning(final Runnable loop)
    {
        while (true)
        {
            try
            {
                loop.run();
                return;
            }
            catch (final Throwable thrown)
            {
                report(thrown);
                LockSupport.parkNanos(RESTART_PAUSE_NS);
            }
        }
    }

    /** Passes an error to the handler. After a lack of memory it first waits until the heap has room. */
    public void report(final Throwable error)
    {
        try
        {
            if (HeapRoom.mayLack(error))
            {
                HeapRoom.await();
            }
            errors.onError(error);
        }
        catch (final Throwable ignore)
        {
            // Nobody else could be told, and the thread has more to do.
        }
    }
}
