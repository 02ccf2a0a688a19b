package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Over loopback, Linux delivers a datagram, or refuses it, before the call that sends it returns. */
@EnabledOnOs(OS.LINUX)
@Timeout(30)
class DestinationTest
{
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(8);
    private DatagramChannel own;
    private DatagramChannel other;
    private DatagramChannel stranger;
    private SocketAddress ownAddress;
    private Destination destination;

    /** The other socket keeps its port, and refuses our datagrams while it is connected to the stranger. */
    @BeforeEach
    void open() throws IOException
    {
        stranger = DatagramChannel.open().bind(ANY_PORT);
        other = DatagramChannel.open().bind(ANY_PORT).connect(stranger.getLocalAddress());
        own = DatagramChannel.open().bind(ANY_PORT).connect(other.getLocalAddress());
        own.configureBlocking(false);
        ownAddress = own.getLocalAddress();
        destination = new Destination(own, (InetSocketAddress)other.getLocalAddress());
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(own, other, stranger);
    }

    private void beRefused(final int count) throws IOException
    {
        for (int i = 0; i < count; i++)
        {
            assertEquals(buffer.capacity(), destination.write(buffer.clear()));
            assertNull(destination.receive(buffer));
        }
    }

    @Test
    void shouldDisconnectOnlyWhileNobodyListens() throws IOException
    {
        beRefused(Destination.MAX_REFUSALS - 1);
        assertTrue(own.isConnected());
        beRefused(2);
        assertFalse(own.isConnected());

        other.disconnect();
        destination.write(buffer.clear());
        assertEquals(ownAddress, other.receive(buffer.clear()));
        other.send(buffer.clear(), ownAddress);
        other.send(buffer.clear(), ownAddress);

        assertEquals(other.getLocalAddress(), destination.receive(buffer));
        assertEquals(other.getLocalAddress(), destination.receive(buffer));
        assertNull(destination.receive(buffer));
        assertTrue(own.isConnected());
        destination.write(buffer.clear());
        assertEquals(ownAddress, other.receive(buffer.clear()));
    }

    @Test
    void shouldDropTheDatagramOfAStrangerWhileDisconnected() throws IOException
    {
        beRefused(Destination.MAX_REFUSALS);
        stranger.send(buffer.clear(), ownAddress);

        assertNull(destination.receive(buffer));
        assertEquals(buffer.capacity(), buffer.position(), "the datagram has arrived");
        assertNull(destination.receive(buffer));
        assertFalse(own.isConnected());
    }
}
