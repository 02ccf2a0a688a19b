package io.ukehi.bridge;

import java.util.Arrays;
import org.agrona.LangUtil;

/** Runs one side of a snapshot's pipe, while the thread that has made it runs the other. */
final class HelperThread
{
    private static final long STOP_TIMEOUT_MS = 5000;

    /** What the call has thrown; null if nothing. */
    volatile Throwable failure;
    private final Thread thread;

    HelperThread(final Runnable call)
    {
        thread = Thread.ofPlatform().name("ukehi-service-snapshot").daemon().start(() ->
        {
            try
            {
                call.run();
            }
            catch (final Throwable thrown)
            {
                failure = thrown;
            }
        });
    }

    /** Once this is true, all that the call has done is visible. */
    boolean hasEnded()
    {
        return !thread.isAlive();
    }

    /** Where the call is: the innermost frame outside the JDK, Aeron and Agrona. */
    String place()
    {
        return Arrays.stream(thread.getStackTrace())
            .filter(frame -> !frame.getClassName().matches("(java|jdk|sun|io\\.aeron|org\\.agrona)\\..*"))
            .findFirst().map(frame -> "is at " + frame).orElse("has returned");
    }

    /** Waits for a call of the bridge that is about to end, also if the caller is interrupted. */
    void join()
    {
        while (!hasEnded())
        {
            await();
        }
    }

    /** Interrupts a call of the service, and gives it some time to end. */
    void stop()
    {
        thread.interrupt();
        await();
    }

    private void await()
    {
        boolean isInterrupted = Thread.interrupted();
        try
        {
            thread.join(STOP_TIMEOUT_MS);
        }
        catch (final InterruptedException ignore)
        {
            isInterrupted = true;
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** Throws what the call has thrown, if anything. */
    void rethrow()
    {
        if (null != failure)
        {
            LangUtil.rethrowUnchecked(failure);
        }
    }
}
