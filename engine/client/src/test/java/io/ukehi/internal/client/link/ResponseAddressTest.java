package io.ukehi.internal.client.link;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ResponseAddressTest
{
    /** A member's place: what leads to it is asked of the system, and nothing is sent. */
    private static DatagramSocket socket;

    @BeforeAll
    static void open() throws IOException
    {
        socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
    }

    @AfterAll
    static void close()
    {
        socket.close();
    }

    private static List<ClientEndpoint> members(final String list)
    {
        final List<String> problems = new ArrayList<>();
        final List<ClientEndpoint> members = ClientEndpoint.parse(list, 0, problems);
        assertEquals(List.of(), problems);
        return members;
    }

    private static InetAddress from(final ClientEndpoint member)
    {
        final Route route = new Route(member, InetAddress::getByName, Runnable::run, Route::probe);
        route.lookUp();
        return route.check();
    }

    /** An address by which other machines reach this one. */
    private static String ownAddress() throws SocketException
    {
        return NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
            .map(InetAddress::getHostAddress)
            .findFirst().orElse(null);
    }

    @ParameterizedTest
    @CsvSource({
        "'',127.0.0.1,127.0.0.1:0", "'',::1,[::1]:0", "'',192.0.2.1,0.0.0.0:0", "'',2001:db8::1,[::]:0",
        "192.0.2.1:4000,127.0.0.1,0.0.0.0:4000"})
    void shouldListenOnLoopbackForMembersThereUnlessTheUserHasChosen(
        final String setting, final String local, final String endpoint) throws IOException
    {
        assertEquals("aeron:udp?endpoint=" + endpoint,
            ResponseAddress.of(setting, false).listenChannelAt(InetAddress.getByName(local)));
    }

    @Test
    void shouldTellEachMemberTheAddressOnTheWayToIt() throws IOException
    {
        final String own = ownAddress();
        Assumptions.assumeTrue(null != own, "this machine has a network");
        try (DatagramSocket other = new DatagramSocket(0, InetAddress.getByName(own)))
        {
            final List<ClientEndpoint> members = members(
                "1=127.0.0.1:" + socket.getLocalPort() + ",2=" + own + ":" + other.getLocalPort());
            final ResponseAddress address = ResponseAddress.of("", false);
            assertEquals("aeron:udp?endpoint=0.0.0.0:0", address.listenChannel());
            final String resolved = "aeron:udp?endpoint=0.0.0.0:40123";
            assertEquals("aeron:udp?endpoint=127.0.0.1:40123", address.channelFor(from(members.get(0)), resolved));
            assertEquals("aeron:udp?endpoint=" + own + ":40123",
                address.channelFor(from(members.get(1)), resolved));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "client.example,       aeron:udp?endpoint=0.0.0.0:0,    aeron:udp?endpoint=client.example:40123",
        "10.0.0.9,             aeron:udp?endpoint=0.0.0.0:0,    aeron:udp?endpoint=10.0.0.9:40123",
        "10.0.0.9:40123,       aeron:udp?endpoint=0.0.0.0:40123, aeron:udp?endpoint=10.0.0.9:40123",
        "fd00::9,              aeron:udp?endpoint=[::]:0,       aeron:udp?endpoint=[fd00::9]:40123",
        "[fd00::9]:40123,      aeron:udp?endpoint=[::]:40123,   aeron:udp?endpoint=[fd00::9]:40123",
    })
    void shouldTellAllMembersTheHostOfTheSetting(final String setting, final String listen, final String told)
    {
        assertTrue(ResponseAddress.isRight(setting));
        final ResponseAddress address = ResponseAddress.of(setting, false);
        assertEquals(listen, address.listenChannel());
        assertEquals(told, address.channelFor(null, listen.replaceFirst(":[0-9]+$", ":40123")));
    }

    @Test
    void shouldListenOnAnAeronChannelAsItIs()
    {
        final String channel = "aeron:udp?endpoint=localhost:0|interface=lo";
        final ResponseAddress address = ResponseAddress.of(channel, false);
        assertEquals(channel, address.listenChannel());
        assertEquals("aeron:udp?endpoint=localhost:7",
            address.channelFor(null, "aeron:udp?endpoint=localhost:7|interface=lo"));
        assertEquals(ResponseAddress.of(ResponseAddress.BY_ROUTE, false), ResponseAddress.of("aeron:ipc", false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "0.0.0.0:0", "*", "::", "[::]:7", ":7", "host:", "host:port", "host:70000",
        "a host", "http://host", "aeron:udp", "aeron:udp?endpoint=0.0.0.0:0", "aeron:what"})
    void shouldRefuseWhatNoMemberReaches(final String setting)
    {
        assertFalse(ResponseAddress.isRight(setting));
    }
}
