package io.ukehi.internal.client.calls;

import io.ukehi.internal.client.link.ClientErrors;
import io.ukehi.internal.thread.ThreadGuard;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts the threads on which {@link Callbacks} completes futures. They are platform threads, because a few virtual
 * threads that compute or wait in native code stop all others. Only those beyond a limit are virtual. Thread-safe.
 */
final class CallbackThreads
{
    static final int MAX_PLATFORM_THREADS = 4096;

    private static final String NAME = "ukehi-client-callbacks";
    private static final ThreadLocal<CallbackThreads> OWNER = new ThreadLocal<>();

    private final AtomicInteger platformCount = new AtomicInteger();
    private final ThreadGuard guard = new ThreadGuard(ClientErrors::log);
    private final Runnable own = () -> OWNER.set(this);
    private final int platformLimit;
    private final ThreadFactory virtualThreads;

    CallbackThreads(final int platformLimit)
    {
        this(platformLimit, body -> Thread.ofVirtual().name(NAME).unstarted(body));
    }

    /** @param virtualThreads makes the threads beyond the limit. */
    CallbackThreads(final int platformLimit, final ThreadFactory virtualThreads)
    {
        this.platformLimit = platformLimit;
        this.virtualThreads = virtualThreads;
    }

    /** Whether this object has started the calling thread. */
    boolean isCurrent()
    {
        return this == OWNER.get();
    }

    /** Returns null if the system gives no thread, or the heap is full; the body then never runs. */
    Thread start(final Runnable body)
    {
        try
        {
            return startOwned(() ->
            {
                guard.complete(own);
                body.run();
            });
        }
        catch (final OutOfMemoryError ignore)
        {
            return null;
        }
    }

    private Thread startOwned(final Runnable owned)
    {
        try
        {
            if (platformCount.incrementAndGet() <= platformLimit)
            {
                // A callback that blocks for ever must not keep the process alive.
                return Thread.ofPlatform().name(NAME).daemon().start(() ->
                {
                    owned.run();
                    platformCount.decrementAndGet();
                });
            }
        }
        catch (final OutOfMemoryError ignore)
        {
            // The system allows this process fewer threads than the limit.
        }
        platformCount.decrementAndGet();
        return startVirtual(owned);
    }

    private Thread startVirtual(final Runnable body)
    {
        // A start that throws may have queued the thread already, which then runs when a carrier is free.
        final AtomicBoolean isSettled = new AtomicBoolean();
        Thread thread = null;
        try
        {
            thread = virtualThreads.newThread(() ->
            {
                if (isSettled.compareAndSet(false, true))
                {
                    body.run();
                }
            });
            thread.start();
            return thread;
        }
        catch (final OutOfMemoryError | LinkageError ignore)
        {
            // The scheduler needs platform threads too, the first ones while its classes are initialized.
            return isSettled.compareAndSet(false, true) ? null : thread;
        }
    }
}
