package io.ukehi.internal.client.calls;

import io.ukehi.internal.thread.ThreadGuard;
import io.ukehi.push.Position;
import io.ukehi.push.PushSubscription;
import org.agrona.ErrorHandler;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The events of an {@code AsyncSubscription}, on their way from the client's thread to the listener's. That class
 * documents the methods that the program calls. Thread-safe.
 */
public final class MessageQueue implements PushSubscription
{
    /** What an event takes on the heap beside its message. */
    private static final int EVENT_LENGTH = 128;
    private static final Runnable NO_CALL = () -> {};

    /** @param next the position after the call; null if the subscription ends here. */
    private record Event(Runnable call, Position next, int length)
    {
    }

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final CompletableFuture<Position> end = new CompletableFuture<>();
    private final int maxWaitingBytes;
    private final Runnable wakeClient;
    private final ThreadGuard guard;
    private final Runnable finish = this::finish;
    private volatile Position position;
    private volatile String problem = "the client has not subscribed yet";
    private volatile boolean isClosed;
    private volatile Throwable failure;

    public MessageQueue(final int maxWaitingBytes, final Runnable wakeClient, final ErrorHandler errors)
    {
        this.maxWaitingBytes = maxWaitingBytes;
        this.wakeClient = wakeClient;
        guard = new ThreadGuard(errors);
    }

    @Override
    public long nextNumber()
    {
        return position.number();
    }

    @Override
    public Position position()
    {
        return position;
    }

    @Override
    public String problem()
    {
        return null != failure ? "the subscription has failed: " + failure :
            isClosed ? "the subscription is closed" : problem;
    }

    public CompletableFuture<Position> ended()
    {
        return end.copy();
    }

    @Override
    public void close()
    {
        stop(null);
    }

    /** @param cause null unless the subscription has failed. */
    synchronized void stop(final Throwable cause)
    {
        if (!isClosed)
        {
            failure = cause;
            // Before the flag, so that a call which has lacked memory can be repeated.
            addEnd();
            isClosed = true;
            wakeClient.run();
        }
    }

    boolean isClosed()
    {
        return isClosed;
    }

    /** Before the first event. */
    void beginAt(final Position from)
    {
        position = from;
    }

    void problem(final String text)
    {
        problem = text;
    }

    /** Queues a call of the listener for a message of so many bytes. */
    void add(final Runnable call, final Position next, final int length)
    {
        waitingBytes.addAndGet(EVENT_LENGTH + length);
        events.add(new Event(call, next, EVENT_LENGTH + length));
    }

    /** The position has moved on without a message. */
    void addProgress(final Position next)
    {
        add(NO_CALL, next, 0);
    }

    /** The subscription ends after the events so far. */
    void addEnd()
    {
        add(NO_CALL, null, 0);
    }

    boolean isFull()
    {
        return waitingBytes.get() >= maxWaitingBytes;
    }

    /** The listener's thread runs this until the subscription has ended. */
    void deliverAll()
    {
        while (!end.isDone())
        {
            try
            {
                deliver(events.take());
            }
            catch (final InterruptedException ignore)
            {
                // The listener has left the flag set. Only close ends a subscription.
            }
        }
    }

    /** As {@link #deliverAll()}, for one event. Returns false if none waits. */
    public boolean deliverNext()
    {
        final Event event = end.isDone() ? null : events.poll();
        if (null != event)
        {
            deliver(event);
        }
        return null != event;
    }

    private void deliver(final Event event)
    {
        if (isClosed || null == event.next)
        {
            guard.complete(finish);
            return;
        }
        try
        {
            event.call.run();
        }
        catch (final Throwable thrown)
        {
            markFailed(thrown);
            guard.complete(finish);
            guard.report(thrown);
            return;
        }
        position = event.next;
        final long before = waitingBytes.getAndAdd(-event.length);
        if (before >= maxWaitingBytes && before - event.length < maxWaitingBytes)
        {
            wakeClient.run();
        }
    }

    private synchronized void markFailed(final Throwable thrown)
    {
        failure = thrown;
        isClosed = true;
        wakeClient.run();
    }

    private void finish()
    {
        close();
        events.clear();
        if (null == failure)
        {
            end.complete(position);
        }
        else
        {
            end.completeExceptionally(failure);
        }
    }
}
