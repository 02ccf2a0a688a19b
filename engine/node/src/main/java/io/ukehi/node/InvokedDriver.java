package io.ukehi.node;

import org.agrona.concurrent.AgentInvoker;

/**
 * A media driver that an application invokes in its own duty cycle: see {@link DriverSockets}. Owned by the thread of
 * that cycle.
 */
public final class InvokedDriver
{
    private final io.ukehi.internal.aeron.DriverSockets driver;

    /**
     * @param invoker of a driver launched with threading mode {@code INVOKER}.
     * @param sockets that were applied to its context.
     */
    public InvokedDriver(final AgentInvoker invoker, final DriverSockets sockets)
    {
        driver = sockets.sockets.invokedBy(invoker);
    }

    /** Receives, and sends until nothing is left. Returns the work done, 0 if there was none. */
    public int invoke()
    {
        return driver.invoke();
    }

    /** Sends without receiving, at the end of a duty cycle. Returns the work done, 0 if there was none. */
    public int flush()
    {
        return driver.flush();
    }
}
