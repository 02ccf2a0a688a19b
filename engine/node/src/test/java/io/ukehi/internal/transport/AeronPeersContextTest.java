package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import org.junit.jupiter.api.Test;

class AeronPeersContextTest
{
    private static final PeerEndpoint ONE = new PeerEndpoint(1, "one.example", 9001);
    private static final PeerEndpoint TWO = new PeerEndpoint(2, "10.0.0.2", 9002);

    @Test
    void shouldWriteAddressesAsAeronReadsThem()
    {
        assertEquals("one.example:9001", ONE.address());
        assertEquals("10.0.0.2:9002", TWO.address());
        assertEquals("[fe80::1]:7", new PeerEndpoint(1, "fe80::1", 7).address());
        assertEquals("[fe80::1]:7", new PeerEndpoint(1, "[fe80::1]", 7).address());
    }

    @Test
    void shouldRefuseEndpointsThatCannotBe()
    {
        assertThrows(IllegalArgumentException.class, () -> new PeerEndpoint(0, "a", 1));
        assertThrows(IllegalArgumentException.class, () -> new PeerEndpoint(1, null, 1));
        assertThrows(IllegalArgumentException.class, () -> new PeerEndpoint(1, " ", 1));
        assertThrows(IllegalArgumentException.class, () -> new PeerEndpoint(1, "a", 0));
        assertThrows(IllegalArgumentException.class, () -> new PeerEndpoint(1, "a", 65_536));
        assertThrows(IllegalArgumentException.class, () -> new PeerEndpoint(1, "a|mtu=1408", 1));
    }

    @Test
    void shouldGiveEachStreamItsTerms()
    {
        final ChannelUri plain = ChannelUri.parse(context().publicationChannel(TWO, PeerLink.Lane.BULK));
        assertEquals("10.0.0.2:9002", plain.get(CommonContext.ENDPOINT_PARAM_NAME));
        assertEquals("16m", plain.get(CommonContext.TERM_LENGTH_PARAM_NAME));

        final AeronPeersContext context = context();
        final ChannelUri publication = ChannelUri.parse(context.publicationChannel(TWO, PeerLink.Lane.CONTROL));
        assertEquals("256k", publication.get(CommonContext.TERM_LENGTH_PARAM_NAME));
        final ChannelUri subscription = ChannelUri.parse(context.subscriptionChannel());
        assertEquals("one.example:9001", subscription.get(CommonContext.ENDPOINT_PARAM_NAME));
    }

    private static AeronPeersContext context()
    {
        return new AeronPeersContext(ONE, 0, 16 * 1024 * 1024);
    }
}
