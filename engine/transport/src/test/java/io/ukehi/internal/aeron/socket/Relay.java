package io.ukehi.internal.aeron.socket;

import io.ukehi.internal.aeron.offload.UdpOffload;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;

/** The link between a publication and a subscription. The test decides what becomes of the publication's datagrams. */
final class Relay implements AutoCloseable
{
    private final InetSocketAddress subscriber;
    private final DatagramChannel channel = DatagramChannel.open();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(UdpOffload.MAX_LENGTH);
    private SocketAddress publisher;
    /** Whether the link loses the subscriber's datagrams. */
    boolean isLosingAnswers;

    /** @param port of the relay; 0 for any. */
    Relay(final int port, final int subscriberPort) throws IOException
    {
        subscriber = new InetSocketAddress("127.0.0.1", subscriberPort);
        channel.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 20);
        channel.bind(new InetSocketAddress("127.0.0.1", port)).configureBlocking(false);
    }

    int port() throws IOException
    {
        return ((InetSocketAddress)channel.getLocalAddress()).getPort();
    }

    int bufferLength() throws IOException
    {
        return channel.getOption(StandardSocketOptions.SO_RCVBUF);
    }

    /** From now on, datagrams that were sent together arrive as one. Returns false if the system cannot do that. */
    boolean join()
    {
        return UdpOffload.isAvailable() && UdpOffload.join(channel);
    }

    /** Passes on the subscriber's datagrams, and returns those of the publisher. */
    List<byte[]> take() throws IOException
    {
        final List<byte[]> datagrams = new ArrayList<>();
        SocketAddress from;
        while (null != (from = channel.receive(buffer.clear())))
        {
            if (subscriber.equals(from))
            {
                if (!isLosingAnswers)
                {
                    channel.send(buffer.flip(), publisher);
                }
            }
            else
            {
                publisher = from;
                datagrams.add(new byte[buffer.position()]);
                buffer.get(0, datagrams.getLast());
            }
        }
        return datagrams;
    }

    void forward() throws IOException
    {
        for (final byte[] datagram : take())
        {
            deliver(List.of(datagram));
        }
    }

    /**
     * Joins datagrams as a network card does. The kernel splits them again for a socket that has not asked for that.
     */
    void deliver(final List<byte[]> datagrams) throws IOException
    {
        int next = 0;
        while (next < datagrams.size())
        {
            final int length = datagrams.get(next).length;
            final int limit = Math.min(datagrams.size(), next + UdpOffload.MAX_DATAGRAMS);
            buffer.clear().put(datagrams.get(next++));
            while (next < limit && 0 == buffer.position() % length &&
                datagrams.get(next).length <= Math.min(length, buffer.remaining()))
            {
                buffer.put(datagrams.get(next++));
            }
            UdpOffload.split(channel, buffer.position() > length ? length : 0);
            channel.send(buffer.flip(), subscriber);
        }
        UdpOffload.split(channel, 0);
    }

    @Override
    public void close() throws IOException
    {
        channel.close();
    }
}
