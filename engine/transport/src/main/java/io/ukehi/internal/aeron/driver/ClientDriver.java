package io.ukehi.internal.aeron.driver;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;

/**
 * A client's media driver in this process, and how the two wait for each other. Owned by the client's thread.
 * <p>
 * A polled driver runs on that thread, which sleeps until a datagram comes, so no other thread has to be woken for a
 * command or its reply. Any other driver has a {@link DriverHost thread}, and may be {@link SharedHosts shared}.
 */
public final class ClientDriver implements AutoCloseable
{
    /** Shared memory that the driver needs for a client, with a long command in flight and its reply. */
    public static final long NEEDED_LENGTH = 32 * 1024 * 1024;

    private static final String ADVICE =
        ". This client starts its own driver: remove ukehi.client.aeron.dir, or name another directory";

    /** The longest sleep of the client's thread, in milliseconds. A waiting call has deadlines. */
    private static final long CLIENT_SLEEP = 5;

    /** The sleep while the client holds commands. A selector cannot sleep for less than a millisecond. */
    private static final long HOLDING_SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(20);

    /**
     * What a driver must know of a client that may share it.
     *
     * @param kind only clients with equal ones share a driver.
     */
    public record Sharing(Object kind, int memberCount, int replyStreamId)
    {
    }

    /** The client's thread sleeps on it. It outlives each launched driver. */
    public final Sleeper clientSleeper = new Sleeper();
    /** Whether the present cycle of the driver has received something for this client. The driver's thread owns it. */
    boolean hasReplies;
    private final boolean hasOtherSockets = DriverSockets.hasOtherSockets();
    private final String directoryName;
    private final boolean isPolled;
    private final long tickNs;
    /** For the Aeron client of the latest launch. */
    private volatile WaitForNews conductorIdle = new WaitForNews(clientSleeper::wake);
    /** Null before the launch and after {@link #stop()}. */
    private DriverHost host;
    private boolean hasWork;
    private boolean isHolding;
    private Supplier<DriverSecurity> firstSecurity = () -> null;
    private volatile DriverSecurity security;
    /** Null if the client has its driver for itself. */
    private Sharing sharing;
    private volatile boolean isWaitingForDriver = true;

    /** @param directoryName null for one that the client makes. */
    public ClientDriver(final String directoryName, final boolean isPolled)
    {
        this(directoryName, isPolled, TimeUnit.MILLISECONDS.toNanos(1));
    }

    /** @param tickNs takes the place of a millisecond in the length of each sleep. */
    ClientDriver(final String directoryName, final boolean isPolled, final long tickNs)
    {
        this.directoryName = directoryName;
        this.isPolled = isPolled && !hasOtherSockets;
        this.tickNs = tickNs;
    }

    /** Before the launch. A client that joins a driver needs no security of its own. Returns this. */
    public ClientDriver securedBy(final Supplier<DriverSecurity> driverSecurity)
    {
        firstSecurity = driverSecurity;
        return this;
    }

    /** Any thread: that of the latest driver, also after its end; null for none. */
    public DriverSecurity security()
    {
        return security;
    }

    /** Before the launch: lets the client share a driver that has a thread and no named directory. Returns this. */
    public ClientDriver sharedAs(final Sharing wanted)
    {
        sharing = null == directoryName && !isPolled && !hasOtherSockets ? wanted : null;
        return this;
    }

    public boolean isShared()
    {
        return null != sharing;
    }

    /** Launches or joins a driver, also after {@link #stop()}. Returns the settings of an Aeron client for it. */
    public Aeron.Context launch()
    {
        conductorIdle = new WaitForNews(clientSleeper::wake);
        if (isShared())
        {
            host = SharedHosts.join(this, sharing, this::newHost);
        }
        else
        {
            host = newHost();
            host.add(this);
        }
        security = host.security;
        final Aeron.Context client = host.driver.clientContext();
        return isPolled ? client.driverAgentInvoker(host.driver.invoker()).useConductorAgentInvoker(true) :
            hasOtherSockets ? client : client.idleStrategy(conductorIdle);
    }

    private DriverHost newHost()
    {
        // All commands and replies pass through this memory. If its name is random, no other user needs it.
        final boolean isHidden = null == directoryName;
        final DriverSecurity keys = null == security ? firstSecurity.get() : security.successor();
        try
        {
            return isPolled || hasOtherSockets ?
                new DriverHost(takeDirectory(), isHidden, isPolled ? clientSleeper : null, keys) :
                DriverHost.withThread(takeDirectory(), isHidden, keys, tickNs);
        }
        catch (final Throwable ex)
        {
            CloseHelper.quietClose(keys);
            throw ex;
        }
    }

    private DriverDirectory takeDirectory()
    {
        try
        {
            return null == directoryName ?
                DriverDirectory.create(CommonContext.getAeronDirectoryName(), NEEDED_LENGTH) :
                NamedDirectory.take(directoryName);
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(FileErrors.explain(ex) + ADVICE);
        }
        catch (final UncheckedIOException ex)
        {
            throw null == directoryName ? ex : new IllegalStateException(ex.getMessage() + ADVICE, ex);
        }
    }

    int replyStreamId()
    {
        return isShared() ? sharing.replyStreamId() : 0;
    }

    /**
     * The driver's thread, after a cycle with work.
     *
     * @param hasNews whether the driver has announced a new stream, or the end of one.
     */
    void onCycle(final boolean hasNews)
    {
        if (hasNews)
        {
            conductorIdle.wake();
        }
        if (hasReplies || isWaitingForDriver)
        {
            hasReplies = false;
            clientSleeper.wake();
        }
    }

    /**
     * Tells a shared driver whether the client waits for more than replies, such as a connection or room in a stream.
     * Only then does each cycle with work wake the client.
     */
    public void waitForDriver(final boolean isWaiting)
    {
        if (isShared() && isWaiting != isWaitingForDriver)
        {
            isWaitingForDriver = isWaiting;
            // The driver may have done its part just before.
            clientSleeper.wake();
        }
    }

    /** Runs a polled driver. Returns work done. */
    public int doWork()
    {
        hasWork = false;
        return isPolled && null != host ? host.driver.invoke() : 0;
    }

    /** The client has handed something to the driver. A polled driver must send it before the thread sleeps. */
    public void onWork()
    {
        if (isPolled)
        {
            hasWork = true;
        }
        else if (null != host)
        {
            host.wake();
        }
    }

    /** Lets the client's thread sleep until the driver has something for it, or returns the other strategy. */
    public IdleStrategy clientIdle(final IdleStrategy other)
    {
        final long sleepNs = isPolled ? tickNs : CLIENT_SLEEP * tickNs;
        return hasOtherSockets ? other : new WaitForWork(clientSleeper, sleepNs,
            () -> hasWork ? WaitForWork.LOOK_ONCE_MORE : isHolding ? WaitForWork.LOOK : sleepNs,
            new SleepingIdleStrategy(HOLDING_SLEEP_NS));
    }

    /** @param ns in which the commands that the client holds are due; 0 if it holds none. */
    public void onHeld(final long ns)
    {
        isHolding = ns > 0;
    }

    /** Any thread: ends the sleep of the client's thread. */
    public void wakeClient()
    {
        clientSleeper.wake();
    }

    /** Whether the driver's thread has failed or was interrupted. */
    public boolean hasEnded()
    {
        return null != host && host.threads.hasEnded();
    }

    /** Lets the Aeron client of the latest launch close without delay. */
    public void beforeClose()
    {
        conductorIdle.beforeClose();
    }

    /** The driver sends what the client has said last, and ends unless other clients use it. */
    public void stop()
    {
        if (null != host)
        {
            CloseHelper.quietCloseAll(this::doWork, isShared() ? () -> SharedHosts.leave(this, host) : host);
            host = null;
        }
    }

    @Override
    public void close()
    {
        stop();
        clientSleeper.close();
    }
}
