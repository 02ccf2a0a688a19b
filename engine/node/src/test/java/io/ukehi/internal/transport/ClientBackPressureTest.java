package io.ukehi.internal.transport;

import static io.ukehi.internal.transport.ClientFrontendHarness.SESSION_TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.bounded.BufferPool;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does while a client's connection is full, or the client asks for more than the node has room for. */
class ClientBackPressureTest extends FrontendTest
{
    /** Replies of this length, so many of them, are much more than a connection holds. */
    private static final int LENGTH = 4_000;
    private static final int COUNT = 500;

    private void fill(final ClientProbe probe)
    {
        for (int i = 1; i <= COUNT; i++)
        {
            assertTrue(reply(probe, i, bytes(LENGTH)));
        }
    }

    private static void assertRepliesInOrder(final ClientProbe probe, final int count)
    {
        assertEquals(
            IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList(),
            probe.heard.stream().filter(line -> line.contains("COMMITTED")).map(line -> line.split(" ")[1]).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendAllRepliesInOrderToAClientThatReadsLate(final boolean isIpc)
    {
        final ClientProbe probe = harness.connected(5, isIpc);
        fill(probe);
        harness.await(() -> COUNT == probe.replyCount);
        assertRepliesInOrder(probe, COUNT);
        assertArrayEquals(bytes(LENGTH), probe.reply);
        assertEquals(0, harness.frontend.slowCount());
    }

    @Test
    void shouldLetNoReplyOvertakeThoseThatAreOwed()
    {
        final ClientProbe probe = harness.connected(5, true);
        fill(probe);
        for (int i = 1; i <= 20; i++)
        {
            final int read = 20 * i;
            harness.await(() -> probe.replyCount >= read);
            assertTrue(reply(probe, COUNT + i, bytes(10)));
        }
        harness.await(() -> COUNT + 20 == probe.replyCount);
        assertRepliesInOrder(probe, COUNT + 20);
    }

    @Test
    void shouldServeOthersWhileAClientLags()
    {
        final ClientProbe other = harness.connected(5, true);
        final ClientProbe lagging = harness.connected(6, true);
        fill(lagging);
        harness.frontend.onLeader(3, 1, false, false);
        assertTrue(reply(other, 1, bytes(20_000)));
        harness.await(() -> 2 == other.heard.size(), lagging);

        harness.await(() -> COUNT == lagging.replyCount);
        assertTrue(lagging.heard.contains("redirect 1 term 3"));
    }

    @Test
    void shouldAnswerHeldQueriesWhenThereIsRoom()
    {
        final ClientProbe probe = harness.connected(5, true);
        fill(probe);
        assertFalse(harness.frontend.hasRoomForAnswer(5, 10));
        harness.frontend.hold(5, 7, Consistency.STALE, new UnsafeBuffer(bytes(10)), 0, 10);
        harness.await(() -> probe.heard.contains("answer 7 ANSWERED"));
        assertTrue(probe.replyCount < COUNT, "the answer does not wait for all replies");
    }

    @Test
    void shouldRefuseAQueryThatItHasHeldForLong()
    {
        final ClientProbe probe = harness.connected(5, true);
        fill(probe);
        harness.frontend.hold(5, 7, Consistency.STALE, new UnsafeBuffer(bytes(10)), 0, 10);
        harness.nowNs += ClientBacklog.HOLD_TIMEOUT_NS;
        harness.await(() -> probe.heard.contains("answer 7 REJECTED_BACK_PRESSURED"));
    }

    @Test
    void shouldRefuseQueriesThatItHasNoMemoryToHold()
    {
        final ClientProbe probe = harness.connected(5, true);
        fill(probe);
        final UnsafeBuffer query = new UnsafeBuffer(bytes(20_000));
        final int heldCount = ClientFrontendConfig.HELD_QUERIES_LENGTH_OF_CLIENT / query.capacity();
        for (int id = 1; id <= heldCount + 1; id++)
        {
            harness.frontend.hold(5, id, Consistency.STALE, query, 0, query.capacity());
        }
        harness.await(() -> probe.heard.contains("answer " + (heldCount + 1) + " REJECTED_BACK_PRESSURED"));
        assertEquals(heldCount, probe.heard.stream().filter(line -> line.endsWith("ANSWERED")).count());
    }

    @Test
    void shouldLeaveQueriesInTheStreamWhileSoManyWait()
    {
        final ClientProbe probe = harness.connected(5, true);
        for (int id = 1; id <= ClientFrontendConfig.QUERY_LIMIT + 1; id++)
        {
            probe.send(probe.messages.query(5, id));
        }
        harness.await(() -> ClientFrontendConfig.QUERY_LIMIT == harness.handler.queries.size());
        harness.cycle();
        assertEquals(ClientFrontendConfig.QUERY_LIMIT, harness.handler.queries.size());

        harness.frontend.queryReply(5, 1, QueryCode.ANSWERED, 1, NONE, 0, 0);
        harness.await(() -> harness.handler.queries.size() > ClientFrontendConfig.QUERY_LIMIT);
        shouldHear(probe, "answer 1 ANSWERED");
    }

    @Test
    void shouldRefuseOnlyTheFirstOfARunOfCommands()
    {
        final ClientProbe probe = harness.connected(5, true);
        for (int id = 1; id <= 100; id++)
        {
            harness.frontend.reject(
                5, id, 1 == id ? ReplyCode.REJECTED_BACK_PRESSURED : ReplyCode.REJECTED_OUT_OF_ORDER);
        }
        harness.frontend.reject(5, 1, ReplyCode.REJECTED_BACK_PRESSURED);
        final String refusal = "reply 1 REJECTED_BACK_PRESSURED index 0 token 0 leader -1";
        shouldHear(probe, refusal, refusal);
    }

    @Test
    void shouldRefuseAgainAfterACommandWasTaken()
    {
        final ClientProbe probe = harness.connected(5, true);
        harness.frontend.reject(5, 1, ReplyCode.REJECTED_BACK_PRESSURED);
        probe.command(1, bytes(1));
        harness.await(() -> !harness.handler.commands.isEmpty());
        harness.frontend.reject(5, 2, ReplyCode.REJECTED_BACK_PRESSURED);
        harness.await(() -> 2 == probe.replyCount);
    }

    @Test
    void shouldNotKeepAKilledClientAliveByAMessageThatWaits()
    {
        final ClientProbe probe = harness.connected(5, true);
        harness.handler.laterCount = Integer.MAX_VALUE;
        probe.command(1, bytes(1));
        harness.await(() -> harness.handler.laterCount < Integer.MAX_VALUE);
        harness.elapse(2 * SESSION_TIMEOUT_NS);
        assertTrue(harness.frontend.isPresent(5), "it listens");

        probe.listen("aeron:ipc", harness.nextStreamId());
        harness.await(() ->
        {
            harness.elapse(SESSION_TIMEOUT_NS);
            return 0 == harness.frontend.sessionCount();
        });
    }

    @Test
    void shouldKeepApartARemoteAndALocalStreamWithTheSameNumber()
    {
        final ClientProbe local = harness.probe(5, "aeron:ipc?term-length=1m|session-id=77", true);
        final ClientProbe remote = harness.probe(6, harness.ingressChannel + "|session-id=77", false);
        local.connect(1);
        remote.connect(1);
        harness.await(() -> !local.heard.isEmpty() && !remote.heard.isEmpty());

        local.command(1, bytes(100_000));
        harness.cycle();
        remote.keepAlive();
        // The local command has 73 fragments, and the remote message arrives between two of them.
        for (int i = 0; i < 50 && !remote.heard.contains("keep alive"); i++)
        {
            LockSupport.parkNanos(2_000_000);
            harness.frontend.poll(harness.handler, 1);
            harness.frontend.doWork(harness.nowNs);
            remote.poll();
        }
        harness.await(() -> harness.handler.commands.contains("5 1"));
    }

    @Test
    void shouldRefuseALongMessageWithoutAssemblingIt()
    {
        final ClientFrontendConfig config = harness.config;
        final ClientProbe probe = harness.probe(5, "aeron:ipc?term-length=16m", true);
        probe.connect(1);
        probe.command(1, bytes(1_500_000));
        shouldHear(probe, "connected 1 RECOVERING node 2 leader -1 term 0",
            "reply 1 REJECTED_TOO_LARGE index 0 token 0 leader -1");
        assertEquals(BufferPool.capacityFor(config.maxRequestLength()), config.requestPool.heldLength());
        assertEquals(0, config.requestPool.lentLength());
    }

    @Test
    void shouldCloseAClientThatReadsNothingForASessionTimeoutThoughItSends()
    {
        final ClientProbe deaf = harness.connected(5, true);
        fill(deaf);
        int quarters = 0;
        for (; 1 == harness.frontend.sessionCount(); quarters++)
        {
            assertTrue(quarters < 100);
            deaf.keepAlive();
            harness.elapse(SESSION_TIMEOUT_NS / 4);
        }
        assertTrue(quarters > 4);
        assertEquals(1, harness.frontend.slowCount());

        harness.await(() -> !deaf.isListenedTo());
        assertRepliesInOrder(deaf, deaf.replyCount);
        deaf.heard.clear();
        deaf.connect(9);
        shouldHear(deaf, "connected 9 RECOVERING node 2 leader -1 term 0");
    }

    @Test
    void shouldKeepAClientThatReadsThoughItSendsNothing()
    {
        final ClientProbe probe = harness.connected(5, true);
        probe.keepAlive();
        shouldHear(probe, "keep alive");
        fill(probe);
        for (int i = 1; i <= 6; i++)
        {
            // More than the connection holds, so the node has sent again.
            final int read = probe.replyCount + 50;
            harness.await(() -> probe.replyCount >= read);
            harness.elapse(SESSION_TIMEOUT_NS / 4);
        }
        assertEquals(1, harness.frontend.sessionCount());
    }
}
