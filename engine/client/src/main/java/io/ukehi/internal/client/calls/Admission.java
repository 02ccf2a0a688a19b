package io.ukehi.internal.client.calls;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Hands the calls and subscriptions of any thread to the thread of an {@code AsyncClient}. It limits the calls in
 * flight, and takes nothing after the client was closed. Thread-safe.
 * <p>
 * The callbacks free room without the lock, so that they and the callers do not put each other to sleep. No caller
 * misses that room: it sets {@link #isAwaited} and then reads {@link #freed}, while {@link #free} changes the latter
 * and then reads the former. So one of them sees the other, and the caller has the lock until it waits.
 */
public final class Admission
{
    private static final long MAX_BYTES = 32 * 1024 * 1024;
    /** Greater than any total of bytes in flight: twice their limit, and one array of any length. */
    private static final long ONE_CALL = 1L << Integer.SIZE;

    final Queue<AsyncCall<?>> calls = new ConcurrentLinkedQueue<>();
    final Queue<MessageFeed> feeds = new ConcurrentLinkedQueue<>();
    final NumberedCalls numbered = new NumberedCalls();

    final Exceptions exceptions;
    final int maxCount;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasRoom = lock.newCondition();
    /** The room that the next two fields still include: {@link #ONE_CALL} and the length for each ended call. */
    private final AtomicLong freed = new AtomicLong();
    private int count;
    private long bytes;
    /** Whether a caller may wait for a signal. Only the holder of the lock changes it. */
    private volatile boolean isAwaited;
    private volatile boolean isClosed;
    private volatile Throwable abortCause;

    Admission(final int maxCount, final Exceptions exceptions)
    {
        this.maxCount = maxCount;
        this.exceptions = exceptions;
        // The first signal allocates while the JVM links it, and a client must be able to close with a full heap.
        signal(false);
    }

    /**
     * Takes a call, and waits for room if that is needed.
     *
     * @param isCallback whether the caller is a thread of the client. These make the room, so they cannot wait for it.
     * @return null, or else why the call is not taken.
     */
    RuntimeException admit(final AsyncCall<?> call, final BooleanSupplier isCallback)
    {
        lock.lock();
        try
        {
            final RuntimeException refusal =
                isClosed || isFull(1) ? awaitRoom(call.rules.timeoutNs, isCallback.getAsBoolean()) : null;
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
        while (!isClosed && isFull(factor))
        {
            if (leftNs <= 0)
            {
                return exceptions.timeout("no room for the call" +
                    (isCallback ? " of a callback" : Explanations.within(waitNs)) + ": " + count + " calls with " +
                    bytes + " bytes are in flight (ukehi.client.max.outstanding)");
            }
            try
            {
                isAwaited = true;
                leftNs = 0 == freed.get() ? hasRoom.awaitNanos(leftNs) : leftNs;
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
                return exceptions.general("interrupted while waiting for room; nothing was applied", ex);
            }
        }
        return isClosed ? closed() : null;
    }

    /** Collects the freed room only when it is needed, because another thread keeps writing that field. */
    private boolean isFull(final int factor)
    {
        if (isAtLimit(factor))
        {
            final long room = freed.getAndSet(0);
            count -= (int)(room / ONE_CALL);
            bytes -= room % ONE_CALL;
        }
        return isAtLimit(factor);
    }

    private boolean isAtLimit(final int factor)
    {
        return count >= factor * maxCount || bytes >= factor * MAX_BYTES;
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
        freed.addAndGet(ONE_CALL + length);
        if (isAwaited)
        {
            signal(false);
        }
    }

    void close()
    {
        signal(true);
    }

    private void signal(final boolean isClosing)
    {
        lock.lock();
        try
        {
            isClosed |= isClosing;
            hasRoom.signalAll();
            isAwaited = false;
        }
        finally
        {
            lock.unlock();
        }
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
