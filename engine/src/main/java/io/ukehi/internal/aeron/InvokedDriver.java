package io.ukehi.internal.aeron;

import org.agrona.concurrent.AgentInvoker;

/**
 * A media driver that runs within a duty cycle.
 * <p>
 * A driver sends one datagram from each publication in each of its own cycles. A duty cycle under load takes many times
 * as long, so a driver that runs once in it would be the bottleneck of the node. So this class invokes it until
 * everything is sent. Only the first of these cycles reads the sockets, and {@link ReceiveEndpoint empties} them.
 * <p>
 * Owned by the thread of the duty cycle.
 */
public final class InvokedDriver
{
    private static final int MAX_CYCLES = 16;

    /** In bytes. If a publication has sent this much at once, it may still have the rest of a long message. */
    private static final int LONG_DATAGRAM = 1024;

    private final AgentInvoker invoker;
    private final DriverSockets sockets;

    /**
     * @param invoker of a driver launched with threading mode {@code INVOKER}.
     * @param sockets that were applied to its context.
     */
    public InvokedDriver(final AgentInvoker invoker, final DriverSockets sockets)
    {
        this.invoker = invoker;
        this.sockets = sockets;
        sockets.onInvoked();
    }

    /** Receives and sends. Returns the work done, 0 if there was none from which more can follow. */
    public int invoke()
    {
        sockets.look();
        sockets.takeIdleWork();
        final int work = invoker.invoke();
        if (work >= LONG_DATAGRAM)
        {
            return work + flush();
        }
        // The driver does not count what it sends again after a loss.
        sockets.flush();
        return work - sockets.takeIdleWork();
    }

    /**
     * Sends without receiving, at the end of a duty cycle after which other nodes use the thread. So messages need not
     * wait for this node's next turn, and a command takes 85 us instead of 115. Returns the work done, 0 if there was
     * none.
     */
    public int flush()
    {
        int workCount = 0;
        int work;
        int count = 0;
        sockets.isReading(false);
        try
        {
            do
            {
                work = invoker.invoke();
                workCount += work;
            }
            while (work >= LONG_DATAGRAM && ++count < MAX_CYCLES);
        }
        finally
        {
            sockets.isReading(true);
            sockets.flush();
        }
        return workCount;
    }
}
