package io.ukehi.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;

/**
 * Completes the futures of an {@link AsyncClient} in order, on a thread of its own. So the program's callbacks never
 * keep the client from its session. A callback that blocks may wait for a future behind it in the queue, so the
 * client's thread watches this one and replaces it. The client's thread calls all methods but {@link #isCurrentThread}.
 */
final class Callbacks
{
    private static final long BLOCKED_NS = TimeUnit.SECONDS.toNanos(1);
    /** A longer time between two checks was a pause of the whole process, and no fault of a callback. */
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    /** The task that runs. The worker that finds another one here after its task has been replaced. */
    private final AtomicReference<Runnable> running = new AtomicReference<>();
    private final ErrorHandler errors;
    /** Null before the first task. */
    private Worker worker;
    private Runnable watched;
    private long checkedNs;
    private long blockedNs;
    private volatile boolean isFinished;

    Callbacks(final ErrorHandler errors)
    {
        this.errors = errors;
    }

    /** @param task another object at each call. */
    void add(final Runnable task)
    {
        tasks.add(task);
        if (null == worker)
        {
            startWorker();
        }
    }

    private void startWorker()
    {
        worker = new Worker();
        worker.start();
    }

    /** Any thread. Whether the caller is a callback. */
    boolean isCurrentThread()
    {
        return Thread.currentThread() instanceof Worker current && current.owner == this;
    }

    /** Replaces a thread that is blocked in a callback, and reports where. */
    void watch()
    {
        final Runnable task = running.get();
        final long nowNs = System.nanoTime();
        blockedNs = null != task && task == watched ? blockedNs + Math.min(nowNs - checkedNs, MAX_STEP_NS) : 0;
        watched = task;
        checkedNs = nowNs;
        if (blockedNs >= BLOCKED_NS && running.compareAndSet(task, null))
        {
            final UkehiClientException report = new UkehiClientException("a callback has blocked the client's other " +
                "futures for a second, at this place: give it an executor, as with thenApplyAsync");
            report.setStackTrace(worker.getStackTrace());
            startWorker();
            try
            {
                errors.onError(report);
            }
            catch (final RuntimeException ignore)
            {
                // A handler that throws must not end the client, and nobody else could be told.
            }
        }
    }

    /** Runs the remaining tasks, and ends the thread. After a second each gets a thread, so none blocks another. */
    void finish()
    {
        add(() -> isFinished = true);
        final long startNs = System.nanoTime();
        while (!isFinished && System.nanoTime() - startNs < BLOCKED_NS)
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        final List<Thread> threads = new ArrayList<>();
        for (Runnable task = tasks.poll(); null != task; task = tasks.poll())
        {
            threads.add(Thread.startVirtualThread(task));
        }
        while (threads.stream().anyMatch(Thread::isAlive) && System.nanoTime() - startNs < 2 * BLOCKED_NS)
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        isFinished = true;
        // Wakes a worker that waits for a task.
        tasks.add(() -> {});
    }

    private final class Worker extends Thread
    {
        private final Callbacks owner = Callbacks.this;

        Worker()
        {
            super("ukehi-client-callbacks");
            // A callback that blocks for ever must not keep the process alive.
            setDaemon(true);
        }

        @Override
        public void run()
        {
            boolean isInCharge = true;
            while (isInCharge && !isFinished)
            {
                try
                {
                    final Runnable task = tasks.take();
                    running.set(task);
                    task.run();
                    isInCharge = running.compareAndSet(task, null);
                }
                catch (final InterruptedException ignore)
                {
                    // A callback has left the flag set. The other futures must still end.
                }
            }
        }
    }
}
