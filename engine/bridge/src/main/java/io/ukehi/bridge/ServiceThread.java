package io.ukehi.bridge;

/** Runs one long call of the service, while the node's thread moves the bytes of the snapshot. */
final class ServiceThread
{
    private static final long STOP_TIMEOUT_MS = 5000;

    /** What the call has thrown; null if nothing. */
    volatile Throwable failure;
    private final Thread thread;

    ServiceThread(final Runnable call)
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

    /** Interrupts the call, and gives it some time to end. */
    void stop()
    {
        thread.interrupt();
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
}
