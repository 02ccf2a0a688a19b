package io.ukehi.internal.thread;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/**
 * What a thread does after an {@link Error}, also while the heap is full. A thread that cannot go on ends with
 * {@link #finish}. One that only passes on events or looks at others goes on with {@link #keepRunning}.
 * <p>
 * No method allocates before the heap has room, and only {@link #repeat} throws. A lambda allocates where it is
 * written, so the caller must make the guard and all steps before the error. Any thread.
 */
public final class ThreadGuard
{
    /** A step that lacks memory so often although the heap has room needs more than it will get. */
    private static final int MAX_ATTEMPTS = 5;
    private static final long RESTART_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ErrorHandler errors;
    private final HeapRoom.Reserve reserve;

    /** @param errors gets what steps and loops throw. It is called again if it has lacked memory. */
    public ThreadGuard(final ErrorHandler errors)
    {
        this(errors, HeapRoom.COMMON);
    }

    private ThreadGuard(final ErrorHandler errors, final HeapRoom.Reserve reserve)
    {
        this.errors = errors;
        this.reserve = reserve;
        keepReserve();
    }

    /** A guard whose last steps have a reserve that only the end of a duty cycle releases. */
    public static ThreadGuard ofDutyCycle(final ErrorHandler errors)
    {
        return new ThreadGuard(errors, HeapRoom.OF_DUTY_CYCLES);
    }

    /** Takes a released reserve again if the heap has ample room. */
    public void keepReserve()
    {
        HeapRoom.COMMON.keep();
        reserve.keep();
    }

    /**
     * Runs the last steps of a thread in their order, each as {@link #complete} does. Only this method releases a
     * reserve if the heap stays full.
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

    /** As {@link #repeat}, but reports what that throws. */
    public void complete(final Runnable step)
    {
        complete(step, null);
    }

    /** @param mark null unless the step is one of the last. */
    private void complete(final Runnable step, final Runnable mark)
    {
        try
        {
            repeat(step, mark);
        }
        catch (final Throwable thrown)
        {
            report(thrown, mark);
        }
    }

    /** Runs a step, and repeats it when the heap has room if it has lacked memory. Throws its other errors. */
    public void repeat(final Runnable step)
    {
        repeat(step, null);
    }

    private void repeat(final Runnable step, final Runnable mark)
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
                    throw thrown;
                }
                awaitRoom(mark);
            }
        }
    }

    private void awaitRoom(final Runnable mark)
    {
        try
        {
            if (null != mark)
            {
                mark.run();
            }
        }
        catch (final Throwable ignore)
        {
            // The step that shows the end comes later, and its error is reported.
        }
        HeapRoom.await(null == mark ? null : reserve);
        keepReserve();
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
        report(error, null);
    }

    private void report(final Throwable error, final Runnable mark)
    {
        Throwable last = error;
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++)
        {
            if (HeapRoom.mayLack(last))
            {
                awaitRoom(mark);
            }
            try
            {
                errors.onError(error);
                return;
            }
            catch (final OutOfMemoryError thrown)
            {
                last = thrown;
            }
            catch (final Throwable ignore)
            {
                // Nobody else could be told, and the thread has more to do.
                return;
            }
        }
    }
}
