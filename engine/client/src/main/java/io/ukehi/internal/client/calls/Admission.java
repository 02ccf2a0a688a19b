package io.ukehi.internal.client.calls;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Hands the calls and subscriptions of any thread to the thread of an {@code AsyncClient}. It limits the calls in
 * flight, and takes nothing after the client was closed. Thread-safe.
 */
public final class Admission
{
    private static final long MAX_BYTES = 32 * 1024 * 1024;

    final Queue<AsyncCall<?>> calls = new ConcurrentLinkedQueue<>();
    final Queue<MessageFeed> feeds = new ConcurrentLinkedQueue<>();
    final NumberedCalls numbered = new NumberedCalls();

    final Exceptions exceptions;
    private final int maxCount;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasRoom = lock.newCondition();
    private int count;
    private long bytes;
    private volatile boolean isClosed;
    private volatile Throwable abortCause;

    Admission(final int maxCount, final Exceptions exceptions)
    {
        this.maxCount = maxCount;
        this.exceptions = exceptions;
    }

    /**
     * Takes a call, and waits for room if that is needed.
     *
     * @param isCallback whether the caller is a thread of the client. These make the room, so they cannot wait for it.
     * @return null, or else why the call is not taken.
     */
    RuntimeException admit(final AsyncCall<?> call, final boolean isCallback)
    {
        lock.lock();
        try
        {
            final RuntimeException refusal = awaitRoom(call.rules.timeoutNs, isCallback);
            if (null == refusal)
            {
                calls.add(call);
                count++;
                bytes += call.length;
            }
            else if (call instanceof AsyncCall.Command<?> command)
            {
                numbered.onNotSent(command);
            }
            return refusal;
        }
        finally
        {
            lock.unlock();
        }
    }

    private RuntimeException awaitRoom(final long waitNs, final boolean isCallback)
    {
        final int factor = isCallback ? 2 : 1;
        long leftNs = isCallback ? 0 : waitNs;
        while (!isClosed && (count >= factor * maxCount || bytes >= factor * MAX_BYTES))
        {
            if (leftNs <= 0)
            {
                return exceptions.timeout("no room for the call" +
                    (isCallback ? " of a callback" : Explanations.within(waitNs)) + ": " + count + " calls with " +
                    bytes + " bytes are in flight (ukehi.client.max.outstanding)");
            }
            try
            {
                leftNs = hasRoom.awaitNanos(leftNs);
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
                return exceptions.general("interrupted while waiting for room; nothing was applied", ex);
            }
        }
        return isClosed ? closed() : null;
    }

    /** Takes a subscription. Returns false if the client is closed. */
    boolean admit(final MessageFeed feed)
    {
        lock.lock();
        try
        {
            return !isClosed && feeds.add(feed);
        }
        finally
        {
            lock.unlock();
        }
    }

    /** A call with this length is no longer in flight. */
    public void free(final int length)
    {
        lock.lock();
        count--;
        bytes -= length;
        hasRoom.signalAll();
        lock.unlock();
    }

    void close()
    {
        lock.lock();
        isClosed = true;
        hasRoom.signalAll();
        lock.unlock();
    }

    /** Closes, and gives all later refusals a cause. */
    void abort(final Throwable cause)
    {
        abortCause = cause;
        close();
    }

    /** Null unless the client was aborted, or has failed. */
    Throwable abortCause()
    {
        return abortCause;
    }

    /** The refusal of a closed client. */
    RuntimeException closed()
    {
        return exceptions.closed(abortCause);
    }

    boolean isClosed()
    {
        return isClosed;
    }
}
