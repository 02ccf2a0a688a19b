package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.bounded.SendPace;
import io.ukehi.raft.ReadConsistency;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each test begins with a client that holds one command, because its leader has become slow. */
@Timeout(30)
class HeldCommandsTest extends FakeClusterTest
{
    private static final long SLOW_NS = Duration.ofMillis(50).toNanos();

    private FakeNode leader;
    private UkehiClient client;
    /** Once the client has connected, its clock moves only when the test says so. */
    private boolean isClockStopped;
    private long nowNs;
    private long heldId;

    @BeforeEach
    void holdOneCommand()
    {
        leader = cluster.node(2);
        leader.handler = FakeNode.SILENT;
        client = cluster.connect(cluster.context().keepAliveTimeout(Duration.ofSeconds(60))
            .nanoClock(() -> nowNs = isClockStopped ? nowNs : System.nanoTime()));
        cluster.await(client, ends, "all members", () -> client.core.clusters().isSettled());
        isClockStopped = true;
        answerAfter(0);
        answerAfter(SLOW_NS);
        nowNs += SLOW_NS;
        do
        {
            heldId = offer(client);
            client.poll(ends);
            assertTrue(heldId > 0 && heldId < 20, "a burst ends");
        }
        while (!isHolding());
        awaitSent(heldId - 1);
    }

    private void answerAfter(final long waitNs)
    {
        final long id = offer(client);
        awaitSent(id);
        nowNs += waitNs;
        client.poll(ends);
        answer(id);
    }

    private void answer(final long id)
    {
        leader.reply(id, ReplyCode.COMMITTED, id, id, buffer, 0, 0);
        cluster.await(client, ends, "reply " + id, () -> ends.has(id));
    }

    private void awaitSent(final long id)
    {
        cluster.await(client, ends, "command " + id, () -> leader.commands.contains(id));
    }

    private boolean isHolding()
    {
        return client.core.session().heldNs() > 0;
    }

    @Test
    void shouldSendHeldCommandsInOneMessageWhenTheGapHasPassed()
    {
        final int messageCount = leader.commandMessageCount;
        nowNs += client.core.session().heldNs() - 1;
        offer(client);
        client.poll(ends);
        assertTrue(isHolding());
        nowNs++;
        awaitSent(heldId + 1);
        assertEquals(messageCount + 1, leader.commandMessageCount);
    }

    @Test
    void shouldSendAHeldCommandWhenTheProgramFlushes()
    {
        assertEquals(1, client.flush());
        awaitSent(heldId);
    }

    @Test
    void shouldSendAHeldCommandWhenNoOtherIsInFlight()
    {
        for (long id = 3; id < heldId; id++)
        {
            answer(id);
        }
        awaitSent(heldId);
    }

    @Test
    void shouldSendAHeldCommandWhenAQueryFollows()
    {
        assertTrue(client.offerQuery(ReadConsistency.LINEARIZABLE, UkehiClient.ANY_MEMBER, buffer, 0, 1) > 0);
        assertEquals(0, client.flush());
        cluster.await(client, ends, "the command", () -> leader.commands.contains(heldId));
    }

    @Test
    void shouldHoldNothingWhenTheMessageIsLong()
    {
        assertTrue(client.offer(new UnsafeBuffer(new byte[SendPace.LONG_LENGTH]), 0, SendPace.LONG_LENGTH) > 0);
        awaitSent(heldId + 1);
    }

    @Test
    void shouldSendAHeldCommandWhenTheClientCloses()
    {
        client.close();
        cluster.await(client, ends, "the goodbye", () -> leader.closeCount > 0);
        assertEquals(List.of(heldId), leader.commands.subList(leader.commands.size() - 1, leader.commands.size()));
    }
}
