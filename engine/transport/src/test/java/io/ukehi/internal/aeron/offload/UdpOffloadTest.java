package io.ukehi.internal.aeron.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The tests' JVM has only Agrona's option. If a later JDK lacks the private methods, these fail. */
@EnabledOnOs(OS.LINUX)
class UdpOffloadTest
{
    private static final int LENGTH = 1408;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(UdpOffload.MAX_LENGTH);
    private DatagramChannel receiver;
    private DatagramChannel sender;

    @BeforeEach
    void open() throws IOException
    {
        receiver = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        sender = DatagramChannel.open().connect(receiver.getLocalAddress());
    }

    @AfterEach
    void close() throws IOException
    {
        receiver.close();
        sender.close();
    }

    private int receive() throws IOException
    {
        receiver.receive(buffer.clear());
        return buffer.position();
    }

    @Test
    void shouldSplitOneWriteIntoDatagrams() throws IOException
    {
        assertTrue(UdpOffload.split(sender, LENGTH));
        assertEquals(2 * LENGTH + 100, sender.write(buffer.clear().limit(2 * LENGTH + 100)));
        assertEquals(LENGTH, receive());
        assertEquals(LENGTH, receive());
        assertEquals(100, receive());
    }

    @Test
    void shouldReceiveManyDatagramsWithOneRead() throws IOException
    {
        assertTrue(UdpOffload.join(receiver));
        assertTrue(UdpOffload.split(sender, LENGTH));
        final int most = UdpOffload.MAX_LENGTH / LENGTH * LENGTH;
        assertEquals(most, sender.write(buffer.clear().limit(most)));
        assertEquals(most, receive());
    }

    @Test
    void shouldSendOneDatagramForEachWriteAgain() throws IOException
    {
        assertTrue(UdpOffload.split(sender, LENGTH));
        assertTrue(UdpOffload.split(sender, 0));
        sender.write(buffer.clear().limit(2 * LENGTH));
        assertEquals(2 * LENGTH, receive());
    }
}
