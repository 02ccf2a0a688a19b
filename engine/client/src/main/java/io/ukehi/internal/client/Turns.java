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
        while (other instanceof final Closer closer && present != closer.thread)
        {
            LockSupport.parkNanos(PAUSE_NS);
            other = tryClaim(present);
        }
        if (other instanceof final Thread thread && present != thread)
        {
            throw new IllegalStateException("thread " + thread.getName() + " " + rule);
        }
        return null == other;
    }

    /** Returns null if the claimant has got the turn, and otherwise the one that has it. */
    private Object tryClaim(final Object claimant)
    {
        final Object other = holder.compareAndExchange(null, claimant);
        if (null != other || null == offerer || Thread.currentThread() == offerer)
        {
            return other;
        }
        if (!isShared)
        {
            isShared = true;
            // The JVM stops that thread for this. So either its flag is visible now, or its next offer sees isShared.
            offerer.getStackTrace();
        }
        if (isOffering.get())
        {
            release();
            return offerer;
        }
        return null;
    }

    public void release()
    {
        holder.setRelease(null);
    }

    /** As {@link #claim}, for a call that runs no listener. Pass the result to {@link #endOffer} in any case. */
    public boolean beginOffer()
    {
        if (Thread.currentThread() == offerer && !isShared)
        {
            isOffering.setOpaque(true);
            if (!isShared)
            {
                return false;
            }
            isOffering.setRelease(false);
        }
        final boolean isClaimed = claim();
        offerer = null == offerer ? Thread.currentThread() : offerer;
        return isClaimed;
    }

    public void endOffer(final boolean isClaimed)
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
        // The flag would end each pause at once.
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            for (int i = 0; i < CLOSE_ATTEMPTS && !tryClose(close); i++)
            {
                ask.run();
                LockSupport.parkNanos(PAUSE_NS);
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
