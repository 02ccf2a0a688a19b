package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.raft.AdminOutcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an operator asks for through a client, of nodes that answer as they are told. */
@Timeout(60)
class UkehiClientAdminTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private FakeCluster cluster;
    private UkehiClient client;

    @BeforeEach
    void launch()
    {
        cluster = new FakeCluster();
        cluster.lead(2, 4);
        client = cluster.connect(cluster.context());
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    @Test
    void shouldNotAskForWhatIsSoAlready()
    {
        assertEquals(AdminOutcome.STARTED, client.transferLeadership(2, TIMEOUT));
        assertTrue(cluster.node(2).operations.isEmpty());
    }

    @Test
    void shouldWaitUntilTheTargetLeads()
    {
        cluster.node(2).onOperation = () ->
        {
            cluster.lead(3, 5);
            cluster.node(2).redirect();
        };
        assertEquals(AdminOutcome.STARTED, client.transferLeadership(3, TIMEOUT));
        assertEquals(List.of("TRANSFER_LEADERSHIP 3"), cluster.node(2).operations);
        assertEquals(3, client.leaderId());
    }

    @Test
    @Tag("long")
    void shouldSayThatTheTargetDoesNotLeadWhenTheTransferIsGivenUp()
    {
        assertTrue(assertThrows(ClientTimeoutException.class, () -> client.transferLeadership(3, TIMEOUT.dividedBy(4)))
            .getMessage().contains("the leader is 2"));
    }

    @Test
    @Tag("long")
    void shouldTellWhyItWasRefused()
    {
        cluster.node(2).adminCode = AdminCode.NO_SUCH_MEMBER;
        assertEquals(AdminOutcome.NO_SUCH_MEMBER, client.transferLeadership(1, TIMEOUT));
        cluster.node(2).adminCode = AdminCode.BUSY;
        assertEquals(AdminOutcome.BUSY, client.transferLeadership(1, TIMEOUT));
    }

    @Test
    @Tag("long")
    void shouldAskAgainWhileTheTargetOfATransferIsBehind()
    {
        cluster.node(2).adminCode = AdminCode.NOT_CAUGHT_UP;
        assertEquals(AdminOutcome.NOT_CAUGHT_UP, client.transferLeadership(1, Duration.ofSeconds(1)));
        assertTrue(cluster.node(2).operations.size() > 1);
    }

    @Test
    void shouldWaitForALaterTermWhenTheLeaderHasSteppedDown()
    {
        cluster.node(2).onOperation = () ->
        {
            cluster.lead(1, 6);
            cluster.node(2).redirect();
        };
        assertEquals(AdminOutcome.STARTED, client.stepDown(TIMEOUT));
        assertEquals(1, client.leaderId());
        assertEquals(6, client.term());
    }

    @Test
    @Tag("long")
    void shouldNotMakeTheNextLeaderStepDownWhenTheAnswerIsLost()
    {
        cluster.node(2).adminCode = null;
        cluster.node(2).onOperation = () ->
        {
            cluster.lead(1, 6);
            cluster.node(2).redirect();
        };
        assertEquals(AdminOutcome.STARTED, client.stepDown(TIMEOUT.multipliedBy(5)));
        assertEquals(List.of(), cluster.node(1).operations);
    }

    @Test
    void shouldAskTheMemberThatIsToTakeASnapshot()
    {
        cluster.node(3).adminCode = AdminCode.UNSUPPORTED;
        assertEquals(AdminOutcome.STARTED, client.takeSnapshot(1, TIMEOUT));
        assertEquals(AdminOutcome.UNSUPPORTED, client.takeSnapshot(3, TIMEOUT));
        assertEquals(List.of("TAKE_SNAPSHOT 0"), cluster.node(1).operations);
        assertThrows(IllegalArgumentException.class, () -> client.takeSnapshot(9, TIMEOUT));
    }

    @Test
    @Tag("long")
    void shouldSayWhoIsSilentWhenNobodyAnswers()
    {
        cluster.node(1).isSilent = true;
        assertThrows(ClientTimeoutException.class, () -> client.takeSnapshot(1, TIMEOUT.dividedBy(4)));
    }

    @Test
    void shouldAskForAChangeOfTheMembersAndTellWhatBecameOfIt()
    {
        cluster.node(2).adminCode = AdminCode.DONE;
        assertEquals(new AdminAnswer(AdminOutcome.DONE, ""), client.addMember("4=a:1:2", TIMEOUT));
        assertEquals(AdminOutcome.DONE, client.addLearner("5=b:1:2", TIMEOUT).outcome());
        assertEquals(AdminOutcome.DONE, client.promote(5, TIMEOUT).outcome());
        assertEquals(AdminOutcome.DONE, client.replaceMember(3, "6=c:1:2", TIMEOUT).outcome());
        cluster.node(2).adminCode = AdminCode.WOULD_LOSE_QUORUM;
        cluster.node(2).adminText = "3 does not answer";
        assertEquals(new AdminAnswer(AdminOutcome.WOULD_LOSE_QUORUM, "3 does not answer"),
            client.removeMember(1, TIMEOUT));
        assertEquals(List.of("ADD_MEMBER 0 4=a:1:2", "ADD_LEARNER 0 5=b:1:2", "PROMOTE_MEMBER 5",
            "REPLACE_MEMBER 3 6=c:1:2", "REMOVE_MEMBER 1"), cluster.node(2).operations);
    }

    /** Leaders remember former members, so this id was never one, however often the client has had to ask. */
    @Test
    void shouldNotCallAnUnknownMemberRemovedWhenItAsksAgain()
    {
        cluster.node(2).adminCode = AdminCode.NOT_LEADER;
        cluster.node(2).onOperation = () ->
        {
            cluster.lead(3, 5);
            cluster.node(2).redirect();
        };
        cluster.node(3).adminCode = AdminCode.NO_SUCH_MEMBER;
        assertEquals(AdminOutcome.NO_SUCH_MEMBER, client.removeMember(9, TIMEOUT).outcome());
    }

    @Test
    void shouldReadWhoTheMembersAre()
    {
        cluster.node(2).adminCode = AdminCode.DONE;
        cluster.node(2).adminText = "1=a:1:2 voter 40 heard,2=b:1:2 voter 41 leads,7=c:1:2 learner";
        assertEquals(List.of(
            new ClusterMember(1, "a:1:2", "voter", 40, "heard"),
            new ClusterMember(2, "b:1:2", "voter", 41, "leads"),
            new ClusterMember(7, "c:1:2", "learner", -1, "")), client.members(TIMEOUT));
    }
}
