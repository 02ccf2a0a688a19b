package io.ukehi.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.raft.ReadConsistency;
import io.ukehi.raft.ReadConsistency.Level;
import java.time.Duration;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a client does after it has reported a command as unknown. */
@Timeout(60)
final class UnknownOutcomeTest
{
    private static final long MESSAGE_TIMEOUT_NS = SECONDS.toNanos(2);
    private static final long SESSION_TIMEOUT_NS = SECONDS.toNanos(1_000);

    private final FakeCluster cluster = new FakeCluster();
    private final FakeNode leader = cluster.node(2);
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[8]);
    private final Ends ends = new Ends();
    private UkehiClient client;
    private long skippedNs;
    private long sessionId;

    @BeforeEach
    void connect()
    {
        cluster.lead(2, 5);
        leader.sessionTimeoutNs = SESSION_TIMEOUT_NS;
        leader.handler = FakeNode.SILENT;
        client = cluster.connect(
            cluster.context().messageTimeoutNs(MESSAGE_TIMEOUT_NS).nanoClock(() -> System.nanoTime() + skippedNs));
        sessionId = client.sessionId();
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    private long timeOut()
    {
        final long id = client.offer(buffer, 0, 8);
        cluster.await(client, ends, "the command", () -> leader.commands.contains(id));
        skippedNs += MESSAGE_TIMEOUT_NS;
        cluster.await(client, ends, "the timeout", () -> ends.has(id));
        assertEquals(Outcome.UNKNOWN, ends.of(id).outcome());
        return id;
    }

    private boolean mayRead(final Level level)
    {
        return client.offerQuery(new ReadConsistency(level, Long.MAX_VALUE), 2, buffer, 0, 8) > 0;
    }

    @Test
    void shouldKeepItsSessionAndHoldBackReadsUntilTheReplyComes()
    {
        final long id = timeOut();
        cluster.await(client, ends, "a stale read", () -> mayRead(Level.STALE));
        assertFalse(mayRead(Level.LINEARIZABLE) || mayRead(Level.LEASE) || mayRead(Level.FOLLOWER));
        assertTrue(client.offer(buffer, 0, 8) < 0);

        leader.handler = FakeNode.ECHO;
        cluster.await(client, ends, "a linearizable read", () -> mayRead(Level.LINEARIZABLE));
        assertEquals(Outcome.UNKNOWN, ends.of(id).outcome());
        assertEquals(sessionId, client.sessionId());
        assertEquals(0, leader.closeCount);
        assertEquals(1, client.stats().timeouts());
    }

    @Tag("long")
    @Test
    void shouldReadOnlyAfterTheLeaderHasConfirmedThatItsSessionIsClosed()
    {
        timeOut();
        skippedNs += SESSION_TIMEOUT_NS;
        // This leader keeps the session, as one does that cannot commit.
        cluster.await(client, ends, "a second Close", () -> leader.closeCount > 1);
        assertEquals(0, client.sessionId());
        assertFalse(mayRead(Level.LINEARIZABLE));

        leader.hasEndedSession = true;
        cluster.await(client, ends, "a linearizable read", () -> mayRead(Level.LINEARIZABLE));
        assertEquals(1, client.stats().sessionsLost());
    }

    @Test
    void shouldSayWhyAReadTimesOut()
    {
        timeOut();
        final String message = assertThrows(ClientTimeoutException.class, () -> client.read(
            ReadConsistency.LINEARIZABLE, 0, buffer, 0, 8, new ExpandableArrayBuffer(), null, Duration.ofMillis(50)))
            .getMessage();
        assertTrue(message.contains("an earlier command has an unknown outcome"), message);
        assertEquals(List.of(), leader.queries);
    }
}
