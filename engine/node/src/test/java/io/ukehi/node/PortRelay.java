package io.ukehi.node;

import io.ukehi.internal.os.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;

/** Stands before a member's port on loopback, for UDP and TCP. It records datagrams, loses some, and can block TCP. */
final class PortRelay implements AutoCloseable
{
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    final int port = FreePorts.pick(1)[0];
    /** Those for the member. */
    final List<byte[]> datagrams = new CopyOnWriteArrayList<>();
    final AtomicInteger connectionCount = new AtomicInteger();
    volatile boolean isTcpBlocked;
    volatile double loss;
    private final InetSocketAddress member;
    private final DatagramSocket udp = new DatagramSocket(port, LOOPBACK);
    private final ServerSocket tcp = new ServerSocket(port, 8, LOOPBACK);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    PortRelay(final int memberPort) throws IOException
    {
        member = new InetSocketAddress(LOOPBACK, memberPort);
        threads.submit(this::relayDatagrams);
        threads.submit(this::accept);
    }

    private Void relayDatagrams() throws IOException
    {
        final Random random = new Random(1);
        final byte[] bytes = new byte[65_536];
        SocketAddress client = null;
        while (true)
        {
            final DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
            udp.receive(packet);
            final boolean isBack = member.equals(packet.getSocketAddress());
            if (!isBack)
            {
                client = packet.getSocketAddress();
                datagrams.add(Arrays.copyOf(bytes, packet.getLength()));
            }
            if (random.nextDouble() >= loss)
            {
                packet.setSocketAddress(isBack ? client : member);
                udp.send(packet);
            }
        }
    }

    private Void accept() throws IOException
    {
        while (true)
        {
            final Socket outer = tcp.accept();
            connectionCount.incrementAndGet();
            threads.submit(() ->
            {
                try (outer; Socket inner = isTcpBlocked ? null : new Socket(LOOPBACK, member.getPort()))
                {
                    if (null != inner)
                    {
                        threads.submit(() -> outer.getInputStream().transferTo(inner.getOutputStream()));
                        inner.getInputStream().transferTo(outer.getOutputStream());
                    }
                }
                return null;
            });
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(udp, tcp, threads::shutdownNow);
    }
}
