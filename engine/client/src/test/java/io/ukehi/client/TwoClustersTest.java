package io.ukehi.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.raft.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One list of endpoints, and members that belong to two clusters. */
@Timeout(60)
class TwoClustersTest
{
    private static final long ONE = 0x1111;
    private static final long OTHER = 0xFFFF_0000_0000_0002L;

    private final FakeCluster cluster = new FakeCluster();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[8]);
    private final Ends ends = new Ends();

    @BeforeEach
    void begin()
    {
        cluster.lead(2, 5);
        for (final FakeNode node : cluster.nodes)
        {
            node.identity = ONE;
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    private void lead(final int id, final long identity)
    {
        cluster.node(id).lead(7);
        cluster.node(id).identity = identity;
    }

    /** A member that has not answered yet is named too, so the message does not depend on who is quickest. */
    private void shouldNameBoth(final String message)
    {
        final String one = "0000000000001111 has ";
        final String first = cluster.endpoint(1);
        final String second = cluster.endpoint(2);
        assertTrue(message.contains("ffff000000000002 has " + cluster.endpoint(3)), message);
        assertTrue(message.contains(one + first + ", " + second) ||
            message.contains(one + first) && message.contains("; not known yet: " + second + ".") ||
            message.contains(one + second) && message.contains("; not known yet: " + first + "."), message);
    }

    @Test
    void shouldWriteNowhereWhenTheFirstAnswersComeFromTwoClusters()
    {
        lead(3, OTHER);
        for (int i = 0; i < 6; i++)
        {
            // Whichever member a client happens to ask first.
            shouldNameBoth(assertThrows(
                TwoClustersException.class, () -> UkehiClient.connect(cluster.context())).getMessage());
        }
        for (final FakeNode node : cluster.nodes)
        {
            assertEquals(0, node.openCount);
        }
    }

    @Tag("long")
    @Test
    void shouldStopSendingWhenAMemberOfAnotherClusterJoinsLater()
    {
        final UkehiClient client = cluster.connect(cluster.context().messageTimeoutNs(SECONDS.toNanos(30)));
        assertEquals(8, client.request(buffer, 0, 8, new ExpandableArrayBuffer()));
        cluster.node(2).handler = FakeNode.SILENT;
        final long id = client.offer(buffer, 0, 8);
        cluster.restart(3);
        lead(3, OTHER);
        cluster.await(client, ends, "the other cluster", () -> UkehiClient.TWO_CLUSTERS == client.offer(buffer, 0, 8));

        assertEquals(UkehiClient.TWO_CLUSTERS,
            client.offerQuery(ReadConsistency.ANY_AGE, 1, buffer, 0, 8));
        shouldNameBoth(assertThrows(TwoClustersException.class,
            () -> client.request(buffer, 0, 8, new ExpandableArrayBuffer(), ends)).getMessage());
        shouldNameBoth(assertThrows(TwoClustersException.class, () -> client.read(
            ReadConsistency.LINEARIZABLE, 0, buffer, 0, 8, new ExpandableArrayBuffer(), ends)).getMessage());
        assertEquals(List.of(), cluster.node(3).commands);

        // Once that has been put right the client goes on, with the command that was in flight.
        cluster.node(2).handler = FakeNode.ECHO;
        cluster.node(3).follow(2, 5);
        cluster.node(3).identity = ONE;
        cluster.await(client, ends, "the reply", () -> ends.has(id));
        assertEquals(Outcome.COMMITTED, ends.of(id).outcome());
    }

    @Test
    void shouldSayThatTheOutcomeIsUnknownWhenACommandWaitsForItsReply()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        cluster.node(2).handler = (node, id, bytes, offset, length) ->
        {
            // Told unasked, as by a member whose cluster has just begun.
            cluster.node(2).identity = OTHER;
            cluster.node(2).redirect();
        };
        final String message = assertThrows(OutcomeUnknownException.class,
            () -> client.request(buffer, 0, 8, new ExpandableArrayBuffer())).getMessage();
        assertTrue(message.contains("2 clusters"), message);
    }

    @Test
    void shouldTellTheStatusOfAllWhenTheyBelongToTwoClusters()
    {
        lead(3, OTHER);
        try (UkehiClient client = UkehiClient.open(cluster.context()))
        {
            for (int i = 0; i < 2; i++)
            {
                final ClusterStatus status = client.clusterStatus(Duration.ofSeconds(10));
                assertEquals(List.of(), status.silent());
                assertEquals(Map.of(ONE, List.of(1, 2), OTHER, List.of(3)), status.clusters());
            }
        }
    }

    @Test
    void shouldNotWaitForMembersThatAreDownOrTellNothing()
    {
        cluster.node(1).close();
        cluster.node(3).identity = 0;
        final UkehiClient client = cluster.connect(cluster.context().connectTimeoutNs(MILLISECONDS.toNanos(5_000)));
        assertEquals(8, client.request(buffer, 0, 8, new ExpandableArrayBuffer()));
    }

    @Test
    void shouldGoOnWhenTheMistakeIsCorrectedThoughTheProgramNeverPolls()
    {
        lead(3, OTHER);
        try (UkehiClient client = UkehiClient.open(cluster.context()))
        {
            assertThrows(TwoClustersException.class, () -> client.request(buffer, 0, 8, new ExpandableArrayBuffer()));
            cluster.node(3).follow(2, 5);
            cluster.node(3).identity = ONE;
            while (cluster.node(2).commands.isEmpty() && !Thread.currentThread().isInterrupted())
            {
                try
                {
                    client.request(buffer, 0, 8, new ExpandableArrayBuffer());
                }
                catch (final TwoClustersException notYet)
                {
                    cluster.idle();
                }
            }
            assertEquals(List.of(1L), cluster.node(2).commands);
        }
    }

    /** Whether a new client gets its session within a second of a clock that the test moves. */
    private boolean isConnectedSoon(final ClientContext context)
    {
        final long[] nowNs = {0};
        try (UkehiClient client = UkehiClient.open(context.nanoClock(() -> nowNs[0])))
        {
            cluster.await(client, ends, "the leader's answer", () ->
            {
                // Time passes only while the search needs it, so that a slow machine uses none of the second.
                nowNs[0] += 0 == cluster.node(2).connectCount ? MILLISECONDS.toNanos(1) : 0;
                return client.core.leader().isFound();
            });
            // A pause of the program is no time for members to answer.
            nowNs[0] += SECONDS.toNanos(5);
            final long foundNs = nowNs[0];
            while (nowNs[0] - foundNs < SECONDS.toNanos(1) && 0 == cluster.node(2).openCount)
            {
                nowNs[0] += MILLISECONDS.toNanos(20);
                cluster.run(client, ends, 10);
            }
            final boolean isSoon = cluster.node(2).openCount > 0;
            cluster.await(client, ends, "a session in the end", () ->
            {
                nowNs[0] += MILLISECONDS.toNanos(1);
                return client.sessionId() > 0;
            });
            return isSoon;
        }
    }

    @Test
    void shouldGoOnSoonWhenOneOfThreeIsDown()
    {
        cluster.node(1).close();
        assertTrue(isConnectedSoon(cluster.context()));
    }

    @Test
    @Tag("long")
    void shouldWaitLongerWhenTheSilentMembersMayBeAnotherSite()
    {
        cluster.node(1).close();
        cluster.node(3).close();
        assertFalse(isConnectedSoon(cluster.context()));
    }

    @Test
    @Tag("long")
    void shouldWaitLongerForOneMemberWhenAnotherHasHeardOfASecondCluster()
    {
        cluster.node(1).close();
        cluster.node(2).foreignMembers = 1;
        assertFalse(isConnectedSoon(cluster.context()));
    }

    @Test
    void shouldWaitForNobodyWhenTheClusterIsNamed()
    {
        cluster.node(1).close();
        cluster.node(3).close();
        assertTrue(isConnectedSoon(cluster.context().clusterIdentity("0000000000001111")));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "0000000000001111", "0x0000000000001111", " '0000000000001111'\r", "00000000000000AB,0000000000001111"})
    void shouldUseTheNamedClusterWhenTheEndpointsLeadToTwo(final String identity)
    {
        lead(3, OTHER);
        final UkehiClient client = cluster.connect(cluster.context().clusterIdentity(identity));
        assertEquals(8, client.request(buffer, 0, 8, new ExpandableArrayBuffer()));
        assertEquals(0, cluster.node(3).openCount);
    }

    @Test
    void shouldRefuseAtOnceWhenNoEndpointLeadsToTheNamedCluster()
    {
        final String message = assertThrows(TwoClustersException.class,
            () -> UkehiClient.connect(cluster.context().clusterIdentity("ffff000000000002"))).getMessage();
        assertTrue(message.startsWith("no endpoint leads to cluster ffff000000000002"), message);
        assertTrue(message.contains("member 2: belongs to cluster 0000000000001111"), message);
        assertEquals(0, cluster.node(2).openCount);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "000000000000111", "0000000000000000", "cluster 0000000000001111"})
    void shouldNameTheSettingWhenItHoldsNoIdentity(final String identity)
    {
        final String message = assertThrows(ClientConfigurationException.class,
            () -> cluster.context().clusterIdentity(identity).conclude()).getMessage();
        assertTrue(message.contains("ukehi.client.cluster.identity") && message.contains("ukehi status"), message);
    }

    @Tag("long")
    @Test
    void shouldStayAwayWhenARemovedMembersAddressLeadsToAnotherCluster()
    {
        final String endpoints = cluster.endpoint(1) + "," + cluster.endpoint(2);
        final UkehiClient client =
            cluster.connect(cluster.context().endpoints(endpoints).messageTimeoutNs(SECONDS.toNanos(1)));
        cluster.node(2).tellMembers(1, endpoints + "," + cluster.endpoint(3));
        cluster.node(2).tellMembers(2, endpoints);
        lead(3, OTHER);
        cluster.await(client, ends, "the members", () -> 3 == client.core.members().count());
        cluster.node(1).follow(-1, 6);
        cluster.node(2).follow(-1, 6);
        cluster.node(2).redirect();
        cluster.await(client, ends, "the search", () -> cluster.node(3).connectCount > 2);
        final String message = assertThrows(ClientTimeoutException.class,
            () -> client.request(buffer, 0, 8, new ExpandableArrayBuffer())).getMessage();
        assertTrue(message.contains("member 3: belongs to cluster ffff000000000002"), message);
        assertEquals(0, cluster.node(3).openCount);
    }

    @Test
    @Tag("long")
    void shouldNotTakeItsFirstIdentityFromOneReportedAddress()
    {
        for (final int id : List.of(1, 2))
        {
            cluster.node(id).follow(-1, 1);
            cluster.node(id).identity = 0;
        }
        lead(3, OTHER);
        final UkehiClient client = UkehiClient.open(cluster.context().endpoints(cluster.endpoint(1)));
        cluster.clients.add(client);
        cluster.await(client, ends, "the first answer", () -> client.core.members().all()[0].isOpen);
        cluster.node(1).tellMembers(1, cluster.endpoint(1) + "," + cluster.endpoint(2) + "," + cluster.endpoint(3));

        cluster.await(client, ends, "the search",
            () -> cluster.node(3).connectCount > 2 || cluster.node(3).openCount > 0);
        assertEquals(0, cluster.node(3).openCount);

        cluster.node(1).identity = ONE;
        lead(2, ONE);
        cluster.await(client, ends, "two identities", () -> client.core.clusters().isSplit());
        cluster.node(1).tellMembers(2, cluster.endpoint(1) + "," + cluster.endpoint(2));
        cluster.await(client, ends, "a session", () -> cluster.node(2).openCount > 0);
        assertEquals(0, cluster.node(3).openCount);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"2, false", "3, false", "3, true"})
    void shouldNotFollowAReportedAddressWithoutIdentityOnceAMemberHasSentOne(
        final int reusedId, final boolean isRemovalKnown)
    {
        final UkehiClient client = openWithIdentityOnlyFromMember3();
        if (isRemovalKnown)
        {
            cluster.node(1).tellMembers(2, cluster.endpoint(1) + "," + cluster.endpoint(2));
            cluster.await(client, ends, "the removal", () -> !client.core.members().withId(3).isExpected);
        }

        lead(reusedId, 0);
        final long connects = cluster.node(reusedId).connectCount;
        cluster.await(client, ends, "the search",
            () -> cluster.node(reusedId).connectCount > connects + 2 || cluster.node(reusedId).openCount > 0);
        assertEquals(0, cluster.node(reusedId).openCount);

        cluster.node(reusedId).follow(-1, 1);
        lead(1, ONE);
        cluster.await(client, ends, "a session", () -> cluster.node(1).openCount > 0);
    }

    @Test
    @Tag("long")
    void shouldFollowOnlyAClusterThatWasRestoredFromItsOwn()
    {
        final UkehiClient client = cluster.connect(cluster.context().endpoints(cluster.endpoint(2)));
        cluster.node(2).tellMembers(1, cluster.endpoint(1) + "," + cluster.endpoint(2) + "," + cluster.endpoint(3));
        cluster.await(client, ends, "the members", () -> 3 == client.core.members().count());

        cluster.lead(3, 1);
        for (final FakeNode node : cluster.nodes)
        {
            node.identity = OTHER;
            node.redirect();
        }
        cluster.await(client, ends, "the refusal",
            () -> String.valueOf(client.core.describeSplit()).contains("was not restored from"));

        for (final FakeNode node : cluster.nodes)
        {
            node.identity = OTHER + 1;
            node.parent = ONE;
        }
        cluster.await(client, ends, "a session in the restored cluster",
            () -> client.offer(buffer, 0, 8) > 0 && !cluster.node(3).commands.isEmpty());
    }

    @Test
    @Tag("long")
    void shouldLeaveALeaderWithoutIdentityWhenAnotherMemberSendsTheClustersIdentity()
    {
        final UkehiClient client = openWithAQueryAtAReportedLeader();

        cluster.node(1).identity = ONE;
        cluster.node(1).redirect();
        cluster.node(1).tellMembers(2, cluster.endpoint(1) + "," + cluster.endpoint(2));
        final List<QueryCode> codes = new ArrayList<>();
        while (client.core.clusters().isUnbound() && !Thread.currentThread().isInterrupted())
        {
            cluster.idle(client.poll(ends, (id, code, member, index, bytes, offset, length) -> codes.add(code)));
        }
        assertFalse(client.core.leader().isFound());
        assertEquals(List.of(QueryCode.NULL_VAL), codes, "the client would drop the answer, so the query ends at once");
    }

    @Test
    @Tag("long")
    void shouldNotEndAQueryThatAListenerRepeatsWhileTheClientLeavesItsLeader()
    {
        final UkehiClient client = openWithAQueryAtAReportedLeader();
        cluster.await(client, ends, "room at member 1",
            () -> client.offerQuery(ReadConsistency.ANY_AGE, 1, buffer, 0, 8) > 0);
        cluster.node(3).identity = OTHER;
        cluster.node(3).redirect();

        final long[] repeatedId = {0};
        final List<QueryCode> codes = new ArrayList<>();
        final QueryListener listener = (id, code, member, index, bytes, offset, length) ->
        {
            if (id == repeatedId[0])
            {
                codes.add(code);
            }
            else if (QueryCode.NULL_VAL == code && 0 == repeatedId[0])
            {
                repeatedId[0] = client.offerQuery(ReadConsistency.ANY_AGE, 1, buffer, 0, 8);
            }
        };
        while (codes.isEmpty() && repeatedId[0] >= 0 && !Thread.currentThread().isInterrupted())
        {
            cluster.idle(client.poll(ends, listener));
        }
        assertEquals(List.of(QueryCode.ANSWERED), codes);
    }

    /** No member has an identity. Member 3 leads, is known only from the list of member 1, and answers no query. */
    private UkehiClient openWithAQueryAtAReportedLeader()
    {
        for (final FakeNode node : cluster.nodes)
        {
            node.follow(-1, 1);
            node.identity = 0;
        }
        lead(3, 0);
        final UkehiClient client = UkehiClient.open(cluster.context().endpoints(cluster.endpoint(1)));
        cluster.clients.add(client);
        cluster.await(client, ends, "the first answer", () -> client.core.members().all()[0].isOpen);
        cluster.node(1).tellMembers(1, cluster.endpoint(1) + "," + cluster.endpoint(2) + "," + cluster.endpoint(3));
        cluster.await(client, ends, "a session", () -> client.sessionId() > 0);
        cluster.node(3).queryHandler = (node, id, bytes, offset, length) ->
        {
        };
        cluster.await(client, ends, "a query",
            () -> client.offerQuery(ReadConsistency.LINEARIZABLE, UkehiClient.ANY_MEMBER, buffer, 0, 8) > 0);
        return client;
    }

    /** The client knows member 1 from its settings, and the other two from that member's list. Nobody leads. */
    private UkehiClient openWithIdentityOnlyFromMember3()
    {
        for (final int id : List.of(1, 2, 3))
        {
            cluster.node(id).follow(-1, 1);
            cluster.node(id).identity = 3 == id ? ONE : 0;
        }
        final UkehiClient client = UkehiClient.open(cluster.context().endpoints(cluster.endpoint(1)));
        cluster.clients.add(client);
        cluster.await(client, ends, "the first answer", () -> client.core.members().all()[0].isOpen);
        cluster.node(1).tellMembers(1, cluster.endpoint(1) + "," + cluster.endpoint(2) + "," + cluster.endpoint(3));
        cluster.await(client, ends, "the identity",
            () -> null != client.core.members().withId(3) && ONE == client.core.members().withId(3).identity);
        return client;
    }
}
