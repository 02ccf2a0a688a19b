package io.ukehi.internal.aeron.socket;

import io.aeron.driver.media.UdpChannelTransport;
import io.ukehi.internal.aeron.offload.UdpOffload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The less busy one of the two sockets of a member that listens at all addresses.
 * <p>
 * A socket that is bound to the wildcard answers from the address that the route prefers, and the asker drops an answer
 * from another address than it has asked. The JDK cannot choose the source of a datagram. So the member's own address
 * gets a socket of its own, and each sender gets its answers from the socket that it has reached. Aeron reads only one
 * socket for each endpoint. Receiver's thread.
 * <p>
 * A socket for each address of the machine would cost a system call each in every cycle. So there are only two, and a
 * third address does not work.
 */
final class SecondSocket implements AutoCloseable
{
    final DatagramChannel channel;
    final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(UdpOffload.MAX_LENGTH));

    private final SequencedSet<InetSocketAddress> senders = new LinkedHashSet<>();
    private final SourceAddresses sources;

    SecondSocket(final DatagramChannel channel)
    {
        this.channel = channel;
        sources = new SourceAddresses(channel);
    }

    /**
     * Opens a socket at the port of a wildcard socket, and at one address.
     *
     * @return null if the address is not one of this machine, as behind address translation.
     */
    static DatagramChannel openBeside(final DatagramChannel wildcard, final InetAddress address) throws IOException
    {
        final DatagramChannel named = DatagramChannel.open(
            address instanceof Inet6Address ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
        try
        {
            // Only for this moment, so that a second member still finds the port taken.
            wildcard.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            named.setOption(StandardSocketOptions.SO_REUSEADDR, true)
                .bind(new InetSocketAddress(address, wildcard.socket().getLocalPort()))
                .setOption(StandardSocketOptions.SO_REUSEADDR, false)
                .setOption(StandardSocketOptions.SO_RCVBUF, wildcard.getOption(StandardSocketOptions.SO_RCVBUF))
                .setOption(StandardSocketOptions.SO_SNDBUF, wildcard.getOption(StandardSocketOptions.SO_SNDBUF))
                .configureBlocking(false);
            return named;
        }
        catch (final IOException ex)
        {
            named.close();
            if (ex instanceof BindException)
            {
                return null;
            }
            throw ex;
        }
        finally
        {
            wildcard.setOption(StandardSocketOptions.SO_REUSEADDR, false);
        }
    }

    /** Reads a datagram into a buffer, from its beginning on. Returns its sender, or null if there is none. */
    InetSocketAddress receive(final ByteBuffer datagram)
    {
        try
        {
            return sources.senderOf((InetSocketAddress)channel.receive(datagram.clear()));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** A datagram of this socket has passed security, if there is any. */
    void onHeard(final InetSocketAddress from)
    {
        if (senders.add(from) && senders.size() > SourceAddresses.MAX_SENDERS)
        {
            senders.removeFirst();
        }
    }

    /** A datagram has reached the other socket. Its sender may have the port of an earlier one. */
    void onOtherSocket(final InetSocketAddress from)
    {
        senders.remove(from);
    }

    boolean hasHeard(final InetSocketAddress sender)
    {
        return senders.contains(sender);
    }

    int send(final ByteBuffer datagram, final InetSocketAddress to, final ErrorHandler errors)
    {
        try
        {
            return channel.send(datagram, to);
        }
        catch (final IOException ex)
        {
            UdpChannelTransport.onSendError(ex, to, errors);
            return 0;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }
}
