package io.ukehi.internal.aeron;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.ukehi.internal.Sleeper;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.function.IntConsumer;
import org.agrona.collections.ArrayListUtil;

/** Makes a media driver read silent sockets less often. One instance for each driver. */
public final class DriverSockets
{
    /** Only the thread of an invoked driver changes this. For a driver with its own threads it stays true. */
    private boolean isReading = true;
    private final Sleeper sleeper;
    private final Repetitions heartbeats = new Repetitions();
    private final Repetitions statusMessages = new Repetitions();
    private final ArrayList<GatheringSocket> waiting = new ArrayList<>();
    private final boolean isOffloading;
    /** Null if the driver's thread does not sleep. */
    private LossTimer lossTimer;
    private boolean isInvoked;
    private int idleWork;
    private IntConsumer onStream = streamId -> {};

    public DriverSockets()
    {
        this(null);
    }

    /** @param sleeper of the thread that runs the driver; null if it does not sleep. */
    public DriverSockets(final Sleeper sleeper)
    {
        this(sleeper, UdpOffload.isAvailable());
    }

    DriverSockets(final Sleeper sleeper, final boolean isOffloading)
    {
        this.sleeper = sleeper;
        this.isOffloading = isOffloading;
    }

    /**
     * Sets up a driver's context before the driver is launched. Endpoints from Aeron's own system properties stay.
     *
     * @return the same context.
     */
    public MediaDriver.Context applyTo(final MediaDriver.Context context)
    {
        if (null == System.getProperty(Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME))
        {
            context.sendChannelEndpointSupplier((channel, statusIndicator, ctx) ->
                new SendEndpoint(channel, statusIndicator, ctx, this));
        }
        if (null == System.getProperty(Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME))
        {
            context.receiveChannelEndpointSupplier((channel, dispatcher, statusIndicator, ctx) ->
                new ReceiveEndpoint(channel, dispatcher, statusIndicator, ctx, this));
        }
        if (null != sleeper)
        {
            lossTimer = new LossTimer(context);
            context.unicastFeedbackDelayGenerator(lossTimer);
        }
        return context;
    }

    void onOpen(final DatagramChannel channel, final ReadPace pace)
    {
        if (null != sleeper)
        {
            pace.watch();
            sleeper.watch(channel, pace::expect);
        }
    }

    /** Called before the driver reads. If a sleeper watches the sockets, finds those with datagrams. */
    void look()
    {
        if (null != sleeper)
        {
            sleeper.look();
        }
    }

    void onClose()
    {
        if (null != sleeper)
        {
            sleeper.forgetClosed();
        }
    }

    /** From now on an {@link InvokedDriver} calls {@link #flush()}. */
    void onInvoked()
    {
        isInvoked = true;
    }

    /** Whether datagrams may wait to be sent together. */
    boolean isInvoked()
    {
        return isInvoked;
    }

    /** Whether sockets get the options of {@link UdpOffload}. */
    boolean isOffloading()
    {
        return isOffloading;
    }

    /** The driver will have work of which no datagram tells. */
    void comeBackSoon()
    {
        if (null != sleeper)
        {
            sleeper.shortenNextSleep();
        }
    }

    void onWaiting(final GatheringSocket socket)
    {
        waiting.add(socket);
    }

    void onClose(final GatheringSocket socket)
    {
        waiting.removeIf(other -> other == socket);
    }

    /** After the driver's cycles: sends the datagrams that wait, and limits the sleep if work is left. */
    void flush()
    {
        for (int i = waiting.size() - 1; i >= 0; i--)
        {
            if (waiting.get(i).flush())
            {
                ArrayListUtil.fastUnorderedRemove(waiting, i);
            }
        }
        if (!waiting.isEmpty() || null != lossTimer && lossTimer.isRunning())
        {
            comeBackSoon();
        }
        if (null != lossTimer && lossTimer.takeExpiry())
        {
            sleeper.wake();
        }
    }

    /**
     * Before a publication says where it ends, without sending anything new.
     *
     * @return whether that is left out.
     */
    boolean onHeartbeat(final int sessionId, final int streamId, final long position, final int flags, final long nowNs)
    {
        return null != sleeper && heartbeats.isLeftOut(sessionId, streamId, position, flags, nowNs);
    }

    /**
     * Before a receiver says how far it is. A step within a quarter of its window counts as a repetition, because the
     * sender can go on without hearing of it.
     *
     * @return whether that is left out.
     */
    boolean onStatusMessage(
        final int sessionId,
        final int streamId,
        final long position,
        final int windowLength,
        final int flags,
        final long nowNs)
    {
        if (null == sleeper)
        {
            return false;
        }
        idleWork++;
        final int stepLength = Math.max(1, windowLength / 4);
        return statusMessages.isLeftOut(sessionId, streamId, position / stepLength, windowLength ^ flags, nowNs);
    }

    /** A publication looks for its receiver, perhaps that of a node that has just started. */
    void onSetup()
    {
        if (null != sleeper)
        {
            heartbeats.clear();
            statusMessages.clear();
        }
    }

    /**
     * Before the driver is launched: called by its thread with the stream of each datagram from which something follows
     * for a client, as data for a subscription, or room for a publication.
     */
    public DriverSockets onStream(final IntConsumer listener)
    {
        onStream = listener;
        return this;
    }

    void onStream(final int streamId)
    {
        onStream.accept(streamId);
    }

    /** The driver will count as work what nothing can follow from. */
    void onIdleWork(final int work)
    {
        idleWork += work;
    }

    /** Something follows from what the driver will not count. */
    void onUncountedWork()
    {
        idleWork--;
    }

    /** What the driver has counted as work since the last call, though nothing can follow from it. */
    int takeIdleWork()
    {
        final int work = idleWork;
        idleWork = 0;
        return work;
    }

    boolean isReading()
    {
        return isReading;
    }

    void isReading(final boolean newValue)
    {
        isReading = newValue;
    }
}
