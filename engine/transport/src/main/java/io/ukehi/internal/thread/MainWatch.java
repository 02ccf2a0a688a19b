package io.ukehi.internal.thread;

import java.lang.Thread.UncaughtExceptionHandler;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Notices when the main method throws, by a handler in front of that of the main thread. Any thread.
 * <p>
 * In a server, the main thread outlives the applications, and each of them has its own copy of this class. A handler
 * that stayed would keep its application's classes for ever. So each link of the chain shows its successor through a
 * class of the JDK, and any copy can take its own link out of the middle. Later releases must keep that.
 */
final class MainWatch implements AutoCloseable
{
    /** All class loaders share this object, so it orders their changes to the chain. */
    private static final Object CHAIN_LOCK = UncaughtExceptionHandler.class;

    /** Null if the main thread has ended, or has another name. */
    private final Thread main = findMain();
    private final Runnable onThrown;
    private boolean isClosed;

    MainWatch(final Runnable onThrown)
    {
        this.onThrown = onThrown;
    }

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

    /** Adds a handler, unless the chain has one of this watch. Returns whether the main thread is still watched. */
    boolean install()
    {
        synchronized (CHAIN_LOCK)
        {
            final UncaughtExceptionHandler first = isClosed || null == main ? null : main.getUncaughtExceptionHandler();
            UncaughtExceptionHandler link = first;
            while (null != successorOf(link) && !isOwn(link))
            {
                link = successorOf(link).get();
            }
            if (null != first && !isOwn(link))
            {
                main.setUncaughtExceptionHandler(new Link(this, first));
            }
            return null != first;
        }
    }

    private boolean isOwn(final UncaughtExceptionHandler handler)
    {
        return handler instanceof final Link link && this == link.watch;
    }

    /** Null unless the handler is a link of any copy of this class. */
    @SuppressWarnings("unchecked")
    private static AtomicReference<UncaughtExceptionHandler> successorOf(final UncaughtExceptionHandler handler)
    {
        return handler instanceof AtomicReference && Link.class.getName().equals(handler.getClass().getName()) ?
            (AtomicReference<UncaughtExceptionHandler>)handler : null;
    }

    /** Takes the handler out. It stays only if the program has put a handler of its own in front that calls it. */
    @Override
    public void close()
    {
        synchronized (CHAIN_LOCK)
        {
            isClosed = true;
            final UncaughtExceptionHandler first = null == main ? null : main.getUncaughtExceptionHandler();
            if (isOwn(first))
            {
                main.setUncaughtExceptionHandler(successorOf(first).get());
                return;
            }
            for (UncaughtExceptionHandler link = first; null != successorOf(link); link = successorOf(link).get())
            {
                final UncaughtExceptionHandler next = successorOf(link).get();
                if (isOwn(next))
                {
                    successorOf(link).set(successorOf(next).get());
                }
            }
        }
    }

    /** Its value is the next handler. */
    private static final class Link extends AtomicReference<UncaughtExceptionHandler>
        implements UncaughtExceptionHandler
    {
        private final MainWatch watch;

        Link(final MainWatch watch, final UncaughtExceptionHandler next)
        {
            super(next);
            this.watch = watch;
        }

        @Override
        public void uncaughtException(final Thread thread, final Throwable thrown)
        {
            try
            {
                get().uncaughtException(thread, thrown);
            }
            finally
            {
                watch.onThrown.run();
            }
        }
    }
}
