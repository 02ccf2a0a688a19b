package io.ukehi.internal.client.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ukehi.internal.client.ClientCounts;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.leader.LeaderLink;
import io.ukehi.internal.client.leader.MemberClusters;
import io.ukehi.internal.connection.MemoryOutlet;
import io.ukehi.internal.connection.TermLengths;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientTransportTest
{
    private static final String OLD = "aeron:udp?endpoint=old:4000";
    private static final String NEW = "aeron:udp?endpoint=new:4000";

    /** This machine's channel on the route to each member, by the member's id. */
    private final Map<Integer, String> channels = new HashMap<>(Map.of(1, OLD, 2, OLD));
    private int lookUps;
    private int reopenings;
    private long nowNs;

    private final ClientPort port = (ClientPort)Proxy.newProxyInstance(
        ClientPort.class.getClassLoader(), new Class<?>[] {ClientPort.class},
        (proxy, method, args) -> switch (method.getName())
        {
            case "open" -> new MemoryOutlet(0, TermLengths.SHORT);
            case "termLengths" -> TermLengths.DEFAULT;
            case "responseChannel" -> lookUp((ClientEndpoint)args[0]);
            case "responseStreamId" -> 101;
            case "randomId" -> 1L;
            default -> null;
        });
    private final ResponseHandler handler = (ResponseHandler)Proxy.newProxyInstance(
        ResponseHandler.class.getClassLoader(), new Class<?>[] {ResponseHandler.class},
        (proxy, method, args) -> "onReopened".equals(method.getName()) ? ++reopenings : null);
    private final ClientTransport transport = new ClientTransport(
        new LinkSettings((ignored, receiver, listener) -> port, null, false, false, null, null, null, null, false,
            List.of(endpoint(1), endpoint(2)), 0, null, 0, TermLengths.SHORT, 1, null, false),
        1, 0, null, handler, 0);

    @AfterEach
    void close()
    {
        transport.close();
    }

    @Test
    void shouldTellAllMembersANewAddressEvenIfTheLeaderKnowsIt()
    {
        runWithLeader();
        assertEquals(OLD, transport.responseChannel(transport.members().withId(1)));
        channels.replaceAll((id, channel) -> NEW);
        assertEquals(NEW, transport.responseChannel(transport.members().withId(2)));

        runWithLeader();

        assertEquals(List.of(NEW, NEW), tellAll());
        assertEquals(1, reopenings);
    }

    @Test
    void shouldNoticeANewAddressOnTheRouteToAFollowerWhenARequestWaitsForIt()
    {
        final ClientSettings settings =
            new ClientSettings("", false, 1, 0, "", null, false, null, 1, 1, 1, 1, 1, 1, 1, () -> nowNs, null);
        final LeaderLink link =
            new LeaderLink(settings, transport, new MemberClusters(settings, transport, null), new ClientCounts(), 0);
        runWithLeader();
        assertEquals(List.of(OLD, OLD), tellAll());
        channels.put(2, NEW);

        assertFalse(link.isOpen(transport.members().withId(2), nowNs));
        runWithLeader();

        assertEquals(List.of(OLD, NEW), tellAll());
    }

    @Test
    void shouldCheckOnlyOnceThatMembersAreOnDifferentNetworks()
    {
        channels.put(2, NEW);
        runWithLeader();
        assertEquals(List.of(OLD, NEW), tellAll());
        lookUps = 0;

        runWithLeader();

        assertEquals(channels.size(), lookUps);
        assertEquals(0, reopenings);
    }

    @Test
    void shouldNotCheckAnAddressThatAllMembersShareWhileTheLeaderAnswers()
    {
        runWithLeader();
        assertEquals(List.of(OLD, OLD), tellAll());
        lookUps = 0;

        runWithLeader();

        assertEquals(0, lookUps);
    }

    private static ClientEndpoint endpoint(final int id)
    {
        return new ClientEndpoint(id, "aeron:udp?endpoint=node" + id + ":9101", 100);
    }

    private String lookUp(final ClientEndpoint member)
    {
        lookUps++;
        return channels.get(member.memberId());
    }

    private List<String> tellAll()
    {
        return Stream.of(transport.members().all()).map(transport::responseChannel).toList();
    }

    private void runWithLeader()
    {
        for (int seconds = 0; seconds < 5; seconds++)
        {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            transport.doWork(false, nowNs);
        }
    }
}
