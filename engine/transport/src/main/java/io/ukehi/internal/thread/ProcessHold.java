package io.ukehi.internal.thread;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * Keeps the process alive while a client is open, because a program may return from its main method and leave the rest
 * to callbacks. If the main method throws, no client keeps the process alive any more, so that a supervisor can start
 * it again. The threads of clients are daemons, and all holds share one thread that is none. Thread-safe.
 */
public final class ProcessHold implements AutoCloseable
{
    /** Holds nothing. */
    public static final ProcessHold NONE = new ProcessHold(false);

    private static final long WATCH_NS = TimeUnit.SECONDS.toNanos(1);

    private static int count;
    private static boolean hasMainThrown;
    /** Null while nothing holds the process. */
    private static volatile Thread keeper;
    private static MainWatch mainWatch;
    /** The hold of the client whose thread this is. Other threads get no value, which would keep our class loader. */
    private static final ThreadLocal<ProcessHold> OF_THREAD = new ThreadLocal<>();

    private final AtomicBoolean isHeld;

    private ProcessHold(final boolean isHeld)
    {
        this.isHeld = new AtomicBoolean(isHeld);
    }

    /** Holds the process until {@link #close()}. As with threads, what a daemon opens holds nothing. */
    public static synchronized ProcessHold take()
    {
        final ProcessHold ofThread = Objects.requireNonNullElse(OF_THREAD.get(), NONE);
        if (hasMainThrown || Thread.currentThread().isDaemon() && !ofThread.isHeld.get())
        {
            return NONE;
        }
        if (null == keeper)
        {
            final MainWatch watch = new MainWatch(ProcessHold::onMainThrown);
            final Thread thread = Thread.ofPlatform().name("ukehi-client-alive").unstarted(() -> keep(watch));
            keeper = thread;
            try
            {
                thread.start();
            }
            catch (final OutOfMemoryError ex)
            {
                keeper = null;
                throw ex;
            }
            mainWatch = watch;
        }
        mainWatch.install();
        count++;
        return new ProcessHold(true);
    }

    /** What the calling daemon opens from now on holds the process too, as when an error handler opens a client. */
    public void shareWithThread()
    {
        OF_THREAD.set(this);
    }

    private static void keep(final MainWatch watch)
    {
        while (Thread.currentThread() == keeper)
        {
            Thread.interrupted();
            // The program may have replaced the handler since the last look.
            LockSupport.parkNanos(watch.install() ? WATCH_NS : Long.MAX_VALUE);
        }
    }

    private static synchronized void onMainThrown()
    {
        hasMainThrown = true;
        endKeeper();
    }

    /** Waits for the thread's end, so that a closed client leaves no thread. */
    private static void endKeeper()
    {
        final Thread ending = keeper;
        keeper = null;
        LockSupport.unpark(ending);
        CloseHelper.close(mainWatch);
        mainWatch = null;
        try
        {
            if (null != ending)
            {
                ending.join();
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** Idempotent. */
    @Override
    public void close()
    {
        if (isHeld.getAndSet(false))
        {
            synchronized (ProcessHold.class)
            {
                if (0 == --count)
                {
                    endKeeper();
                }
            }
        }
    }
}
