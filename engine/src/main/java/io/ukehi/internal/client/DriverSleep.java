package io.ukehi.internal.client;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.Sleeper;
import io.ukehi.internal.aeron.DriverSockets;
import io.ukehi.internal.aeron.InvokedDriver;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;

/**
 * How a client and the media driver that it launches wait for each other. The driver's thread sleeps until a datagram
 * comes or the client hands something over, and then wakes the client's thread, if that waits for an answer.
 */
final class DriverSleep implements OwnDriver
{
    /** Longest sleep of a thread in a waiting call, which also has deadlines. */
    private static final long CLIENT_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Aeron's timers are shorter while something is under way: the driver's sleep grows from here. */
    private static final long MIN_DRIVER_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_DRIVER_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int WAKE_INTERVAL_MS = 1;

    private final Sleeper driver = new Sleeper();
    private final Sleeper client = new Sleeper();
    private final long clientSleepNs;
    private final long minDriverSleepNs;
    private final long maxDriverSleepNs;
    /** Null while there is no driver. */
    private AgentRunner runner;

    DriverSleep()
    {
        this(CLIENT_SLEEP_NS, MIN_DRIVER_SLEEP_NS, MAX_DRIVER_SLEEP_NS);
    }

    /** With other limits, in nanoseconds. */
    DriverSleep(final long clientSleepNs, final long minDriverSleepNs, final long maxDriverSleepNs)
    {
        this.clientSleepNs = clientSleepNs;
        this.minDriverSleepNs = minDriverSleepNs;
        this.maxDriverSleepNs = maxDriverSleepNs;
    }

    @Override
    public MediaDriver launch(final MediaDriver.Context context)
    {
        final DriverSockets sockets = new DriverSockets(driver);
        final MediaDriver launched = MediaDriver.launch(sockets.applyTo(context.threadingMode(ThreadingMode.INVOKER)));
        runner = new AgentRunner(driverIdle(), launched.context().errorHandler(), null,
            new DriverAgent(new InvokedDriver(launched.sharedAgentInvoker(), sockets)));
        AgentRunner.startOnThread(runner, context.sharedThreadFactory());
        return launched;
    }

    @Override
    public void stop()
    {
        if (null != runner)
        {
            runner.close(WAKE_INTERVAL_MS, thread -> driver.wake());
            runner = null;
        }
    }

    /** For the thread of the driver. */
    IdleStrategy driverIdle()
    {
        return new DriverIdle();
    }

    @Override
    public void awaitMessages()
    {
        client.sleep(clientSleepNs);
    }

    @Override
    public void onWork()
    {
        driver.wake();
    }

    @Override
    public void close()
    {
        driver.close();
        client.close();
    }

    private record DriverAgent(InvokedDriver driver) implements Agent
    {
        @Override
        public int doWork()
        {
            return driver.invoke();
        }

        /** Sends what the client has said last. */
        @Override
        public void onClose()
        {
            driver.invoke();
        }

        @Override
        public String roleName()
        {
            return "ukehi-client-driver";
        }
    }

    private final class DriverIdle implements IdleStrategy
    {
        private long sleepNs = minDriverSleepNs;

        @Override
        public void idle(final int workCount)
        {
            if (workCount > 0)
            {
                reset();
                client.wake();
            }
            else
            {
                idle();
            }
        }

        @Override
        public void idle()
        {
            driver.sleep(sleepNs);
            sleepNs = Math.min(2 * sleepNs, maxDriverSleepNs);
        }

        @Override
        public void reset()
        {
            sleepNs = minDriverSleepNs;
        }
    }
}
