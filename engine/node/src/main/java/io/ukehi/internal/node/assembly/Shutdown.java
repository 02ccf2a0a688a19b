package io.ukehi.internal.node.assembly;

import io.ukehi.internal.thread.NodeThread;
import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.concurrent.NanoClock;

/**
 * Closes a node. Any number of threads may call this and wait. A separate thread releases the node's parts, so that the
 * callers can stop waiting if that is blocked:
 * <ul>
 *   <li>A callback has called {@link System#exit}. The callback never returns, and the process exits only after its
 *   shutdown hooks. So a hook that closes the node must not wait for the callback.</li>
 *   <li>A callback blocks. The node then closes nothing that the callback may use, and {@link #close()} reports where
 *   the callback is.</li>
 * </ul>
 */
final class Shutdown
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long LOOK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The node to be closed. */
    public interface Target
    {
        /** Releases the node's parts one after another. Called once, by a thread that may wait for ever. */
        void release();

        /** Called again and again by the waiting threads, until everything is released. */
        void runPendingWork();

        /** Threads that may be running a callback of the application now. */
        Collection<Thread> callbackThreads();

        /** Called if the process exits while a callback never returns. Removes files that would otherwise stay. */
        void cleanUpOnExit();
    }

    private final String name;
    private final Target target;
    private final NanoClock clock;
    private final long timeoutNs;
    /** Null until it has started. */
    private Thread closer;

    /**
     * @param name      the name of the node, for messages.
     * @param timeoutNs how long {@link #close()} waits for a callback.
     */
    public Shutdown(final String name, final Target target, final NanoClock clock, final long timeoutNs)
    {
        this.name = name;
        this.target = target;
        this.clock = clock;
        this.timeoutNs = timeoutNs;
    }

    /**
     * Returns when the node is closed, or when the process exits.
     *
     * @throws IllegalStateException if a callback calls this, or a callback does not return.
     */
    public void close()
    {
        if (target.callbackThreads().contains(Thread.currentThread()))
        {
            throw new IllegalStateException(
                "a callback of " + name + " cannot wait for the node to close: close it with another thread");
        }
        final Thread releasing = startCloser();
        boolean isInterrupted = false;
        try
        {
            final long deadlineNs = clock.nanoTime() + timeoutNs;
            long lookNs = clock.nanoTime() + LOOK_INTERVAL_NS;
            while (Thread.State.TERMINATED != releasing.getState())
            {
                // With the flag set, no later wait would work.
                isInterrupted |= Thread.interrupted();
                target.runPendingWork();
                LockSupport.parkNanos(POLL_INTERVAL_NS);
                if (clock.nanoTime() - lookNs > 0)
                {
                    lookNs = clock.nanoTime() + LOOK_INTERVAL_NS;
                    final Collection<Thread> threads = target.callbackThreads();
                    if (threads.stream().anyMatch(Shutdown::isExiting))
                    {
                        target.cleanUpOnExit();
                        return;
                    }
                    checkTimeout(threads, deadlineNs);
                }
            }
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** If the system gives no thread, this throws, and the next call tries again. */
    private synchronized Thread startCloser()
    {
        if (null == closer)
        {
            final Thread thread = new NodeThread(target::release, name + "-close");
            thread.start();
            closer = thread;
        }
        return closer;
    }

    private static boolean isExiting(final Thread thread)
    {
        return Stream.of(thread.getStackTrace()).anyMatch(frame -> "java.lang.Shutdown".equals(frame.getClassName()));
    }

    private void checkTimeout(final Collection<Thread> threads, final long deadlineNs)
    {
        if (clock.nanoTime() - deadlineNs > 0 && !threads.isEmpty())
        {
            final Thread thread = new ArrayList<>(threads).getFirst();
            throw new IllegalStateException(name + " is not closed yet: a callback has not returned within " +
                TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms. The thread " + thread.getName() + " is at " +
                placeOf(thread) + ". The node closes when that returns: call close() again to wait for it");
        }
    }

    /** The stack frame of the application's code, or the nearest one. */
    private static String placeOf(final Thread thread)
    {
        final StackTraceElement[] frames = thread.getStackTrace();
        return Stream.of(frames).filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*")).findFirst()
            .map(StackTraceElement::toString).orElse("its end");
    }
}
