package io.ukehi.internal.client;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.Sleeper;
import io.ukehi.internal.aeron.DriverSockets;
import io.ukehi.internal.aeron.InvokedDriver;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentInvoker;

/**
 * A media driver on the thread that polls the client. With nothing to do, this thread sleeps until a datagram comes. So
 * no other thread has to be woken for a command or its reply.
 */
final class PolledDriver implements OwnDriver
{
    /** Longest sleep. The client and Aeron have deadlines, too. */
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Sleeper sleeper = new Sleeper();
    private final long maxSleepNs;
    private AgentInvoker invoker;
    /** Null while there is no driver. */
    private InvokedDriver driver;
    private boolean hasWork;

    PolledDriver()
    {
        this(MAX_SLEEP_NS);
    }

    PolledDriver(final long maxSleepNs)
    {
        this.maxSleepNs = maxSleepNs;
    }

    @Override
    public MediaDriver launch(final MediaDriver.Context context)
    {
        final DriverSockets sockets = new DriverSockets(sleeper);
        final MediaDriver launched = MediaDriver.launch(sockets.applyTo(context.threadingMode(ThreadingMode.INVOKER)));
        invoker = launched.sharedAgentInvoker();
        driver = new InvokedDriver(invoker, sockets);
        return launched;
    }

    @Override
    public void applyTo(final Aeron.Context context)
    {
        context.driverAgentInvoker(invoker).useConductorAgentInvoker(true);
    }

    @Override
    public int doWork()
    {
        hasWork = false;
        return null == driver ? 0 : driver.invoke();
    }

    @Override
    public void onWork()
    {
        hasWork = true;
    }

    /** What the client has written in its last poll must be sent before the thread sleeps. */
    @Override
    public void awaitMessages()
    {
        if (!hasWork)
        {
            sleeper.sleep(maxSleepNs);
        }
    }

    @Override
    public void stop()
    {
        doWork();
        driver = null;
    }

    @Override
    public void close()
    {
        sleeper.close();
    }
}
