package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.ReplyCode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that writes now and then, and does not use its client in between. */
@Timeout(30)
class SilentClientTest extends FakeClusterTest
{
    private long silenceNs;
    private UkehiClient client;
    private FakeNode leader;

    @BeforeEach
    void connect()
    {
        client = cluster.connect(cluster.context().nanoClock(() -> System.nanoTime() + silenceNs));
        leader = cluster.node(2);
        assertEquals(buffer.capacity(), request());
    }

    private int request()
    {
        return client.request(buffer, 0, buffer.capacity(), new ExpandableArrayBuffer());
    }

    @Test
    void shouldOpenAnotherSessionBeforeItSendsACommand()
    {
        final long sessionId = client.sessionId();
        final long clientId = leader.clientId;
        silenceNs += TimeUnit.MINUTES.toNanos(1);
        leader.hasEndedSession = true;
        assertEquals(buffer.capacity(), request());
        assertNotEquals(sessionId, client.sessionId());
        assertNotEquals(clientId, leader.clientId, "late replies to the old session would be taken for new ones");
        assertEquals(List.of(1L, 1L), leader.commands);
        assertEquals(2, client.stats().sessions());
        assertEquals(1, client.stats().sessionsLost());
    }

    @Test
    void shouldKeepASessionThatIsStillThere()
    {
        final long sessionId = client.sessionId();
        final int connectCount = leader.connectCount;
        silenceNs += TimeUnit.MINUTES.toNanos(1);
        assertEquals(buffer.capacity(), request());
        assertEquals(sessionId, client.sessionId());
        assertTrue(leader.connectCount > connectCount, "a node forgets the address of a silent client");
        assertEquals(List.of(1L, 2L), leader.commands);
        assertEquals(1, client.stats().sessions());
        assertEquals(0, client.stats().sessionsLost());
    }

    @Test
    void shouldTakeNoCommandUntilItKnows()
    {
        silenceNs += TimeUnit.MINUTES.toNanos(1);
        leader.hasEndedSession = true;
        assertEquals(UkehiClient.NOT_CONNECTED, offer(client));
        cluster.await(client, ends, "another session", () -> offer(client) > 0);
        cluster.await(client, ends, "the reply", () -> 1 == ends.size());
        assertEquals(Outcome.COMMITTED, ends.of(2).outcome());
    }

    @Test
    void shouldLearnThatTheStateMachineClosedItsSessionDuringTheSilence()
    {
        leader.reply(0, ReplyCode.SESSION_LOST, 2, 0, buffer, 0, 0);
        leader.hasEndedSession = true;
        silenceNs += TimeUnit.MINUTES.toNanos(1);
        cluster.await(client, ends, "the end of the session", () -> 1 == client.stats().sessionsLost());
        assertEquals(1, client.stats().sessionsShutOut());
    }

    @Test
    void shouldSayThatTheDiskOfTheLeaderWasFull()
    {
        leader.handler = (node, id, bytes, offset, length) ->
        {
            node.reject(id, ReplyCode.REJECTED_STORAGE);
            node.reject(id, ReplyCode.SESSION_LOST);
        };
        final String message = assertThrows(OutcomeUnknownException.class, this::request).getMessage();
        assertTrue(message.contains("make room on its disk"), message);
    }

    @Test
    void shouldSayThatTheSessionEndedBeforeTheReply()
    {
        leader.handler = (node, id, bytes, offset, length) -> node.reject(id, ReplyCode.SESSION_LOST);
        final String message = assertThrows(OutcomeUnknownException.class, this::request).getMessage();
        assertTrue(message.contains("the client's session ended before the reply came"), message);
    }

    /** The answer to the first question is read before the second silence, or after it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAskAgainAfterASecondSilence(final boolean isAnswerRead)
    {
        final long sessionId = client.sessionId();
        final int openCount = leader.openCount;
        silenceNs += TimeUnit.MINUTES.toNanos(1);
        cluster.await(client, ends, "the question", () ->
            leader.openCount > openCount && (!isAnswerRead || UkehiClient.State.CONNECTED == client.state()));
        silenceNs += TimeUnit.MINUTES.toNanos(1);
        leader.hasEndedSession = true;
        assertEquals(buffer.capacity(), request());
        assertNotEquals(sessionId, client.sessionId());
    }

    @Test
    void shouldAskEarlierWhenTheSessionHasAShorterTimeout()
    {
        assertEquals(TimeUnit.SECONDS.toNanos(10), client.sessionTimeoutNs());
        leader.sessionTimeoutNs = TimeUnit.SECONDS.toNanos(3);
        silenceNs += TimeUnit.MINUTES.toNanos(1);
        request();
        assertEquals(leader.sessionTimeoutNs, client.sessionTimeoutNs());
        silenceNs += leader.sessionTimeoutNs;
        assertEquals(UkehiClient.NOT_CONNECTED, offer(client));
    }

    @Test
    void shouldAskAfterItWasCutOffThoughItWasPolled()
    {
        final long sessionId = client.sessionId();
        for (int i = 0; i < 20; i++)
        {
            // The members do not run meanwhile.
            silenceNs += TimeUnit.SECONDS.toNanos(1);
            client.poll(ends);
        }
        leader.hasEndedSession = true;
        assertEquals(buffer.capacity(), request());
        assertNotEquals(sessionId, client.sessionId());
    }

    @Test
    void shouldAskANewLeaderThoughItSendsNothing()
    {
        cluster.lead(3, 9);
        leader.close();
        cluster.node(3).sessionId = client.sessionId();
        cluster.await(client, ends, "the end of the session", () -> 1 == client.stats().sessionsLost());
    }

    @Test
    void shouldAskAfterASilenceWithACommandInFlight()
    {
        assertTrue(offer(client) > 0);
        client.flush();
        silenceNs += TimeUnit.SECONDS.toNanos(15);
        cluster.await(client, ends, "the reply", () -> 1 == ends.size());
        assertEquals(UkehiClient.NOT_CONNECTED, offer(client));
    }
}
