package io.ukehi.internal.cli.common;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Delays the exit of the process after SIGTERM or Ctrl-C until this is closed. Open it before the resources that must
 * be closed cleanly, so that it is closed after them.
 * <p>
 * It does not wait for the thread that closes it: that thread may call {@link System#exit}, which does not return while
 * the process ends.
 */
public final class StopSignal implements AutoCloseable
{
    /** Whether the process exits after the command. A program that only calls a command must keep its own hooks. */
    public static volatile boolean isOwnProcess;

    private static final long DEFAULT_TIMEOUT_MS = 5_000;

    private final long timeoutMs;
    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);

    public StopSignal()
    {
        this(DEFAULT_TIMEOUT_MS);
    }

    /** @param timeoutMs the longest delay of the exit. */
    public StopSignal(final long timeoutMs)
    {
        this.timeoutMs = timeoutMs;
        try
        {
            Runtime.getRuntime().addShutdownHook(new Thread(this::holdBack, "stop-signal"));
        }
        catch (final IllegalStateException ignore)
        {
            // The process is ending already.
            asked.countDown();
        }
    }

    private void holdBack()
    {
        asked.countDown();
        try
        {
            closed.await(timeoutMs, TimeUnit.MILLISECONDS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for a moment; returns whether a signal asks the process to end. */
    public boolean await(final long timeoutMs) throws InterruptedException
    {
        return asked.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** Whether a signal asks the process to end. */
    public boolean isAsked()
    {
        return 0 == asked.getCount();
    }

    @Override
    public void close()
    {
        closed.countDown();
    }
}
