package io.ukehi.internal.transport;

import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static io.ukehi.internal.transport.PeerMessageSamples.line;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Peers that start late, come back, or cannot be reached, over a real media driver. */
@Timeout(60)
class PeerReturnTest extends PeerLinkTest
{
    @Tag("long")
    @Test
    void shouldReachAPeerThatStartsLate() throws IOException
    {
        final List<PeerEndpoint> endpoints = PeerNode.freeEndpoints(2);
        final PeerNode one = start(PeerNode.member(1, endpoints));
        assertFalse(PeerNode.await(1_200, () -> one.publisher.send(heartbeat(2, 1, 1, 1)), one));
        assertFalse(one.peers.isConnected(2));

        final PeerNode two = start(PeerNode.member(2, endpoints));
        assertTrue(PeerNode.await(2_000, () -> one.publisher.send(heartbeat(2, 1, 2, 1)), one, two));
        assertTrue(PeerNode.await(2_000, () -> !two.handler.lines.isEmpty(), one, two));
        assertEquals(List.of(), one.errors);
    }

    @Test
    void shouldReachAPeerAgainThatIsStartedAgainAtOnce() throws IOException
    {
        shouldReachAPeerAgainAfter(0);
    }

    @Tag("long")
    @Test
    void shouldReachAPeerAgainThatWasAway() throws IOException
    {
        shouldReachAPeerAgainAfter(1_500);
    }

    private void shouldReachAPeerAgainAfter(final long awayMs) throws IOException
    {
        final List<PeerEndpoint> endpoints = PeerNode.freeEndpoints(2);
        final PeerNode one = start(PeerNode.member(1, endpoints).connectionTimeoutMs(1_000));
        final PeerNode two = start(PeerNode.member(2, endpoints));
        awaitConnected(one, two);
        final byte[] frames = new byte[BIG_LENGTH];
        random.nextBytes(frames);
        expectAppend(one, two, frames);

        two.kill();
        PeerNode.await(awayMs, () -> false, one);
        if (awayMs > 0)
        {
            assertFalse(one.peers.isConnected(2));
        }
        final PeerNode again = start(PeerNode.member(2, endpoints));
        one.handler.lines.clear();
        final boolean isReached = PeerNode.await(
            2_000,
            () ->
            {
                one.publisher.send(heartbeat(2, 9, 9, 9));
                again.publisher.send(heartbeat(1, 9, 9, 9));
                return !one.handler.lines.isEmpty() && !again.handler.lines.isEmpty();
            },
            one,
            again);
        assertTrue(isReached);
        // What was on its way to the previous run is lost, and sent again as Raft would.
        expectAppendAtLast(one, again, frames);
        expectAppend(again, one, frames);
        assertEquals(List.of(), one.errors);
    }

    @Test
    void shouldServeOthersWhenAnAddressIsServedByNobody() throws IOException
    {
        final List<PeerEndpoint> endpoints = PeerNode.freeEndpoints(3);
        final PeerNode one = start(PeerNode.member(1, endpoints));
        final PeerNode two = start(PeerNode.member(2, endpoints));
        awaitConnected(one, two);

        for (int i = 1; i <= 1_000; i++)
        {
            assertFalse(one.publisher.send(heartbeat(3, 1, i, 1)));
            assertFalse(one.publisher.send(append(3, 1, i, 1, 1, 1)));
            assertTrue(one.publisher.send(heartbeat(2, 1, i, 1)));
            one.work();
            two.work();
        }
        assertTrue(PeerNode.await(2_000, () -> 1_000 == two.handler.lines.size(), one, two));
        assertEquals(List.of(), one.errors);
    }

    @Test
    void shouldServeOthersWhenAPeerStopsTaking() throws IOException
    {
        final List<PeerEndpoint> endpoints = PeerNode.freeEndpoints(3);
        final PeerNode one = start(PeerNode.member(1, endpoints));
        final PeerNode two = start(PeerNode.member(2, endpoints));
        final PeerNode stuck = start(PeerNode.member(3, endpoints));
        awaitConnected(one, two, stuck);

        final UnsafeBuffer frames = new UnsafeBuffer(new byte[64 * 1024]);
        int refused = 0;
        for (int i = 0; i < 200; i++)
        {
            refused += one.publisher.send(append(3, 1, i, 1, 1, 1).body(frames, 0, 64 * 1024)) ? 0 : 1;
            assertTrue(one.publisher.send(heartbeat(2, 1, i, 1)));
            one.work();
            two.work();
            stuck.workWithoutPolling();
        }
        assertTrue(refused > 0);
        assertTrue(PeerNode.await(2_000, () -> 200 == two.handler.lines.size(), one, two));

        // Control messages have a way of their own, past the bulk that piles up.
        assertTrue(one.publisher.send(heartbeat(3, 1, 777, 1)));
        final long deadlineNs = System.nanoTime() + 300_000_000L;
        while (System.nanoTime() - deadlineNs < 0)
        {
            one.work();
            stuck.workWithoutPolling();
        }
        stuck.peers.poll(1);
        assertEquals(List.of(line(heartbeat(1, 1, 777, 1))), stuck.handler.lines);
    }

    @Tag("long")
    @Test
    void shouldReportANameThatDoesNotResolveAndTryAgain() throws IOException
    {
        final List<PeerEndpoint> endpoints = PeerNode.freeEndpoints(2);
        final List<PeerEndpoint> named =
            List.of(endpoints.get(0), new PeerEndpoint(2, "two.ukehi.test", endpoints.get(1).port()));
        final AtomicBoolean isKnown = new AtomicBoolean();
        final long startNs = System.nanoTime();
        final PeerNode one = start(PeerNode.member(1, named).resolver(
            (name, parameter, isReResolution) ->
                name.startsWith("127.") || isKnown.get() ? InetAddress.getLoopbackAddress() : null));
        final PeerNode two = start(PeerNode.member(2, endpoints));

        assertTrue(PeerNode.await(CONNECT_TIMEOUT_MS, () -> one.errors.size() >= 4, one, two));
        final long elapsedMs = (System.nanoTime() - startNs) / 1_000_000;
        assertTrue(elapsedMs > 900, "two streams, a second between attempts: " + elapsedMs + " ms");
        assertTrue(one.errors.get(0).startsWith("2/10 "), one.errors.get(0));
        assertTrue(one.errors.get(1).startsWith("2/11 "), one.errors.get(1));
        assertFalse(one.publisher.send(heartbeat(2, 1, 1, 1)));
        assertTrue(one.peers.isListening());

        isKnown.set(true);
        awaitConnected(one, two);
    }

    @Tag("long")
    @Test
    void shouldReportAPortThatIsTakenAndTryAgain() throws IOException
    {
        final List<PeerEndpoint> endpoints = PeerNode.freeEndpoints(2);
        final PeerNode one;
        try (DatagramSocket squatter = new DatagramSocket(endpoints.get(0).port(), InetAddress.getLoopbackAddress()))
        {
            assertTrue(squatter.isBound());
            one = start(PeerNode.member(1, endpoints));
            assertTrue(PeerNode.await(CONNECT_TIMEOUT_MS, () -> one.errors.size() >= 2, one));
            assertTrue(one.errors.get(0).startsWith("1/1"), one.errors.get(0));
            assertFalse(one.peers.isListening());
        }
        assertTrue(PeerNode.await(CONNECT_TIMEOUT_MS, one.peers::isListening, one));
        final PeerNode two = start(PeerNode.member(2, endpoints));
        awaitConnected(one, two);
    }

    /** Sent until it is heard. */
    private static void expectAppendAtLast(final PeerNode from, final PeerNode to, final byte[] frames)
    {
        to.handler.lines.clear();
        boolean isHeard = false;
        for (int i = 0; i < 10 && !isHeard; i++)
        {
            isHeard = isAppendHeard(from, to, frames, 200);
        }
        assertTrue(isHeard);
    }
}
