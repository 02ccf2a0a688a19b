package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Senders take turns, so the JDK alone would make an address for each datagram. */
@Timeout(30)
class SourceAddressesTest
{
    private static final int SENDER_COUNT = 20;

    private final List<DatagramChannel> channels = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(8);

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(channels);
    }

    @ParameterizedTest(name = "a socket of {0} at {1}")
    @CsvSource({"INET,127.0.0.1", "INET6,::1", "INET6,127.0.0.1"})
    void shouldMakeOneAddressForEachSender(final StandardProtocolFamily family, final String name) throws IOException
    {
        assumeTrue(StandardProtocolFamily.INET == family ||
            null != NetworkInterface.getByInetAddress(InetAddress.getByName("::1")), "this machine has IPv6");
        final InetAddress host = InetAddress.getByName(name);
        final DatagramChannel receiver = open(family, host);
        final SourceAddresses sources = new SourceAddresses(receiver);
        final List<DatagramChannel> senders = new ArrayList<>();
        for (int i = 0; i < SENDER_COUNT; i++)
        {
            senders.add(open(
                host instanceof Inet6Address ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET, host));
            assertEquals(senders.getLast().getLocalAddress(), pass(senders.getLast(), receiver, sources));
        }
        final List<InetSocketAddress> known = new ArrayList<>();
        for (final DatagramChannel sender : senders)
        {
            known.add(pass(sender, receiver, sources));
            assertEquals(sender.getLocalAddress(), known.getLast());
        }
        for (int i = 0; i < SENDER_COUNT; i++)
        {
            assertSame(known.get(i), pass(senders.get(i), receiver, sources));
        }
    }

    private DatagramChannel open(final StandardProtocolFamily family, final InetAddress host) throws IOException
    {
        channels.add(DatagramChannel.open(family));
        return channels.getLast().bind(new InetSocketAddress(host, 0));
    }

    private InetSocketAddress pass(
        final DatagramChannel sender, final DatagramChannel receiver, final SourceAddresses sources) throws IOException
    {
        sender.send(buffer.clear(), receiver.getLocalAddress());
        return sources.senderOf((InetSocketAddress)receiver.receive(buffer.clear()));
    }
}
