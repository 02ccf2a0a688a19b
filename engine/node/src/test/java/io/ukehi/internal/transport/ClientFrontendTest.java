package io.ukehi.internal.transport;

import static io.ukehi.internal.transport.ClientFrontendHarness.MAX_COMMAND_LENGTH;
import static io.ukehi.internal.transport.ClientFrontendHarness.NODE_ID;
import static io.ukehi.internal.transport.ClientFrontendHarness.SESSION_TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.assertion.Invariant;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What passes between a node and its clients: who leads, commands and replies, and the end of a connection. */
class ClientFrontendTest extends FrontendTest
{
    @Test
    void shouldTellWhoTheMembersAreWhenAClientComesAndWhenTheyChange()
    {
        harness.frontend.onMembers(7, "1=a:1,2=b:2");
        final ClientProbe probe = harness.probe(5, true);
        probe.connect(1);
        shouldHear(probe, "connected 1 RECOVERING node 2 leader -1 term 0", "members 7 1=a:1,2=b:2");
        harness.frontend.onMembers(9, "2=b:2,3=c:3");
        shouldHear(probe, "members 9 2=b:2,3=c:3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAnswerConnectWithWhoLeads(final boolean isIpc)
    {
        final ClientProbe probe = harness.probe(5, isIpc);
        probe.connect(1);
        shouldHear(probe, "connected 1 RECOVERING node 2 leader -1 term 0");

        harness.frontend.onLeader(3, -1, false, false);
        shouldHear(probe, "redirect -1 term 3");
        probe.connect(2);
        shouldHear(probe, "connected 2 REDIRECT node 2 leader -1 term 3");

        harness.frontend.onLeader(4, 1, false, false);
        shouldHear(probe, "redirect 1 term 4");
        probe.connect(3);
        shouldHear(probe, "connected 3 REDIRECT node 2 leader 1 term 4");

        harness.frontend.onLeader(5, NODE_ID, true, false);
        shouldHear(probe, "redirect 2 term 5");
        probe.connect(4);
        shouldHear(probe, "connected 4 OK node 2 leader 2 term 5");

        assertEquals(1, harness.frontend.sessionCount());
        assertEquals(0, harness.drops.total());
    }

    @Test
    void shouldTellAClientThatItsQueryHasFailed()
    {
        final ClientProbe probe = harness.connected(5, true);
        probe.send(probe.messages.query(5, 1));
        harness.await(() -> !harness.handler.queries.isEmpty());
        harness.frontend.queryReply(5, 1, QueryCode.FAILED, 0, new UnsafeBuffer(new byte[20]), 0, 20);
        shouldHear(probe, "answer 1 FAILED");
    }

    @Test
    void shouldTellEveryClientOnceWhenLeadershipMoves()
    {
        final ClientProbe first = harness.connected(5, true);
        final ClientProbe second = harness.connected(6, false);
        harness.frontend.onLeader(3, 1, false, false);
        harness.frontend.onLeader(3, 1, false, false);
        shouldHear(first, "redirect 1 term 3");
        shouldHear(second, "redirect 1 term 3");
        harness.frontend.onLeader(3, 1, false, false);
        first.keepAlive();
        shouldHear(first, "keep alive");
        // This node's turn, but it takes no commands yet; then it does.
        harness.frontend.onLeader(4, NODE_ID, false, false);
        shouldHear(first, "redirect 2 term 4");
        harness.frontend.onLeader(4, NODE_ID, true, false);
        shouldHear(first, "redirect 2 term 4");
        shouldHear(second, "redirect 2 term 4", "redirect 2 term 4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSayInOneMessageWhatIsRepliedInOneCycle(final boolean isIpc)
    {
        harness.frontend.onLeader(3, NODE_ID, true, false);
        final ClientProbe probe = harness.connected(5, isIpc);
        final ClientProbe other = harness.connected(6, isIpc);
        for (int id = 1; id <= 8; id++)
        {
            assertTrue(reply(probe, id, bytes(id)));
            assertTrue(reply(other, 10 + id, bytes(id)));
        }
        harness.await(() -> 8 == probe.replyCount && 8 == other.replyCount);
        assertEquals(1, probe.replyMessageCount);
        assertEquals(1, other.replyMessageCount);
        assertArrayEquals(bytes(8), probe.reply);
        assertEquals("reply 1 COMMITTED index 10 token 100 leader 2", probe.heard.get(0));
        assertEquals("reply 18 COMMITTED index 180 token 1800 leader 2", other.heard.get(7));

        // A query's answer, or a keep-alive, comes after the replies before it.
        reply(probe, 9, bytes(3));
        harness.frontend.sessionOpened(5, 77, 10, ConnectCode.OK, 0);
        reply(probe, 10, bytes(3));
        probe.heard.clear();
        harness.await(() -> 3 == probe.heard.size());
        assertEquals("session 77 OK", probe.heard.get(1));
        assertEquals(3, probe.replyMessageCount);
    }

    @Test
    void shouldKeepShortRepliesWithinDatagramsForAClientThatTakesNoParts()
    {
        harness.frontend.onLeader(3, NODE_ID, true, false);
        final ClientProbe probe = harness.connected(5, false);
        for (int id = 1; id <= 100; id++)
        {
            assertTrue(reply(probe, id, bytes(64)));
        }
        harness.await(() -> 100 == probe.replyCount);
        assertEquals(Math.ceilDiv(100, 13), probe.replyMessageCount);
    }

    /** The notice names no session, so the client would take it for the end of session 77. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDropAWaitingNoticeOfASessionsEndAfterLaterNews(final boolean isNewTerm)
    {
        harness.frontend.onLeader(3, NODE_ID, true, false);
        final ClientProbe probe = harness.connected(5, true);
        // Everything waits behind the answer to a Connect.
        probe.connect(1);
        harness.isStill = true;
        harness.await(() -> harness.frontend.poll(harness.handler, 1) > 0);
        harness.frontend.reject(5, 0, ReplyCode.SESSION_LOST);
        if (isNewTerm)
        {
            harness.frontend.onLeader(5, NODE_ID, true, false);
        }
        else
        {
            harness.frontend.sessionOpened(5, 77, 10, ConnectCode.OK, 0);
        }

        harness.isStill = false;
        harness.await(() -> !probe.heard.isEmpty());
        reply(probe, 1, bytes(3));
        harness.await(() -> probe.replyCount > 0);
        assertEquals(List.of("reply 1 COMMITTED index 10 token 100 leader 2"),
            probe.heard.stream().filter(text -> text.startsWith("reply ")).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCarryCommandsAndRepliesOfAnyLength(final boolean isIpc)
    {
        harness.frontend.onLeader(3, NODE_ID, true, false);
        final ClientProbe probe = harness.connected(5, isIpc);
        int correlationId = 0;
        for (final int length : new int[]{0, 1, 1000, 1408, 1409, 20_000, MAX_COMMAND_LENGTH})
        {
            final long id = ++correlationId;
            final byte[] command = bytes(length);
            probe.command(id, command);
            harness.await(() -> harness.handler.commands.contains("5 " + id));
            assertArrayEquals(command, harness.handler.payload);

            final byte[] answer = bytes(Math.min(length, 20_000));
            assertTrue(reply(probe, id, answer));
            shouldHear(probe, "reply " + id + " COMMITTED index " + id * 10 + " token " + id * 100 + " leader 2");
            assertArrayEquals(answer, probe.reply);
        }
        assertEquals(0, harness.drops.total());
    }

    @Test
    void shouldReplyAtOnceWhenTheNodeSaysHow()
    {
        harness.frontend.onLeader(3, 1, false, false);
        final ClientProbe probe = harness.connected(5, true);
        harness.handler.result = ReplyCode.REJECTED_NOT_LEADER;
        probe.command(9, bytes(10));
        shouldHear(probe, "reply 9 REJECTED_NOT_LEADER index 0 token 0 leader 1");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 50_000})
    void shouldOfferTheSameCommandAgainWhenThereIsNoRoom(final int length)
    {
        final ClientProbe probe = harness.connected(5, false);
        final ClientProbe other = harness.connected(6, true);
        harness.handler.laterCount = Integer.MAX_VALUE;
        probe.command(1, bytes(length));
        probe.command(2, bytes(length));
        harness.await(() -> harness.handler.laterCount < Integer.MAX_VALUE - 100);
        other.keepAlive();
        shouldHear(other, "keep alive");
        assertEquals(List.of(), harness.handler.commands);
        harness.handler.laterCount = 3;
        harness.await(() -> harness.handler.commands.size() >= 2);
        assertEquals(List.of("5 1", "5 2"), harness.handler.commands);
        assertEquals(length, harness.handler.payload.length);
    }

    @Test
    void shouldGoOnInTheMiddleOfABlockThatHasWaited()
    {
        final ClientProbe probe = harness.connected(5, true);
        harness.handler.laterFrom = 3;
        harness.handler.laterCount = 5;
        probe.send(probe.messages.block(5, 1, 0, new byte[4][3]));
        harness.await(() -> harness.handler.commands.contains("5 4"));
        assertEquals(List.of("5 1", "5 2", "5 3", "5 4"), harness.handler.commands);
    }

    @Test
    void shouldHandleOnlySoManySingleCommandsOfAClientInOnePoll()
    {
        final ClientProbe probe = harness.connected(5, true);
        for (int first = 1; first < 6000; first += 1000)
        {
            probe.send(probe.messages.block(5, first, 0, new byte[1000][0]));
        }
        harness.await(() -> !harness.handler.commands.isEmpty());
        assertEquals(ClientConnection.TURNS_IN_POLL, harness.handler.commands.size());
        harness.await(() -> harness.handler.commands.contains("5 6000"));
        assertEquals(IntStream.rangeClosed(1, 6000).mapToObj(i -> "5 " + i).toList(), harness.handler.commands);
    }

    @Test
    void shouldRejectCommandsThatAreTooLong()
    {
        final ClientProbe probe = harness.connected(5, false);
        probe.command(1, bytes(MAX_COMMAND_LENGTH + 1));
        shouldHear(probe, "reply 1 REJECTED_TOO_LARGE index 0 token 0 leader -1");
        probe.command(2, bytes(MAX_COMMAND_LENGTH));
        harness.await(() -> !harness.handler.commands.isEmpty());
        assertEquals(List.of("5 2"), harness.handler.commands);
    }

    @Test
    void shouldCountWhatComesFromUnknownClients()
    {
        final ClientProbe probe = harness.probe(5, true);
        probe.command(1, bytes(1));
        probe.keepAlive();
        probe.sendClose();
        harness.await(() -> 3 == harness.drops.get(DropReason.UNKNOWN_SESSION));
        assertEquals(List.of(), harness.handler.commands);
        assertFalse(reply(probe, 1, bytes(1)));
    }

    @Test
    @Tag("long")
    void shouldCloseASessionOnlyAfterSilence()
    {
        final ClientProbe silent = harness.connected(5, true);
        final ClientProbe lively = harness.connected(6, false);
        for (int i = 0; i < 4; i++)
        {
            harness.elapse(SESSION_TIMEOUT_NS / 4 - 32);
            assertEquals(2, harness.frontend.sessionCount());
            lively.keepAlive();
            shouldHear(lively, "keep alive");
        }
        harness.elapse(SESSION_TIMEOUT_NS / 2);
        assertEquals(1, harness.frontend.sessionCount());
        assertEquals(1, harness.frontend.timeoutCount());
        shouldHear(silent, "close");
        harness.await(() -> !silent.isListenedTo());
        assertTrue(lively.isListenedTo());
        assertFalse(reply(silent, 1, bytes(1)));
        assertTrue(reply(lively, 1, bytes(1)));
    }

    @Test
    void shouldNotHoldItAgainstClientsThatTheNodeStoodStill()
    {
        harness.connected(5, true);
        harness.nowNs += SESSION_TIMEOUT_NS * 100;
        harness.cycle();
        harness.cycle();
        assertEquals(1, harness.frontend.sessionCount());
        harness.elapse(SESSION_TIMEOUT_NS * 2);
        assertEquals(0, harness.frontend.sessionCount());
    }

    @Tag("long")
    @Test
    void shouldEndASessionWhenItsClientSaysSo()
    {
        final ClientProbe probe = harness.connected(5, false);
        probe.sendClose();
        harness.await(() -> 0 == harness.frontend.sessionCount());
        harness.await(() -> !probe.isListenedTo());
        assertEquals(List.of(), probe.heard);
        assertEquals(0, harness.frontend.timeoutCount());
    }

    @Test
    void shouldGoOnWhereTheClientListensNow()
    {
        final ClientProbe probe = harness.connected(5, true);
        probe.listen(ClientFrontendHarness.responseChannel(false), harness.nextStreamId());
        probe.connect(7);
        shouldHear(probe, "connected 7 RECOVERING node 2 leader -1 term 0");
        assertTrue(reply(probe, 8, bytes(1)));
        shouldHear(probe, "reply 8 COMMITTED index 80 token 800 leader -1");
        assertEquals(1, harness.frontend.sessionCount());
    }

    @Test
    void shouldKeepSessionsApartWhenSomeEnd()
    {
        final ClientProbe first = harness.connected(5, true);
        final ClientProbe second = harness.connected(6, true);
        final ClientProbe third = harness.connected(7, true);
        first.sendClose();
        harness.await(() -> 2 == harness.frontend.sessionCount());
        third.sendClose();
        harness.await(() -> 1 == harness.frontend.sessionCount());
        assertFalse(reply(first, 1, bytes(1)));
        assertFalse(reply(third, 1, bytes(1)));
        second.keepAlive();
        shouldHear(second, "keep alive");
        third.connect(2);
        shouldHear(third, "connected 2 RECOVERING node 2 leader -1 term 0");
        harness.elapse(SESSION_TIMEOUT_NS * 2);
        assertEquals(0, harness.frontend.sessionCount());
        shouldHear(second, "close");
        shouldHear(third, "close");
    }

    @Test
    void shouldReadAShareOfEachClientInEveryCycle()
    {
        final ClientProbe[] probes =
            {harness.connected(5, true), harness.connected(6, true), harness.connected(7, true)};
        for (final ClientProbe probe : probes)
        {
            for (int i = 1; i <= 20; i++)
            {
                probe.command(i, bytes(8));
            }
        }
        for (int cycle = 1; cycle <= 6; cycle++)
        {
            harness.handler.commands.clear();
            harness.cycle();
            assertEquals(10, harness.handler.commands.size());
            assertEquals(3, harness.handler.commands.stream().map(line -> line.charAt(0)).distinct().count());
        }
    }

    @Test
    void shouldNotLetClientsOfOneWayInHoldUpThoseOfTheOther()
    {
        final ClientProbe near = harness.connected(5, true);
        final ClientProbe far = harness.connected(6, false);
        far.command(1, bytes(8));
        // It is there, but for the reading.
        harness.handler.laterCount = Integer.MAX_VALUE;
        harness.await(() -> harness.handler.laterCount < Integer.MAX_VALUE);
        harness.handler.laterCount = 0;
        for (int i = 1; i <= 100; i++)
        {
            near.command(i, bytes(8));
        }
        harness.cycle();
        harness.cycle();
        assertTrue(harness.handler.commands.contains("6 1"));
        assertTrue(harness.handler.commands.size() <= 20);
    }

    @Test
    void shouldThrowWhatTheNodeThrowsAndGoOn()
    {
        final ClientProbe probe = harness.connected(5, true);
        final IllegalStateException storage = new IllegalStateException("storage");
        harness.handler.thrown = storage;
        probe.command(1, bytes(1));
        assertSame(storage, assertThrows(IllegalStateException.class, () -> harness.await(() -> false)));
        harness.handler.thrown = null;
        probe.command(2, bytes(1));
        harness.await(() -> !harness.handler.commands.isEmpty());
        assertEquals(List.of("5 2"), harness.handler.commands);
    }

    @Test
    void shouldTellClientsWhenItCloses()
    {
        final ClientProbe first = harness.connected(5, true);
        final ClientProbe second = harness.connected(6, false);
        harness.frontend.close();
        final long deadlineNs = System.nanoTime() + ClientFrontendHarness.TIMEOUT_NS;
        while ((first.heard.isEmpty() || second.heard.isEmpty()) && System.nanoTime() - deadlineNs < 0)
        {
            first.poll();
            second.poll();
        }
        assertEquals(List.of("close"), first.heard);
        assertEquals(List.of("close"), second.heard);
    }

    @Test
    void shouldCloseWhenAeronHasGoneBefore()
    {
        harness.connected(5, true);
        final ClientProbe opening = harness.probe(6, true);
        opening.connect(1);
        final long deadlineNs = System.nanoTime() + ClientFrontendHarness.TIMEOUT_NS;
        while (harness.frontend.sessionCount() < 2 && System.nanoTime() - deadlineNs < 0)
        {
            harness.frontend.poll(harness.handler, 10);
        }
        harness.nodeAeron.close();
        assertDoesNotThrow(harness.frontend::close);
        assertEquals(0, harness.frontend.sessionCount());
    }

    @Test
    void shouldRefuseAReplyThatIsLongerThanAnyMayBe()
    {
        final ClientProbe probe = harness.connected(5, true);
        assertThrows(Invariant.Violation.class, () -> reply(probe, 1, bytes(20_001)));
        assertFalse(harness.frontend.reply(99, 1, ReplyCode.COMMITTED, 1, 1, NONE, 0, 0));
    }
}
