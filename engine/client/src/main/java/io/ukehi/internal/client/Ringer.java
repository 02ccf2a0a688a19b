package io.ukehi.internal.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.shm.Doorbell;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.CountersReader;

/**
 * A client's side of the {@link Doorbell}: wakes the node whose media driver it uses. Owned by the thread that uses the
 * client.
 */
final class Ringer implements AutoCloseable
{
    /** Rings that are sent in any case. They tell the node that this client can ring. */
    private static final int GREETINGS = 3;

    /** Fragments that may be read while the driver sleeps. A sender waits if its window, 128 KiB, is not opened. */
    private static final int MAX_UNTOLD_FRAGMENTS = 16;

    private final CountersReader counters;
    private final int counterId;
    /** Null before the first ring. */
    private DatagramChannel socket;
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(Doorbell.RING_LENGTH).order(LITTLE_ENDIAN);
    private int greetings = GREETINGS;
    private int untoldFragments;

    /**
     * @param counters  of the media driver. They must stay mapped until this is closed.
     * @param counterId of type {@link Doorbell#TYPE_ID}.
     * @param clientId  of the Aeron client.
     */
    Ringer(final CountersReader counters, final int counterId, final long clientId)
    {
        this.counters = counters;
        this.counterId = counterId;
        datagram.putLong(0, clientId);
    }

    /** After work was handed over: a system call only if the node sleeps. */
    void onWork()
    {
        // The node may have read the shared memory before the work was there. Then this reads that it sleeps.
        VarHandle.fullFence();
        final long port = counters.getCounterValue(counterId);
        if (port < 0 || greetings > 0 && port > 0)
        {
            greetings = Math.max(0, greetings - 1);
            ring((int)Math.abs(port));
        }
    }

    /** After fragments were read: now and then the driver has to tell their sender. */
    void onRead(final int fragments)
    {
        untoldFragments += fragments;
        if (untoldFragments >= MAX_UNTOLD_FRAGMENTS)
        {
            untoldFragments = 0;
            onWork();
        }
    }

    private void ring(final int port)
    {
        try
        {
            if (null == socket)
            {
                socket = DatagramChannel.open(StandardProtocolFamily.INET).connect(Doorbell.address(port));
                socket.configureBlocking(false);
            }
            socket.write(datagram.clear());
        }
        catch (final IOException ignore)
        {
            // The node has ended, which the client notices by itself. Or this process has no socket left: then the node
            // does not hear this client and keeps looking for its work.
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(socket);
    }
}
