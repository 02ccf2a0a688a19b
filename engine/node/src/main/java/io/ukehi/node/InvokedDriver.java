package io.ukehi.node;

import org.agrona.concurrent.AgentInvoker;

/**
 * A media driver that an application invokes in its own duty cycle: see {@link DriverSockets}. Only the thread of that
 * cycle may use it.
 */
public final class InvokedDriver
{
    private final io.ukehi.internal.aeron.socket.DriverSockets driver;

    /**
     * Wraps the invoker of a media driver.
     *
     * @param invoker the invoker of a driver that was launched with the threading mode {@code INVOKER}.
     * @param sockets the instance that was applied to this driver's context.
     */
    public InvokedDriver(final AgentInvoker invoker, final DriverSockets sockets)
    {
        driver = sockets.sockets.invokedBy(invoker);
    }

    /** Lets the driver receive, and then send until nothing is left. Returns the work done, 0 if there was none. */
    public int invoke()
    {
        return driver.invoke();
    }

    /**
     * Lets the driver send without receiving. Call it at the end of a duty cycle. Returns the work done, 0 if there was
     * none.
     */
    public int flush()
    {
        return driver.flush();
    }
}
