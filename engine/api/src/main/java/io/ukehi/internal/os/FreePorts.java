package io.ukehi.internal.os;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;

/**
 * Chooses UDP ports on the loopback interface for members that are killed and started again.
 * <p>
 * They are below the ports that an operating system gives to sockets without a port, 32768 and up on Linux. Otherwise
 * any new socket could take the port of a member that is down.
 */
public final class FreePorts
{
    private static final int FIRST = 12_000;
    private static final int LIMIT = 32_000;
    private static final int MAX_ATTEMPTS = 1_000;

    /**
     * Where the next search begins. The ports of one call are free again when it returns, so a random port each time
     * could give two members of one list the same one.
     */
    private static final AtomicInteger NEXT =
        new AtomicInteger(ThreadLocalRandom.current().nextInt(LIMIT - FIRST));

    private FreePorts()
    {
    }

    /**
     * Different ports that are free now. No later call repeats one until this process has tried them all.
     *
     * @throws UncheckedIOException if there are none.
     */
    public static int[] pick(final int count)
    {
        final List<DatagramSocket> sockets = new ArrayList<>();
        try
        {
            for (int attempt = 0; sockets.size() < count; attempt++)
            {
                final int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), LIMIT - FIRST);
                try
                {
                    sockets.add(new DatagramSocket(port, InetAddress.getByName("localhost")));
                }
                catch (final IOException ex)
                {
                    // Another socket has it; if none can be bound, the loop ends with the last error.
                    if (attempt > MAX_ATTEMPTS)
                    {
                        throw new UncheckedIOException("no free port", ex);
                    }
                }
            }
            return sockets.stream().mapToInt(DatagramSocket::getLocalPort).toArray();
        }
        finally
        {
            CloseHelper.closeAll(sockets);
        }
    }

    /** A port that is free now. */
    public static int pick()
    {
        return pick(1)[0];
    }

    /** Ports that the kernel chooses, so no server that starts later on this machine has one in its settings. */
    public static int[] ephemeral(final int count) throws IOException
    {
        final List<DatagramSocket> sockets = new ArrayList<>();
        try
        {
            while (sockets.size() < count)
            {
                sockets.add(new DatagramSocket(0, InetAddress.getByName("localhost")));
            }
            return sockets.stream().mapToInt(DatagramSocket::getLocalPort).toArray();
        }
        finally
        {
            CloseHelper.closeAll(sockets);
        }
    }
}
