package io.ukehi.internal.client;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets one thread at a time into a client, and refuses a second one before it has changed anything. Two threads inside
 * could send one command with the bytes or the number of another.
 * <p>
 * A poll takes its turn with an atomic instruction, which would be too slow for each offer. So the first thread that
 * offers only sets a flag, for as long as no other thread calls the client. When one does, all calls use the atomic
 * instruction from then on.
 */
public final class Turns
{
    private static final long PAUSE_NS = 1_000_000;
    private static final int CLOSE_ATTEMPTS = 1000;

    /** A thread that closes something. Others wait for it, because programs close their clients in shutdown hooks. */
    private record Closer(Thread thread)
    {
    }

    private final String rule;
    /** The thread that has the turn, or a {@link Closer}; null while none has. */
    private final AtomicReference<Object> holder = new AtomicReference<>();
    private final AtomicBoolean isOffering = new AtomicBoolean();
    /** The first thread that has offered. Only the holder of the turn sets it. */
    private Thread offerer;
    private volatile boolean isShared;
    /** Whether the offerer is sure to see that the client is shared. Only the holder of the turn uses it. */
    private boolean isOffererTold;

    /** @param rule follows the name of the other thread in a refusal. */
    public Turns(final String rule)
    {
        this.rule = rule;
    }

    /**
     * This thread takes the turn, and calls {@link #release} afterwards.
     *
     * @return false if it has the turn already.
     * @throws IllegalStateException if another thread has it.
     */
    public boolean claim()
    {
        final Thread present = Thread.currentThread();
        Object other = tryClaim(present);
        if (other instanceof Closer)
        {
            other = claimAfterClose(present, other);
        }
        if (other instanceof final Thread thread && present != thread)
        {
            throw new IllegalStateException("thread " + thread.getName() + " " + rule);
        }
        return null == other;
    }

    private Object claimAfterClose(final Thread present, final Object first)
    {
        Object other = first;
        boolean isInterrupted = false;
        try
        {
            while (other instanceof final Closer closer && present != closer.thread)
            {
                isInterrupted |= pause();
                other = tryClaim(present);
            }
            return other;
        }
        finally
        {
            if (isInterrupted)
            {
                present.interrupt();
            }
        }
    }

    /** Clears the thread's interrupt, which would end each pause at once. Returns whether it had one. */
    private static boolean pause()
    {
        final boolean isInterrupted = Thread.interrupted();
        LockSupport.parkNanos(PAUSE_NS);
        return isInterrupted;
    }

    /** Returns null if the claimant has got the turn, and otherwise the one that has it. */
    private Object tryClaim(final Object claimant)
    {
        final Object other = holder.compareAndExchange(null, claimant);
        if (null != other || null == offerer || Thread.currentThread() == offerer)
        {
            return other;
        }
        if (!isOffererTold)
        {
            tellOfferer();
        }
        if (isOffering.get())
        {
            release();
            return offerer;
        }
        return null;
    }

    private void tellOfferer()
    {
        isShared = true;
        try
        {
            // The JVM stops that thread for this. So either its flag is visible now, or its next offer sees isShared.
            offerer.getStackTrace();
        }
        catch (final Throwable ex)
        {
            // The heap may be full. The next claimant tries again.
            release();
            throw ex;
        }
        isOffererTold = true;
    }

    public void release()
    {
        holder.setRelease(null);
    }

    /** As {@link #claim}, for an offer, which runs no listener. Pass the result to {@link #endCall} in any case. */
    public boolean beginOffer()
    {
        if (tryFlag())
        {
            return false;
        }
        final boolean isClaimed = claim();
        offerer = null == offerer ? Thread.currentThread() : offerer;
        return isClaimed;
    }

    /** As {@link #beginOffer}, but leaves the fast way to others: a thread may set the client up, and hand it over. */
    public boolean beginCall()
    {
        return !tryFlag() && claim();
    }

    private boolean tryFlag()
    {
        if (Thread.currentThread() == offerer && !isShared)
        {
            isOffering.setOpaque(true);
            if (!isShared)
            {
                return true;
            }
            isOffering.setRelease(false);
        }
        return false;
    }

    public void endCall(final boolean isClaimed)
    {
        if (isClaimed)
        {
            release();
        }
        else
        {
            isOffering.setRelease(false);
        }
    }

    /** Closes something unless another thread has the turn. Returns whether it has. */
    public boolean tryClose(final Runnable close)
    {
        final Thread present = Thread.currentThread();
        final Object other = tryClaim(new Closer(present));
        if (null != other && present != (other instanceof final Closer closer ? closer.thread : other))
        {
            return false;
        }
        try
        {
            close.run();
            return true;
        }
        finally
        {
            if (null == other)
            {
                release();
            }
        }
    }

    /**
     * Closes the client. If another thread has the turn, this asks that one to close it, and waits a second at most,
     * because that thread's listener may wait for the caller.
     *
     * @param close must be idempotent.
     * @param ask   makes the other thread close the client at the end of its poll.
     */
    public void close(final Runnable close, final Runnable ask)
    {
        boolean isInterrupted = Thread.interrupted();
        try
        {
            for (int i = 0; i < CLOSE_ATTEMPTS && !tryClose(close); i++)
            {
                ask.run();
                isInterrupted |= pause();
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
}
