package io.ukehi.internal.thread;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.function.Consumer;

/**
 * Lets a thread sleep until a datagram arrives in one of its sockets, another thread {@link #wake() wakes} it, or a
 * given time has passed.
 */
public final class Sleeper implements AutoCloseable
{
    private static final long NS_PER_MS = 1_000_000;
    private static final Consumer<SelectionKey> FOUND = key -> ((Runnable)key.attachment()).run();

    private final Selector selector;
    private volatile boolean isAsleep;
    private volatile boolean isWoken;
    private boolean hasLooked;
    private long limitNs = Long.MAX_VALUE;

    public Sleeper()
    {
        try
        {
            selector = Selector.open();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Any thread. From now on datagrams in this socket end the sleep, until it is closed.
     *
     * @param onFound called by the thread that slept, when there is something in the socket.
     */
    public void watch(final DatagramChannel channel, final Runnable onFound)
    {
        try
        {
            channel.register(selector, SelectionKey.OP_READ, onFound);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        wake();
    }

    /** The sleeping thread calls this after a socket was closed. Only then the operating system frees the port. */
    public void forgetClosed()
    {
        select(0);
    }

    /** The sleeping thread calls this to find the sockets with datagrams. After a sleep they are known already. */
    public void look()
    {
        if (hasLooked)
        {
            hasLooked = false;
        }
        else
        {
            select(0);
        }
    }

    /**
     * Sleeps for at most this time, rounded up to milliseconds. Returns at once if the thread was woken since the last
     * sleep.
     */
    public void sleep(final long ns)
    {
        isAsleep = true;
        select(sleepMs(ns));
        limitNs = Long.MAX_VALUE;
        isAsleep = false;
        isWoken = false;
        hasLooked = true;
    }

    /** How long {@link #sleep} would sleep now if nothing came. */
    public long sleepMs(final long ns)
    {
        return isWoken ? 0 : Math.ceilDiv(Math.min(ns, limitNs), NS_PER_MS);
    }

    /** The sleeping thread calls this to limit its next sleep, which still lasts for a millisecond. */
    public void limitNextSleep(final long ns)
    {
        limitNs = Math.clamp(ns, 1, limitNs);
    }

    private void select(final long ms)
    {
        if (!selector.isOpen())
        {
            return;
        }
        try
        {
            if (ms > 0)
            {
                selector.select(FOUND, ms);
            }
            else
            {
                selector.selectNow(FOUND);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Any thread. Whether the thread sleeps. */
    public boolean isAsleep()
    {
        return isAsleep;
    }

    /** Any thread, after it has handed over work. Makes a system call only if the other thread sleeps. */
    public void wake()
    {
        isWoken = true;
        if (isAsleep)
        {
            selector.wakeup();
        }
    }

    /** Frees the ports of closed sockets. */
    @Override
    public void close()
    {
        try
        {
            selector.close();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
