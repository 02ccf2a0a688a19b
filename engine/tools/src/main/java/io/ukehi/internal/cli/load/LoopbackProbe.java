package io.ukehi.internal.cli.load;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import org.HdrHistogram.Histogram;

/** Measures the kernel's share of a UDP round trip on loopback. One thread serves both ends, so none has to wake up. */
public final class LoopbackProbe
{
    private static final int LENGTH = 128;
    private static final int COUNT = 5_000;
    private static final int TIMEOUT_MS = 5_000;

    private LoopbackProbe()
    {
    }

    public static long medianNs() throws IOException
    {
        try (DatagramSocket first = open(); DatagramSocket second = open())
        {
            first.connect(second.getLocalSocketAddress());
            second.connect(first.getLocalSocketAddress());
            final DatagramPacket there = new DatagramPacket(new byte[LENGTH], LENGTH);
            final DatagramPacket back = new DatagramPacket(new byte[LENGTH], LENGTH);
            final DatagramPacket received = new DatagramPacket(new byte[LENGTH], LENGTH);
            final Histogram times = new Histogram(3);
            for (int i = 0; i < COUNT; i++)
            {
                final long fromNs = System.nanoTime();
                first.send(there);
                second.receive(received);
                second.send(back);
                first.receive(received);
                times.recordValue(System.nanoTime() - fromNs);
            }
            return times.getValueAtPercentile(50);
        }
    }

    private static DatagramSocket open() throws IOException
    {
        final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        socket.setSoTimeout(TIMEOUT_MS);
        return socket;
    }
}
