package io.ukehi.internal.thread;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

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
    private static volatile Thread main;
    /** The hold of the client whose thread this is. */
    private static final ThreadLocal<ProcessHold> OF_THREAD = ThreadLocal.withInitial(() -> NONE);

    private final AtomicBoolean isHeld;

    private ProcessHold(final boolean isHeld)
    {
        this.isHeld = new AtomicBoolean(isHeld);
    }

    /** Holds the process until {@link #close()}. As with threads, what a daemon opens holds nothing. */
    public static synchronized ProcessHold take()
    {
        if (hasMainThrown || Thread.currentThread().isDaemon() && !OF_THREAD.get().isHeld.get())
        {
            return NONE;
        }
        main = null == main ? findMain() : main;
        watchMain();
        if (null == keeper)
        {
            final Thread thread = Thread.ofPlatform().name("ukehi-client-alive").unstarted(ProcessHold::keep);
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
        }
        count++;
        return new ProcessHold(true);
    }

    /** What the calling daemon opens from now on holds the process too, as when an error handler opens a client. */
    public void shareWithThread()
    {
        OF_THREAD.set(this);
    }

    private static void keep()
    {
        while (Thread.currentThread() == keeper)
        {
            Thread.interrupted();
            watchMain();
            LockSupport.parkNanos(null != main && main.isAlive() ? WATCH_NS : Long.MAX_VALUE);
        }
    }

    /** The program may have replaced the handler since the last look. */
    private static void watchMain()
    {
        final Thread.UncaughtExceptionHandler handler = null == main ? null : main.getUncaughtExceptionHandler();
        if (null != handler && !(handler instanceof MainHandler))
        {
            main.setUncaughtExceptionHandler(new MainHandler(handler));
        }
    }

    /** Returns null if the main thread has ended, or has another name. */
    private static Thread findMain()
    {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (null != root.getParent())
        {
            root = root.getParent();
        }
        final Thread[] threads = new Thread[2 * root.activeCount()];
        final int found = root.enumerate(threads);
        for (int i = 0; i < found; i++)
        {
            if ("main".equals(threads[i].getName()) && !threads[i].isDaemon())
            {
                return threads[i];
            }
        }
        return null;
    }

    private record MainHandler(Thread.UncaughtExceptionHandler next) implements Thread.UncaughtExceptionHandler
    {
        @Override
        public void uncaughtException(final Thread thread, final Throwable thrown)
        {
            try
            {
                next.uncaughtException(thread, thrown);
            }
            finally
            {
                synchronized (ProcessHold.class)
                {
                    hasMainThrown = true;
                    endKeeper();
                }
            }
        }
    }

    /** Waits for the thread's end, so that a closed client leaves no thread. */
    private static void endKeeper()
    {
        final Thread ending = keeper;
        keeper = null;
        LockSupport.unpark(ending);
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
