package io.ukehi.internal.transport;

import static io.ukehi.internal.transport.ClientFrontendHarness.NODE_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.client.AdminOperation;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What clients are told of the cluster that a node belongs to, and whom a node serves before one has begun. */
class ClientFrontendClusterTest extends FrontendTest
{
    private static final long IDENTITY = 0xABCDEF;

    @BeforeEach
    void lead()
    {
        harness.frontend.onLeader(3, NODE_ID, true, false);
    }

    @Test
    void shouldTellTheIdentityOfTheClusterWhenAClientConnectsOrAsksForTheStatus()
    {
        harness.frontend.onCluster(IDENTITY, 0, 0);
        final ClientProbe probe = harness.probe(5, true);
        probe.connectOf(1, 3);
        shouldHear(probe, "connected 1 OK node 2 leader 2 term 3 of abcdef");
        probe.askStatus(2);
        shouldHear(probe, "status 2 LEADER node 2 leader 2 commit 42 sessions 1 of abcdef");
    }

    @Test
    void shouldTellClientsOnceWhenAClusterBegins()
    {
        final ClientProbe probe = harness.probe(5, false);
        probe.connectOf(1, 3);
        shouldHear(probe, "connected 1 OK node 2 leader 2 term 3");
        harness.frontend.onCluster(IDENTITY, 0, 0);
        shouldHear(probe, "redirect 2 term 3 of abcdef");
        harness.frontend.onCluster(IDENTITY, 0, 0);
        probe.keepAlive();
        shouldHear(probe, "keep alive");
    }

    @Test
    void shouldAskAClientToComeAgainWhenItNamesMoreMembersThanWouldBeginACluster()
    {
        harness.frontend.onCluster(0, 0, 1);
        final ClientProbe probe = harness.probe(5, true);
        probe.connectOf(1, 3);
        shouldHear(probe, "connected 1 NOT_BEGUN node 2 leader -1 term 3");

        final ClientProbe ofOne = harness.probe(6, true);
        ofOne.connectOf(1, 1);
        shouldHear(ofOne, "connected 1 OK node 2 leader 2 term 3");
        final ClientProbe ofUnknown = harness.probe(7, false);
        ofUnknown.connectOf(1, 0);
        shouldHear(ofUnknown, "connected 1 OK node 2 leader 2 term 3");

        // A new term is no way around it: to be told that this node leads would be as good as OK.
        harness.frontend.onLeader(4, NODE_ID, true, false);
        shouldHear(probe, "redirect -1 term 4");
        shouldHear(ofOne, "redirect 2 term 4");
        harness.frontend.onCluster(IDENTITY, 0, 0);
        shouldHear(probe, "redirect 2 term 4 of abcdef");
    }

    @Test
    void shouldLetNothingReachTheNodeWhenAClientDoesNotWait()
    {
        harness.frontend.onCluster(0, 0, 1);
        final ClientProbe probe = harness.probe(5, true);
        probe.connectOf(1, 3);
        shouldHear(probe, "connected 1 NOT_BEGUN node 2 leader -1 term 3");
        probe.command(1, new byte[8]);
        shouldHear(probe, "reply 1 REJECTED_NOT_LEADER index 0 token 0 leader 2");
        probe.send(probe.messages.openSession(5));
        shouldHear(probe, "session 0 NOT_BEGUN");
        probe.send(probe.messages.query(5, 2));
        shouldHear(probe, "answer 2 REJECTED_NO_LEADER");
        probe.send(probe.messages.admin(5, 3, AdminOperation.ADD_MEMBER, 0, "4=d:1:2"));
        shouldHear(probe, "admin 3 NOT_LEADER no cluster has begun here");
        assertEquals(List.of(), harness.handler.commands);
        assertEquals(List.of(), harness.handler.queries);
    }
}
