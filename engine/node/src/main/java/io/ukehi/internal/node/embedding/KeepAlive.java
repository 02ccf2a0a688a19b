package io.ukehi.internal.node.embedding;

import io.ukehi.internal.node.Waiting;
import io.ukehi.internal.thread.NodeThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps the process alive while a node runs, also after the program's main method has returned. All other threads of a
 * node are daemons, so the process can end when the node has failed and nobody closes it. Any thread.
 */
public final class KeepAlive
{
    private static final long END_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final Runnable lastWords;
    private final long limitNs;
    private final Thread thread;
    private volatile boolean isReleased;
    private volatile boolean isLimited;

    /**
     * @param lastWords runs before the process may end.
     * @param limitNs   how long the process stays alive after {@link #limit()}.
     */
    public KeepAlive(final String threadName, final Runnable lastWords, final long limitNs)
    {
        this.lastWords = lastWords;
        this.limitNs = limitNs;
        thread = new NodeThread(this::run, threadName);
        thread.setDaemon(false);
    }

    /** From now until {@link #release()} the process stays alive. Idempotent. */
    public synchronized void hold()
    {
        if (!isReleased && Thread.State.NEW == thread.getState())
        {
            thread.start();
        }
    }

    private void run()
    {
        while (!isReleased && !isLimited)
        {
            LockSupport.park(this);
        }
        for (final long beganNs = System.nanoTime(); !isReleased && System.nanoTime() - beganNs < limitNs; )
        {
            LockSupport.parkNanos(this, limitNs - (System.nanoTime() - beganNs));
        }
        if (isReleased)
        {
            lastWords.run();
        }
    }

    /** The node has stopped, and waits for a heap that may never have room again. Allocates nothing. */
    public void limit()
    {
        isLimited = true;
        LockSupport.unpark(thread);
    }

    /** Idempotent. */
    public synchronized void release()
    {
        isReleased = true;
        LockSupport.unpark(thread);
    }

    /** After {@link #release()}, so that a closed node leaves no thread. */
    public void awaitEnd()
    {
        Waiting.until(() -> !isReleased || !thread.isAlive(), System.nanoTime() + END_TIMEOUT_NS);
    }
}
