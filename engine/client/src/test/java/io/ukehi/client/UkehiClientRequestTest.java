package io.ukehi.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.raft.MemberState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls of a client that wait: commands, status requests, and the search for a leader when it connects. */
@Timeout(30)
class UkehiClientRequestTest extends FakeClusterTest
{
    @Tag("long")
    @Test
    void shouldTellWhatEachMemberSaidWhenNoLeaderIsFound()
    {
        cluster.node(1).connectCode = ConnectCode.RECOVERING;
        cluster.node(2).follow(-1, 1);
        cluster.node(3).close();
        final ClientTimeoutException failure = assertThrows(ClientTimeoutException.class,
            () -> UkehiClient.connect(cluster.context().connectTimeoutNs(SECONDS.toNanos(2))));
        assertTrue(failure.getMessage().startsWith("no leader of cluster 7"), failure.getMessage());
        assertTrue(failure.getMessage().contains("member 1: runs, but is still replaying"), failure.getMessage());
        assertTrue(failure.getMessage().contains("member 2: runs, but does not lead"), failure.getMessage());
        assertTrue(failure.getMessage().contains("member 3: not connected"), failure.getMessage());
    }

    @Tag("long")
    @Test
    void shouldNotSayThatThereIsNoLeaderWhereOneCannotCommit()
    {
        cluster.node(2).sessionCode = null;
        final ClientTimeoutException failure = assertThrows(ClientTimeoutException.class,
            () -> UkehiClient.connect(cluster.context().connectTimeoutNs(SECONDS.toNanos(2))));
        assertTrue(failure.getMessage().startsWith("no session in cluster 7"), failure.getMessage());
        assertTrue(failure.getMessage().contains("member 2: leads, but could not act in time: it needs a majority"),
            failure.getMessage());
    }

    @Tag("long")
    @Test
    void shouldNameTheAddressToWhichNoAnswerCame()
    {
        for (int i = 1; i <= 3; i++)
        {
            cluster.node(i).isSilent = true;
        }
        final ClientTimeoutException failure = assertThrows(ClientTimeoutException.class,
            () -> UkehiClient.connect(cluster.context().connectTimeoutNs(SECONDS.toNanos(2))));
        assertTrue(failure.getMessage().matches(
            "(?s).*member 1: reached, but no answer came back to [^ ]+:[0-9]+: " +
            ".*UKEHI_CLIENT_RESPONSE_CHANNEL.*ukehi.client.cluster.id.*ukehi.client.group.id.*"),
            failure.getMessage());
    }

    @Test
    @Tag("long")
    void shouldAskMembersHowTheyAreWithoutALeader()
    {
        cluster.node(2).follow(-1, 9);
        cluster.node(3).isSilent = true;
        try (UkehiClient client = UkehiClient.open(cluster.context()))
        {
            cluster.node(2).identity = 0xABC;
            final MemberStatus status = client.status(2, Duration.ofSeconds(5));
            assertEquals(
                new MemberStatus(2, -1, MemberState.FOLLOWER, 9, 1, 9, 8, 7, 6, 5, 4, 3, 11,
                    new MemberSnapshots(12, 13, 14, 15, MemberSnapshots.NONE), 2, 0xABC, -1, -1, 0,
                    new MemberVersions(-1, false, -1, -1), new MemberChecks(16, 17, 18, 19), new MemberLag(20, 21),
                    new MemberQuorum(3, 2, 0, 1, false, false)),
                status);
            cluster.node(1).lead(10);
            final ClusterStatus all = client.clusterStatus(Duration.ofMillis(500));
            assertEquals(List.of(3), all.silent());
            assertEquals(2, all.members().size());
            assertEquals(1, all.leaderId());
            assertThrows(ClientTimeoutException.class, () -> client.status(3, Duration.ofMillis(50)));
            assertThrows(IllegalArgumentException.class, () -> client.status(4, Duration.ofNanos(1)));
        }
    }

    /** The client asks for identities too, and a member keeps one question that it cannot answer yet. */
    @Test
    void shouldTakeTheAnswerToALaterQuestionForAStatus()
    {
        cluster.node(2).statusesToReplace = 1;
        try (UkehiClient client = UkehiClient.open(cluster.context()))
        {
            assertEquals(List.of(), client.clusterStatus(Duration.ofSeconds(5)).silent());
        }
    }

    @Test
    void shouldWaitForTheReplyOfARequest()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        final ExpandableArrayBuffer reply = new ExpandableArrayBuffer(16);
        assertEquals(buffer.capacity(), client.request(buffer, 0, buffer.capacity(), reply));
        assertEquals("a command", reply.getStringWithoutLengthAscii(0, buffer.capacity()));
    }

    @Test
    void shouldSendARequestAgainUntilItIsTaken()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        cluster.node(2).handler = (node, id, bytes, offset, length) ->
        {
            switch (node.commands.size())
            {
                case 1 -> node.reject(id, ReplyCode.REJECTED_BACK_PRESSURED);
                case 2 -> node.reject(id, ReplyCode.REJECTED_NO_SESSION);
                case 3 -> node.reject(id, ReplyCode.REJECTED_SUPERSEDED);
                default -> FakeNode.ECHO.onCommand(node, id, bytes, offset, length);
            }
        };
        assertEquals(9, client.request(buffer, 0, 9, new ExpandableArrayBuffer(16)));
        assertEquals(List.of(1L, 1L, 1L, 1L), cluster.node(2).commands);
        assertEquals(2, client.stats().searches());
    }

    @Test
    void shouldNotRepeatARequestThatMayHaveBeenApplied()
    {
        final UkehiClient client = cluster.connect(cluster.context().messageTimeoutNs(MILLISECONDS.toNanos(100)));
        cluster.node(2).handler = FakeNode.SILENT;
        final OutcomeUnknownException failure = assertThrows(OutcomeUnknownException.class,
            () -> client.request(buffer, 0, 9, new ExpandableArrayBuffer(16)));
        assertEquals(1, failure.correlationId());
        assertEquals(List.of(1L), cluster.node(2).commands);
        assertEquals(0, client.outstandingCount());
        cluster.run(client, ends, 200);
        assertEquals(0, ends.size());
    }

    @Test
    void shouldGiveARequestUpWhenItsThreadIsInterrupted()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        cluster.node(2).handler = (node, id, bytes, offset, length) -> Thread.currentThread().interrupt();
        assertThrows(OutcomeUnknownException.class,
            () -> client.request(buffer, 0, 9, new ExpandableArrayBuffer(16)));
        assertEquals(0, client.outstandingCount());
        assertTrue(Thread.interrupted());
    }

    @Test
    void shouldNameTheInterruptAndNoSettingWhenItsThreadIsInterruptedWhileItConnects()
    {
        final ClientContext context = cluster.context();
        Thread.currentThread().interrupt();
        final Exception thrown = assertThrows(UkehiClientException.class, () -> UkehiClient.connect(context));
        assertTrue(Thread.interrupted());
        assertEquals("interrupted while opening the client; this call has changed nothing", thrown.getMessage());
    }

    @Test
    void shouldThrowWhyARequestWasRefusedToTheLast()
    {
        final UkehiClient client = cluster.connect(cluster.context().messageTimeoutNs(MILLISECONDS.toNanos(200)));
        cluster.node(2).handler = (node, id, bytes, offset, length) -> node.reject(id, ReplyCode.REJECTED_STORAGE);
        assertThrows(OutcomeUnknownException.class,
            () -> client.request(buffer, 0, 9, new ExpandableArrayBuffer(16)));
        cluster.node(2).maxCommandLength = 10;
        final CommandRejectedException tooLarge = assertThrows(CommandRejectedException.class,
            () -> cluster.connect(cluster.context()).request(
                new UnsafeBuffer(new byte[11]), 0, 11, new ExpandableArrayBuffer(16)));
        assertEquals(ReplyCode.REJECTED_TOO_LARGE, tooLarge.code());
    }

    @Test
    void shouldNotWaitForARequestWhereOthersWouldEndUntold()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        final long id = offer(client);
        assertThrows(IllegalStateException.class,
            () -> client.request(buffer, 0, 9, new ExpandableArrayBuffer(16)));
        assertThrows(IllegalStateException.class, () -> client.status(1, Duration.ofNanos(1)));
        assertEquals(9, client.request(buffer, 0, 9, new ExpandableArrayBuffer(16), ends));
        assertEquals(Outcome.COMMITTED, ends.of(id).outcome());
    }

    @Test
    void shouldSayThatAReplyDidNotFit()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        final UkehiClientException failure = assertThrows(UkehiClientException.class,
            () -> client.request(buffer, 0, 9, new UnsafeBuffer(new byte[8])));
        assertTrue(failure.getMessage().contains("is committed"), failure.getMessage());
    }

    @Test
    void shouldTellASecondThreadThatTheClientIsInUse()
    {
        final UkehiClient client = cluster.connect(cluster.context());
        final FutureTask<Integer> second = new FutureTask<>(
            () -> client.request(buffer, 0, 9, new ExpandableArrayBuffer(16)));
        cluster.node(2).handler = (node, id, bytes, offset, length) ->
        {
            final Thread thread = new Thread(second);
            thread.start();
            assertDoesNotThrow(() -> thread.join());
            FakeNode.ECHO.onCommand(node, id, bytes, offset, length);
        };
        assertEquals(9, client.request(buffer, 0, 9, new ExpandableArrayBuffer(16)));
        final Throwable refusal = assertThrows(ExecutionException.class, second::get).getCause();
        assertTrue(refusal.getMessage().startsWith(
            "thread " + Thread.currentThread().getName() + " waits for an answer with this client"),
            refusal::getMessage);
    }

    @Test
    void shouldRefuseAPollWhileAnotherThreadWaits()
    {
        cluster.lead(2, 4);
        final UkehiClient polled = cluster.connect(cluster.context());
        final FutureTask<Integer> second = new FutureTask<>(() -> polled.poll(null));
        cluster.node(2).handler = (node, id, bytes, offset, length) ->
        {
            new Thread(second).start();
            assertThrows(ExecutionException.class, second::get);
            FakeNode.ECHO.onCommand(node, id, bytes, offset, length);
        };
        assertEquals(9, polled.request(new byte[9]).length);
        final Throwable refusal = assertThrows(ExecutionException.class, second::get).getCause();
        assertTrue(refusal.getMessage().contains("AsyncClient"), refusal::getMessage);
    }
}
