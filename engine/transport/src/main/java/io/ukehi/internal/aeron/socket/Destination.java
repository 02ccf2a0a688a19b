package io.ukehi.internal.aeron.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/**
 * The connected socket of a {@link SendEndpoint}, which is disconnected while nobody listens at the other end.
 * <p>
 * The kernel tells a connected socket of each datagram that has found a closed port, and the JDK makes an exception of
 * that, with a stack trace. Aeron sends ten setups a second for each stream to a member that is down. An unconnected
 * socket hears nothing of them. It sends the same datagrams from the same port, and is connected again once the other
 * end has answered, because a connected socket sends faster.
 * <p>
 * Owned by the sender's thread.
 */
final class Destination
{
    /** The members of a cluster start at slightly different times, and that need not touch the socket. */
    static final int MAX_REFUSALS = 16;

    private final DatagramChannel channel;
    private InetSocketAddress address;
    /** Since the last answer. */
    private int refusalCount;
    private boolean isDisconnected;

    /** @param channel connected to the address. */
    Destination(final DatagramChannel channel, final InetSocketAddress address)
    {
        this.channel = channel;
        this.address = address;
    }

    /** Aeron has connected the socket to another address. */
    void onMoved(final InetSocketAddress newAddress)
    {
        address = newAddress;
        refusalCount = 0;
        isDisconnected = false;
    }

    /** Returns the length, or 0 if the socket has not taken the datagram. */
    int write(final ByteBuffer datagram) throws IOException
    {
        try
        {
            return isDisconnected ? channel.send(datagram, address) : channel.write(datagram);
        }
        catch (final PortUnreachableException ignore)
        {
            // It is about an earlier datagram.
            onRefusal();
            return 0;
        }
    }

    /** Reads a datagram into a buffer, from its beginning on. Returns null unless the other end has sent one. */
    InetSocketAddress receive(final ByteBuffer datagram) throws IOException
    {
        if (!channel.isOpen())
        {
            return null;
        }
        try
        {
            final InetSocketAddress from = (InetSocketAddress)channel.receive(datagram.clear());
            if (null != from && (!isDisconnected || address.equals(from)))
            {
                refusalCount = 0;
                return from;
            }
            // To connect discards the datagrams that wait, so that is done only when there are none.
            if (null == from && isAboutToConnect())
            {
                channel.connect(address);
                isDisconnected = false;
            }
        }
        catch (final PortUnreachableException ignore)
        {
            onRefusal();
        }
        return null;
    }

    /** Whether the other end has answered, and the next {@link #receive} that finds nothing connects the socket. */
    boolean isAboutToConnect()
    {
        return isDisconnected && 0 == refusalCount;
    }

    private void onRefusal() throws IOException
    {
        if (++refusalCount >= MAX_REFUSALS && !isDisconnected)
        {
            // If another socket takes the port in this moment, the call fails, and the next datagram gets a new port.
            isDisconnected = true;
            channel.disconnect();
        }
    }
}
