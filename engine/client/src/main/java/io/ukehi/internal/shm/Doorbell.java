package io.ukehi.internal.shm;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * How another process wakes a node that runs its media driver and sleeps. Clients that use this driver, as those do
 * that reach the node by IPC, put their work into shared memory, which wakes no thread.
 * <pre>
 *   counter in the driver's file           PORT while the node is awake, -PORT while it sleeps or is about to
 *   datagram to that port of 127.0.0.1     id of the Aeron client that rings: 8 bytes, little endian
 * </pre>
 * The node sets the counter, looks for work once more, and then sleeps. The client hands its work over, then reads the
 * counter, and rings if the node sleeps. So either the node finds the work or the client sees that it has to ring.
 * <p>
 * The node relies on this only for clients that it has heard ring. For all others it keeps looking: for older clients,
 * for plain Aeron clients, and for those in a container that shares its memory but not its network.
 */
public final class Doorbell
{
    /** Type of the counter. */
    public static final int TYPE_ID = 7099;

    /** Length of a datagram in bytes. */
    public static final int RING_LENGTH = Long.BYTES;

    private static final byte[] HOST = {127, 0, 0, 1};

    private Doorbell()
    {
    }

    /** The node listens on this address, regardless of the machine's preferred address. */
    public static InetSocketAddress address(final int port)
    {
        try
        {
            return new InetSocketAddress(InetAddress.getByAddress(HOST), port);
        }
        catch (final UnknownHostException ex)
        {
            throw new IllegalStateException("an address has four bytes", ex);
        }
    }
}
