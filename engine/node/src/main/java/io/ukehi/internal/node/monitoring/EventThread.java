package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.node.Waiting;
import io.ukehi.internal.thread.NodeThread;
import io.ukehi.internal.thread.ThreadGuard;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Calls one listener or logger on a thread of its own. Any thread posts events, without a lock and without waiting.
 * <p>
 * A blocked log file must not cost an election, and a slow listener must not hide an error. So each has its own thread
 * and a bounded queue, and a listener that stays behind misses events.
 */
public final class EventThread
{
    static final int CAPACITY = 1024;
    public static final long SLOW_NS = TimeUnit.SECONDS.toNanos(1);

    /** A full queue keeps the newest event of each kind, so that the recipient ends up with the present state. */
    enum Kind
    {
        ROLE, MEMBERS, SNAPSHOT, FAILURE, LINE
    }

    /** Not a record, because the queue must tell equal events apart. */
    private static final class Event
    {
        private final Kind kind;
        private final Runnable call;
        private long beganNs;

        Event(final Kind kind, final Runnable call)
        {
            this.kind = kind;
            this.call = call;
        }
    }

    private final ConcurrentLinkedQueue<Event> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicReferenceArray<Event> newest = new AtomicReferenceArray<>(Kind.values().length);
    private final AtomicLong droppedCount = new AtomicLong();
    /** The event whose call runs, unless that call was reported as slow already. */
    private final AtomicReference<Event> watched = new AtomicReference<>();
    private final String recipient;
    private final ErrorHandler errors;
    private final NanoClock clock;
    private final ThreadGuard guard;
    private final Thread thread;
    private final Runnable reportThrown = this::reportThrown;
    private Throwable thrownByCall;
    private volatile boolean isEnding;

    /** @param recipient names the listener or logger in errors. */
    EventThread(final String threadName, final String recipient, final ErrorHandler errors, final NanoClock clock)
    {
        this.recipient = recipient;
        this.errors = errors;
        this.clock = clock;
        guard = new ThreadGuard(errors);
        final Runnable loop = this::run;
        thread = new NodeThread(() -> guard.keepRunning(loop), threadName);
    }

    void start()
    {
        if (Thread.State.NEW == thread.getState())
        {
            CycleStack.prepare();
            thread.start();
        }
    }

    /** Throws only before the event is in the queue, so a call that has lacked memory can be repeated. */
    void post(final Kind kind, final Runnable call)
    {
        reportIfSlow();
        final Event event = new Event(kind, call);
        newest.set(kind.ordinal(), event);
        queue.add(event);
        if (size.incrementAndGet() > CAPACITY)
        {
            dropOne();
        }
        LockSupport.unpark(thread);
    }

    private void dropOne()
    {
        try
        {
            for (final Event event : queue)
            {
                if (event != newest.get(event.kind.ordinal()) && queue.remove(event))
                {
                    size.decrementAndGet();
                    droppedCount.incrementAndGet();
                    return;
                }
            }
        }
        catch (final OutOfMemoryError ignore)
        {
            // The queue holds one event more than its capacity.
        }
    }

    /** Any thread. Reports a slow call once. */
    void reportIfSlow()
    {
        final Event event = watched.get();
        if (null != event && clock.nanoTime() - event.beganNs > SLOW_NS && watched.compareAndSet(event, null))
        {
            final String place = isCurrent() ? "" : " (" + CycleStack.whole(thread).place() + ")";
            errors.onError(new IllegalStateException(recipient + " takes more than a second for an event" + place +
                ", and its later events wait. The node continues. Move long work to another thread"));
        }
    }

    private void run()
    {
        while (!isEnding || !queue.isEmpty())
        {
            // Before the next event leaves the queue, because a report may fail for lack of memory.
            reportDropped();
            final Event event = queue.poll();
            if (null == event)
            {
                LockSupport.park(this);
            }
            else
            {
                size.decrementAndGet();
                deliver(event);
            }
        }
    }

    private void reportDropped()
    {
        final long dropped = droppedCount.get();
        if (dropped > 0)
        {
            errors.onError(new IllegalStateException(
                recipient + " has missed " + dropped + " events, because it was too slow for them"));
            droppedCount.addAndGet(-dropped);
        }
    }

    private void deliver(final Event event)
    {
        event.beganNs = clock.nanoTime();
        watched.set(event);
        try
        {
            event.call.run();
            reportIfSlow();
            watched.set(null);
        }
        catch (final Throwable thrown)
        {
            watched.set(null);
            thrownByCall = thrown;
            guard.complete(reportThrown);
        }
    }

    private void reportThrown()
    {
        errors.onError(
            new IllegalStateException(recipient + " threw " + thrownByCall + ". The node continues", thrownByCall));
        thrownByCall = null;
    }

    boolean isCurrent()
    {
        return Thread.currentThread() == thread;
    }

    /** The thread ends when it has delivered the events that wait. */
    void end()
    {
        isEnding = true;
        LockSupport.unpark(thread);
    }

    /** Waits for the thread's end, at most until a time of {@link System#nanoTime()}. Keeps the interrupt flag. */
    void awaitEnd(final long deadlineNs)
    {
        Waiting.until(() -> !thread.isAlive(), deadlineNs);
        reportIfSlow();
    }
}
