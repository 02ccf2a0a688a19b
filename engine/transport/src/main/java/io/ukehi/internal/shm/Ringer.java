package io.ukehi.internal.shm;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.CountersReader;

/** The ringing side of the {@link Doorbell}. Owned by the thread that hands work over. */
public final class Ringer implements AutoCloseable
{
    /** Rings that are sent in any case. They tell the sleeper that it will be woken. */
    private static final int GREETINGS = 3;

    private static final int MAX_PORT = 65_535;

    /** Fragments that may be read while the driver sleeps. A sender waits if its window, 128 KiB, is not opened. */
    private static final int MAX_UNTOLD_FRAGMENTS = 16;

    private final CountersReader counters;
    private final int counterId;
    private final long registrationId;
    /** Null before the first ring. */
    private DatagramChannel socket;
    private final ByteBuffer datagram = ByteBuffer.allocate(Doorbell.RING_LENGTH).order(LITTLE_ENDIAN);
    private int greetings = GREETINGS;
    private int untoldFragments;

    /**
     * @param counters  of the media driver. They must stay mapped until this is closed.
     * @param counterId of a type of {@link Doorbell}.
     * @param clientId  of the Aeron client.
     */
    public Ringer(final CountersReader counters, final int counterId, final long clientId)
    {
        this.counters = counters;
        this.counterId = counterId;
        registrationId = counters.getCounterRegistrationId(counterId);
        datagram.putLong(0, clientId);
    }

    /** After work was handed over: a system call only if the other side sleeps. */
    public void onWork()
    {
        // The sleeper may have read the shared memory before the work was there. Then this reads that it sleeps.
        VarHandle.fullFence();
        final long port = counters.getCounterValue(counterId);
        // The counter of a client that has gone may serve another purpose by now.
        if ((port < 0 || greetings > 0 && port > 0) && port >= -MAX_PORT && port <= MAX_PORT &&
            registrationId == counters.getCounterRegistrationId(counterId))
        {
            greetings = Math.max(0, greetings - 1);
            ring((int)Math.abs(port));
        }
    }

    /** After fragments were read: now and then the driver has to tell their sender. */
    public void onRead(final int fragments)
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
            // The other side has ended, which this one notices by itself. Or this process has no socket left: then the
            // other side hears no greeting, and keeps looking for its work.
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(socket);
    }
}
