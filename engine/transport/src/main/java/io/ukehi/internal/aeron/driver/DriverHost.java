package io.ukehi.internal.aeron.driver;

import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.Sleeper;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.collections.ArrayUtil;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NoOpIdleStrategy;

/**
 * A running media driver, and the clients of this process that use it. Its thread sleeps until a datagram comes or a
 * client hands something over, and then wakes only the clients that have a reason to look.
 * <p>
 * That thread waits for no client. Each client has its own Aeron client and its own streams. So one that hangs, is
 * interrupted or is not polled holds up no other. Any thread.
 */
final class DriverHost implements AutoCloseable
{
    /** The longest sleep of the driver's thread, in ticks. Aeron has deadlines. */
    private static final long DRIVER_SLEEP = 20;
    private static final long CYCLE_POLL_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final int MAX_CYCLE_POLLS = 10_000;

    final DriverThreads threads = new DriverThreads(false);
    final EmbeddedDriver driver;
    /** Null for none. */
    final DriverSecurity security;
    /** When clients have left. Only with security. */
    private final ArrayDeque<Long> leftNs = new ArrayDeque<>();
    /** Null unless this object has given the driver a thread. */
    private Sleeper ownSleeper;
    /** A change replaces both. */
    private volatile ClientDriver[] clients = {};
    private volatile Int2ObjectHashMap<ClientDriver> byStream = new Int2ObjectHashMap<>();
    private volatile long cycleCount;
    private long newsPosition;

    /**
     * @param directory is closed with the driver, or if the launch fails.
     * @param isHidden  whether no other user may read the driver's files.
     * @param sleeper   of the thread that runs the driver; null if Aeron gives the driver a thread that polls.
     * @param security  null for none. It is closed with the driver.
     */
    DriverHost(
        final DriverDirectory directory, final boolean isHidden, final Sleeper sleeper, final DriverSecurity security)
    {
        this.security = security;
        driver = new EmbeddedDriver(
            EmbeddedDriver.newContext().counterValuesBufferLength(SharedHosts.COUNTERS_LENGTH)
                .errorHandler(DriverHost::logLostOffload),
            directory, isHidden, null, null != sleeper,
            new DriverSockets(sleeper).securedBy(security).onStream(this::onStream), threads);
    }

    /** The driver belongs to no single client's error handler. Clients notice its other errors by their effects. */
    private static void logLostOffload(final Throwable error)
    {
        if (error instanceof NetworkException)
        {
            System.getLogger("io.ukehi.client").log(System.Logger.Level.WARNING, error.getMessage());
        }
    }

    /**
     * Launches a driver with a thread that sleeps.
     *
     * @param tickNs takes the place of a millisecond in the length of each sleep.
     */
    static DriverHost withThread(
        final DriverDirectory directory, final boolean isHidden, final DriverSecurity security, final long tickNs)
    {
        Sleeper sleeper = null;
        DriverHost host = null;
        try
        {
            sleeper = new Sleeper();
            host = new DriverHost(directory, isHidden, sleeper, security);
            host.ownSleeper = sleeper;
            host.threads.start("ukehi-client-driver", host::cycle,
                new WaitForWork(sleeper, tickNs, () -> DRIVER_SLEEP * tickNs, NoOpIdleStrategy.INSTANCE),
                sleeper, host.driver.errors());
            return host;
        }
        catch (final Throwable ex)
        {
            CloseHelper.quietCloseAll(host, sleeper, directory);
            throw ex;
        }
    }

    synchronized void add(final ClientDriver client)
    {
        replaceClients(ArrayUtil.add(clients, client));
    }

    synchronized void remove(final ClientDriver client)
    {
        replaceClients(ArrayUtil.remove(clients, client));
        if (null != security)
        {
            leftNs.add(System.nanoTime());
        }
    }

    private void replaceClients(final ClientDriver[] present)
    {
        final Int2ObjectHashMap<ClientDriver> map = new Int2ObjectHashMap<>();
        for (final ClientDriver client : present)
        {
            map.put(client.replyStreamId(), client);
        }
        byStream = map;
        clients = present;
    }

    int clientCount()
    {
        return clients.length;
    }

    /** Whether the members would admit a further client of this driver as they would one with its own. */
    synchronized boolean isSecurityShareable()
    {
        leftNs.removeIf(timeNs -> System.nanoTime() - timeNs > DriverSecurity.CLOSED_CLIENT_NS);
        return null == security || clients.length + leftNs.size() < DriverSecurity.MAX_CLIENTS && security.isAsNew();
    }

    boolean hasReplyStream(final int streamId)
    {
        return byStream.containsKey(streamId);
    }

    /** The datagram is not in its term buffer yet, so the client is woken only after the cycle. */
    private void onStream(final int streamId)
    {
        final ClientDriver client = byStream.get(streamId);
        if (null != client)
        {
            client.hasReplies = true;
        }
    }

    private int cycle()
    {
        final int workCount = driver.invoke();
        final long position = driver.files.newsPosition();
        final boolean hasNews = position != newsPosition;
        newsPosition = position;
        if (workCount > 0 || hasNews)
        {
            for (final ClientDriver client : clients)
            {
                client.onCycle(hasNews);
            }
        }
        cycleCount++;
        return workCount;
    }

    /** A client has handed something to a driver with a thread. */
    void wake()
    {
        if (null != ownSleeper)
        {
            ownSleeper.wake();
        }
    }

    /** Waits until a driver with a thread has sent what it has now, because the process may exit next. */
    void awaitCycle()
    {
        // The present cycle may have passed the streams already.
        final long wanted = cycleCount + 2;
        for (int i = 0; i < MAX_CYCLE_POLLS && cycleCount < wanted && !threads.hasEnded(); i++)
        {
            wake();
            LockSupport.parkNanos(CYCLE_POLL_NS);
        }
    }

    /** A driver with a thread sends what its clients have said last. */
    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(threads::stop, driver, ownSleeper, security);
    }
}
