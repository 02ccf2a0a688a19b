package io.ukehi.internal.aeron;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.function.LongConsumer;
import org.agrona.concurrent.status.AtomicCounter;

/** A node's side of the {@link Doorbell}. Owned by the duty cycle. */
final class NodeBell implements AutoCloseable
{
    private final Sleeper sleeper;
    private final LongConsumer onRing;
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(Doorbell.RING_LENGTH).order(LITTLE_ENDIAN);
    private final DatagramChannel socket;
    private final int port;
    private final AtomicCounter counter;
    private boolean isTold;

    /**
     * @param sleeper on which the node sleeps.
     * @param onRing  gets the id of each Aeron client that rings.
     * @param counter of type {@link Doorbell#TYPE_ID}; closed by its owner.
     * @throws UncheckedIOException if this machine has no port for it.
     */
    NodeBell(final Sleeper sleeper, final LongConsumer onRing, final AtomicCounter counter)
    {
        this.counter = counter;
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
        counter.setRelease(port);
    }

    /**
     * Before the node sleeps.
     *
     * @return whether clients have only now been told: the node has to look for work once more.
     */
    boolean onSleep()
    {
        if (isTold)
        {
            return false;
        }
        isTold = true;
        set(-port);
        return true;
    }

    /** Volatile: what the node reads afterwards, it reads when clients can see the value. */
    private void set(final long value)
    {
        // Aeron unmaps the file when the driver is gone.
        if (!counter.isClosed())
        {
            counter.set(value);
        }
    }

    /** The node has work, and will look for more without being woken. */
    void onWork()
    {
        if (isTold)
        {
            isTold = false;
            set(port);
        }
    }

    private void read()
    {
        try
        {
            while (null != socket.receive(datagram.clear()))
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
