package io.ukehi.internal.shm;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.function.LongConsumer;
import org.agrona.concurrent.status.CountersReader;

/** The sleeping side of the {@link Doorbell}. Owned by the thread that sleeps. */
public final class Bell implements AutoCloseable
{
    /** Any user of the machine can ring, and a flood must not hold up the thread's other work. */
    static final int MAX_RINGS = 64;

    private final Sleeper sleeper;
    private final LongConsumer onRing;
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(Doorbell.RING_LENGTH).order(LITTLE_ENDIAN);
    private final DatagramChannel socket;
    private final int port;
    private final CountersReader counters;
    private final int counterId;
    private final long registrationId;
    private boolean isTold;

    /**
     * @param sleeper   on which the thread sleeps.
     * @param onRing    gets the id of each Aeron client that rings.
     * @param counters  of the media driver. They must stay mapped until this is closed, which Aeron's own do not.
     * @param counterId of a type of {@link Doorbell}.
     * @throws UncheckedIOException if this machine has no port for it.
     */
    public Bell(final Sleeper sleeper, final LongConsumer onRing, final CountersReader counters, final int counterId)
    {
        this.counters = counters;
        this.counterId = counterId;
        registrationId = counters.getCounterRegistrationId(counterId);
        this.sleeper = sleeper;
        this.onRing = onRing;
        try
        {
            socket = DatagramChannel.open(StandardProtocolFamily.INET);
            socket.bind(Doorbell.address(0)).configureBlocking(false);
            port = socket.socket().getLocalPort();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        sleeper.watch(socket, this::read);
        set(port);
    }

    /**
     * Before the thread sleeps.
     *
     * @return whether the other side has only now been told: the thread has to look for work once more.
     */
    public boolean onSleep()
    {
        if (isTold)
        {
            return false;
        }
        isTold = true;
        set(-port);
        return true;
    }

    /** Volatile: what the thread reads afterwards, it reads when the other side can see the value. */
    private void set(final long value)
    {
        // The driver gives the counter to others if it has given its owner up.
        if (registrationId == counters.getCounterRegistrationId(counterId))
        {
            counters.valuesBuffer().putLongVolatile(CountersReader.counterOffset(counterId), value);
        }
    }

    /** The thread has work, and will look for more without being woken. */
    public void onWork()
    {
        if (isTold)
        {
            isTold = false;
            set(port);
        }
    }

    /** Takes some of the rings that have come. The sleeper does that by itself when they wake it. */
    public void read()
    {
        try
        {
            for (int i = 0; i < MAX_RINGS && null != socket.receive(datagram.clear()); i++)
            {
                if (Doorbell.RING_LENGTH == datagram.position())
                {
                    onRing.accept(datagram.getLong(0));
                }
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close()
    {
        try
        {
            socket.close();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        sleeper.forgetClosed();
    }
}
