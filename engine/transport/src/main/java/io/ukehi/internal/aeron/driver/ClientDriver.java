package io.ukehi.internal.aeron.driver;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;

/**
 * The media driver that a client launches, and how the two wait for each other. Owned by the client's thread.
 * <p>
 * A polled driver runs on that thread, which sleeps until a datagram comes, so no other thread has to be woken for a
 * command or its reply. Otherwise the driver's thread sleeps until a datagram comes or the client hands something over,
 * and then wakes the client's thread.
 */
public final class ClientDriver implements AutoCloseable
{
    /** Shared memory that the driver needs, with a long command in flight and its reply. */
    public static final long NEEDED_LENGTH = 32 * 1024 * 1024;

    private static final String ADVICE =
        ". This client starts its own driver: remove ukehi.client.aeron.dir, or name another directory";

    /** Longest sleeps, in milliseconds. A waiting call has deadlines, and so has Aeron. */
    private static final long CLIENT_SLEEP = 5;
    private static final long DRIVER_SLEEP = 20;

    /** The client's thread sleeps on it. It outlives each launched driver. */
    public final Sleeper clientSleeper = new Sleeper();
    /** Whether the application has replaced Aeron's sockets by properties. No thread can wait for those. */
    private final boolean hasOtherSockets =
        null != System.getProperty(Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME) ||
        null != System.getProperty(Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME);
    private final String directoryName;
    private final boolean isPolled;
    private final long tickNs;
    private final Sleeper driverSleeper;
    private DriverThreads threads;
    /** Null before the launch and after {@link #stop()}. */
    private EmbeddedDriver driver;
    private boolean hasWork;
    private DriverSecurity security;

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
        driverSleeper = this.isPolled ? clientSleeper : new Sleeper();
    }

    /** Before the launch; null for no security. The caller closes it. Returns this. */
    public ClientDriver securedBy(final DriverSecurity driverSecurity)
    {
        security = driverSecurity;
        return this;
    }

    /** Launches a driver, also after {@link #stop()}. Returns the settings of an Aeron client for it. */
    public Aeron.Context launch()
    {
        final MediaDriver.Context context = new MediaDriver.Context()
            .counterValuesBufferLength(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN);
        final DriverSockets sockets = new DriverSockets(hasOtherSockets ? null : driverSleeper).securedBy(security);
        threads = new DriverThreads(false);
        // All commands and replies pass through this memory. If its name is random, no other user needs it.
        driver = new EmbeddedDriver(
            context, takeDirectory(), null == directoryName, null, !hasOtherSockets, sockets, threads);
        final Aeron.Context client = EmbeddedDriver.clientContext(driver.directoryName(), threads);
        if (isPolled)
        {
            client.driverAgentInvoker(driver.invoker()).useConductorAgentInvoker(true);
        }
        else if (!hasOtherSockets)
        {
            threads.start("ukehi-client-driver", this::cycle,
                new WaitForWork(driverSleeper, tickNs, () -> DRIVER_SLEEP * tickNs, NoOpIdleStrategy.INSTANCE),
                driverSleeper, driver.errors());
        }
        return client;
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

    private int cycle()
    {
        final int workCount = driver.invoke();
        if (workCount > 0)
        {
            clientSleeper.wake();
        }
        return workCount;
    }

    /** Runs a polled driver. Returns work done. */
    public int doWork()
    {
        hasWork = false;
        return isPolled && null != driver ? driver.invoke() : 0;
    }

    /** The client has handed something to the driver. A polled driver must send it before the thread sleeps. */
    public void onWork()
    {
        if (isPolled)
        {
            hasWork = true;
        }
        else
        {
            driverSleeper.wake();
        }
    }

    /** Lets the client's thread sleep until the driver has something for it, or returns the other strategy. */
    public IdleStrategy clientIdle(final IdleStrategy other)
    {
        final long sleepNs = isPolled ? tickNs : CLIENT_SLEEP * tickNs;
        return hasOtherSockets ? other : new WaitForWork(
            clientSleeper, sleepNs, () -> hasWork ? WaitForWork.LOOK_ONCE_MORE : sleepNs, NoOpIdleStrategy.INSTANCE);
    }

    /** Any thread: ends the sleep of the client's thread. */
    public void wakeClient()
    {
        clientSleeper.wake();
    }

    /** Whether the driver's thread has failed or was interrupted. */
    public boolean hasEnded()
    {
        return null != driver && threads.hasEnded();
    }

    /** The driver sends what the client has said last, and ends. */
    public void stop()
    {
        if (null != driver)
        {
            CloseHelper.quietCloseAll(this::doWork, threads::stop, driver);
            driver = null;
        }
    }

    @Override
    public void close()
    {
        stop();
        CloseHelper.closeAll(driverSleeper, clientSleeper);
    }
}
