package io.ukehi.benchmarks.cluster;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.node.DriverSockets;
import io.ukehi.node.InvokedDriver;
import org.agrona.CloseHelper;

/**
 * The one media driver of all members and the client: with a thread for the network and one for the rest, or run by the
 * thread that runs everything else.
 * <p>
 * A client that connects waits for the driver. So the driver has its own thread while a cluster is launched and closed,
 * and is {@link #handOver() handed over} between.
 */
final class SharedDriver implements AutoCloseable
{
    private final MediaDriver driver;
    /** Null if it has threads of its own. */
    private final InvokedDriver invoked;
    private Thread runner;
    private volatile boolean isRunning;

    private SharedDriver(final MediaDriver driver, final InvokedDriver invoked)
    {
        this.driver = driver;
        this.invoked = invoked;
    }

    static SharedDriver launch(final ClusterSettings settings, final boolean isInvoked)
    {
        final DriverSockets sockets = new DriverSockets();
        final MediaDriver driver = MediaDriver.launch(Drivers.context(
            settings, 0, isInvoked ? ThreadingMode.INVOKER : ThreadingMode.SHARED_NETWORK, sockets));
        final SharedDriver shared = new SharedDriver(
            driver, isInvoked ? new InvokedDriver(driver.sharedAgentInvoker(), sockets) : null);
        shared.takeBack();
        return shared;
    }

    /** From here on the caller's thread runs it, if any has to. */
    void handOver()
    {
        isRunning = false;
        if (null != runner)
        {
            try
            {
                runner.join();
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
            }
            runner = null;
        }
    }

    private void takeBack()
    {
        if (null != invoked && null == runner)
        {
            isRunning = true;
            runner = Thread.ofPlatform().daemon().name("driver").start(() ->
            {
                while (isRunning)
                {
                    invoked.invoke();
                    Thread.yield();
                }
            });
        }
    }

    /** Runs what has no thread of its own. */
    int invoke()
    {
        return null == invoked || null != runner ? 0 : invoked.invoke();
    }

    /** Before members and client are closed. */
    void beforeClose()
    {
        takeBack();
    }

    @Override
    public void close()
    {
        handOver();
        CloseHelper.quietClose(driver);
    }
}
