package io.ukehi.internal.client.link;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A client's share in the threads that look up the {@link Route routes} of all clients in this process. A look-up gets
 * a new thread only if the others are busy, so a name for which the name service takes long holds up no other name.
 * A thread ends when it is no longer used, or with the last client.
 */
final class RouteThreads implements Executor, AutoCloseable
{
    /** Longer than the interval in which a client without a leader looks. */
    private static final long KEEP_ALIVE_SECONDS = 5;

    private static ExecutorService shared;
    private static int shareCount;

    /** Null until the first look-up. */
    private ExecutorService pool;

    @Override
    public void execute(final Runnable lookUp)
    {
        pool = null == pool ? acquire() : pool;
        pool.execute(lookUp);
    }

    @Override
    public void close()
    {
        if (null != pool)
        {
            pool = null;
            release();
        }
    }

    private static synchronized ExecutorService acquire()
    {
        if (0 == shareCount)
        {
            shared = new ThreadPoolExecutor(0, Integer.MAX_VALUE, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS,
                new SynchronousQueue<>(), Thread.ofPlatform().name("ukehi-client-names").daemon().factory());
        }
        shareCount++;
        return shared;
    }

    private static synchronized void release()
    {
        if (0 == --shareCount)
        {
            shared.shutdown();
            shared = null;
        }
    }
}
