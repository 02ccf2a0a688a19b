package io.ukehi.internal.transport;

import static io.ukehi.internal.transport.ClientFrontendHarness.NODE_ID;
import static io.ukehi.internal.transport.ClientFrontendHarness.SESSION_TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.aeron.stream.DropReason;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a node serves: limits of clients and publications, and answers to those without a connection. */
class ClientAdmissionTest extends FrontendTest
{
    @Test
    void shouldSayWhenThereAreAsManyClientsAsThereMayBe()
    {
        harness.connected(5, true);
        harness.connected(6, false);
        final ClientProbe third = harness.connected(7, true);
        final ClientProbe fourth = harness.probe(8, true);
        fourth.connect(1);
        shouldHear(fourth, "connected 1 SESSION_LIMIT node 2 leader -1 term 0");
        assertEquals(3, harness.frontend.sessionCount());
        // Known ones are not kept out, and one that goes makes room.
        third.connect(2);
        shouldHear(third, "connected 2 RECOVERING node 2 leader -1 term 0");
        third.sendClose();
        harness.await(() -> 2 == harness.frontend.sessionCount());
        fourth.connect(3);
        shouldHear(fourth, "connected 3 RECOVERING node 2 leader -1 term 0");
        assertEquals(3, harness.frontend.sessionCount());
    }

    /** It would be the one that is half-open for longest, and would make room for the next. */
    @Test
    void shouldCountTheTimeOfAClientThatCameBeforeTheFirstCycle()
    {
        harness.isStill = true;
        final ClientProbe first = harness.probe(5, true);
        first.connect(1);
        // A message takes time to arrive. A frontend that read without a cycle would have it by the end of this loop.
        final long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(300);
        while (System.nanoTime() - untilNs < 0)
        {
            assertEquals(0, harness.frontend.poll(harness.handler, 10));
            Thread.yield();
        }
        harness.isStill = false;
        shouldHear(first, "connected 1 RECOVERING node 2 leader -1 term 0");
        harness.connected(6, true);
        harness.connected(7, true);
        final ClientProbe fourth = harness.probe(8, true);
        fourth.connect(1);
        shouldHear(fourth, "connected 1 SESSION_LIMIT node 2 leader -1 term 0");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTellItsStatusToWhoeverAsks(final boolean isIpc)
    {
        harness.frontend.onLeader(3, 1, false, false);
        harness.connected(4, true);
        final ClientProbe probe = harness.probe(5, isIpc);
        for (int i = 1; i <= 3; i++)
        {
            probe.askStatus(i);
            shouldHear(probe, "status " + i + " LEADER node 2 leader 1 commit 42 sessions 1");
        }
        assertEquals(1, harness.frontend.sessionCount());
        harness.elapse(SESSION_TIMEOUT_NS * 2);
        harness.await(() -> !probe.isListenedTo());
        probe.askStatus(4);
        shouldHear(probe, "status 4 LEADER node 2 leader 1 commit 42 sessions 0");
    }

    @Test
    void shouldTellItsStatusWhenTheFirstCycleOrALateOneReadsTheQuestion()
    {
        final ClientProbe probe = harness.probe(5, true);
        harness.nowNs += SESSION_TIMEOUT_NS * 100;
        probe.askStatus(1);
        shouldHear(probe, "status 1 LEADER node 2 leader -1 commit 42 sessions 0");
    }

    @Test
    void shouldTellItsStatusToMoreThanItHasPublicationsFor()
    {
        harness.close();
        final ClientFrontendConfig config = ClientFrontendHarness.config();
        config.statusChannelLimit = 2;
        harness = new ClientFrontendHarness(driver, config);
        for (int id = 1; id <= 5; id++)
        {
            final ClientProbe probe = harness.probe(id, true);
            probe.askStatus(id);
            shouldHear(probe, "status " + id + " LEADER node 2 leader -1 commit 42 sessions 0");
        }
        // Two who do not listen take both places, until they have been given up.
        final ClientProbe probe = harness.probe(6, true);
        probe.send(probe.messages.statusRequest(7, 1, "aeron:ipc", harness.nextStreamId()));
        probe.send(probe.messages.statusRequest(8, 1, "aeron:ipc", harness.nextStreamId()));
        probe.askStatus(1);
        harness.await(() -> 1 == harness.drops.get(DropReason.NO_ROOM_TO_ANSWER));
        harness.elapse(SESSION_TIMEOUT_NS * 2);
        probe.askStatus(2);
        shouldHear(probe, "status 2 LEADER node 2 leader -1 commit 42 sessions 0");
    }

    @Test
    void shouldRefuseChannelsThatNoClientMayChoose()
    {
        final ClientProbe probe = harness.probe(5, true);
        probe.connect(1, "aeron:udp?endpoint=localhost:4001|control-mode=manual", 9);
        probe.connect(1, "aeron:ipc", harness.ingressStreamId + NODE_ID);
        probe.connect(1, "no channel at all", 9);
        harness.await(() -> 3 == harness.drops.get(DropReason.REFUSED_CHANNEL));
        assertEquals(0, harness.frontend.sessionCount());
        // A multicast address that is even: well formed, but Aeron does not open it.
        probe.connect(1, "aeron:udp?endpoint=224.20.30.40:4001", 9);
        harness.await(() -> 4 == harness.drops.get(DropReason.REFUSED_CHANNEL));
        assertEquals(0, harness.frontend.sessionCount());
        probe.send(probe.messages.statusRequest(5, 1, "aeron:udp?endpoint=224.20.30.40:4001", 9));
        harness.await(() -> 5 == harness.drops.get(DropReason.REFUSED_CHANNEL));
        probe.connect(2);
        shouldHear(probe, "connected 2 RECOVERING node 2 leader -1 term 0");
    }

    /** As where no file descriptor is left for its socket. */
    @Test
    void shouldOpenNoPublicationThatTheProcessHasNoRoomFor()
    {
        final boolean[] isRoom = {true};
        harness.close();
        final ClientFrontendConfig config = ClientFrontendHarness.config();
        config.room = (termLength, need) -> isRoom[0];
        harness = new ClientFrontendHarness(driver, config);
        final ClientProbe known = harness.connected(5, true);
        isRoom[0] = false;
        final ClientProbe late = harness.probe(6, true);
        late.connect(1);
        harness.await(() -> 1 == harness.drops.get(DropReason.NO_ROOM_TO_ANSWER));
        known.keepAlive();
        shouldHear(known, "keep alive");
        isRoom[0] = true;
        late.connect(2);
        shouldHear(late, "connected 2 RECOVERING node 2 leader -1 term 0");
    }

    @Test
    void shouldOpenNoMorePublicationsThanTheDriverHasTimeFor()
    {
        final ClientProbe probe = harness.connected(5, true);
        final int atOnce = ClientFrontendHarness.config().sessionLimit + 64 - 1;
        for (int i = 1; i <= atOnce + 20; i++)
        {
            final long stranger = 1_000 + i;
            probe.send(probe.messages.connect(stranger, i, "aeron:ipc", harness.nextStreamId()));
            probe.send(probe.messages.close(stranger));
        }
        harness.await(() -> 20 == harness.drops.get(DropReason.UNKNOWN_SESSION));
        assertEquals(20, harness.drops.get(DropReason.NO_ROOM_TO_ANSWER));
        final ClientProbe late = harness.probe(6, true);
        late.connect(1);
        harness.await(() -> 21 == harness.drops.get(DropReason.NO_ROOM_TO_ANSWER));
        // Known ones are not kept out, and a moment later nobody is.
        probe.keepAlive();
        shouldHear(probe, "keep alive");
        probe.sendClose();
        harness.await(() -> 0 == harness.frontend.sessionCount());
        harness.elapse(1_000_000_000L / ClientConnections.OPENS_PER_SECOND);
        late.connect(2);
        shouldHear(late, "connected 2 RECOVERING node 2 leader -1 term 0");
    }

    private static final long TIME_TO_SAY_MORE_NS = SESSION_TIMEOUT_NS * 5 / 16;

    @Test
    void shouldGiveAPlaceToANewcomerWhenOneIsHalfOpen()
    {
        final ClientProbe first = harness.connected(5, true);
        final ClientProbe second = harness.connected(6, false);
        final ClientProbe third = harness.connected(7, true);
        first.keepAlive();
        shouldHear(first, "keep alive");
        final ClientProbe newcomer = harness.probe(8, true);
        newcomer.connect(1);
        shouldHear(newcomer, "connected 1 SESSION_LIMIT node 2 leader -1 term 0");
        assertEquals(1, harness.frontend.refusedCount());
        harness.elapse(TIME_TO_SAY_MORE_NS);
        // The second is the oldest that has said nothing but Connect, again and again.
        second.connect(2);
        shouldHear(second, "connected 2 RECOVERING node 2 leader -1 term 0");
        newcomer.connect(2);
        shouldHear(newcomer, "connected 2 RECOVERING node 2 leader -1 term 0");
        second.keepAlive();
        harness.await(() -> 1 == harness.drops.get(DropReason.UNKNOWN_SESSION));
        // Now the third: the newcomer has not had its time yet.
        second.connect(3);
        shouldHear(second, "connected 3 RECOVERING node 2 leader -1 term 0");
        third.keepAlive();
        harness.await(() -> 2 == harness.drops.get(DropReason.UNKNOWN_SESSION));
        third.connect(2);
        shouldHear(third, "connected 2 SESSION_LIMIT node 2 leader -1 term 0");
        assertEquals(2, harness.frontend.halfOpenCount());
        assertEquals(2, harness.frontend.refusedCount());
        assertEquals(0, harness.frontend.timeoutCount() + harness.frontend.slowCount());
        assertEquals(3, harness.frontend.sessionCount());
    }

    @Test
    void shouldLetAllClientsWithSessionsReturnAtOnce()
    {
        harness.close();
        final ClientFrontendConfig config = ClientFrontendHarness.config();
        config.sessionLimit = 5;
        config.halfOpenLimit = 1;
        harness = new ClientFrontendHarness(driver, config);
        harness.handler.firstWithSession = 7;
        harness.connected(7, true);
        harness.connected(5, true);
        harness.connected(8, true);
        harness.connected(9, false);
        assertEquals(4, harness.frontend.sessionCount());
        assertEquals(0, harness.frontend.refusedCount() + harness.frontend.halfOpenCount());
    }

    @Test
    void shouldHaveFewPlacesForThoseThatOnlyConnect()
    {
        harness.close();
        final ClientFrontendConfig config = ClientFrontendHarness.config();
        config.sessionLimit = 5;
        config.halfOpenLimit = 2;
        harness = new ClientFrontendHarness(driver, config);
        final ClientProbe known = harness.connected(5, true);
        known.keepAlive();
        shouldHear(known, "keep alive");
        final ClientProbe first = harness.connected(6, true);
        harness.connected(7, false);
        final ClientProbe newcomer = harness.probe(8, true);
        newcomer.connect(1);
        harness.await(() -> 1 == harness.drops.get(DropReason.NO_ROOM_TO_ANSWER));
        assertEquals(1, harness.frontend.refusedCount());
        assertEquals(3, harness.frontend.sessionCount());
        // Who says more holds none of those places any more.
        first.keepAlive();
        shouldHear(first, "keep alive");
        newcomer.connect(2);
        shouldHear(newcomer, "connected 2 RECOVERING node 2 leader -1 term 0");
        assertEquals(4, harness.frontend.sessionCount());
        // Who does not makes room in time, though there is a place left.
        harness.elapse(TIME_TO_SAY_MORE_NS);
        final ClientProbe last = harness.probe(9, true);
        last.connect(1);
        shouldHear(last, "connected 1 RECOVERING node 2 leader -1 term 0");
        assertEquals(1, harness.frontend.halfOpenCount());
        assertEquals(4, harness.frontend.sessionCount());
        // Nor do those that have gone.
        last.sendClose();
        newcomer.sendClose();
        harness.await(() -> 2 == harness.frontend.sessionCount());
        harness.connected(10, true);
        harness.connected(11, true);
        assertEquals(1, harness.frontend.halfOpenCount());
    }

    @Test
    void shouldGiveAwayNoPlaceOfAClientThatIsHeardAndListens()
    {
        final ClientProbe probe = harness.connected(5, true);
        final ClientProbe other = harness.connected(6, false);
        probe.keepAlive();
        other.command(1, bytes(1));
        shouldHear(probe, "keep alive");
        harness.await(() -> !harness.handler.commands.isEmpty());
        // It says more, and has not been answered.
        probe.send(probe.messages.connect(7, 1, "aeron:ipc", harness.nextStreamId()));
        probe.send(probe.messages.keepAlive(7));
        harness.await(() -> 3 == harness.frontend.sessionCount());
        harness.elapse(TIME_TO_SAY_MORE_NS);
        final ClientProbe newcomer = harness.probe(8, true);
        newcomer.connect(1);
        shouldHear(newcomer, "connected 1 RECOVERING node 2 leader -1 term 0");
        newcomer.keepAlive();
        shouldHear(newcomer, "keep alive");
        harness.elapse(TIME_TO_SAY_MORE_NS);
        final ClientProbe last = harness.probe(9, true);
        last.connect(1);
        shouldHear(last, "connected 1 SESSION_LIMIT node 2 leader -1 term 0");
        assertEquals(1, harness.frontend.halfOpenCount());
    }

    @Test
    void shouldForgetClientsThatNeverListen()
    {
        final ClientProbe probe = harness.probe(5, true);
        probe.connect(1, "aeron:ipc", harness.nextStreamId());
        probe.messages.connect(6, 1, ClientFrontendHarness.responseChannel(false), harness.nextStreamId());
        harness.await(() -> 1 == harness.frontend.sessionCount());
        assertTrue(reply(probe, 1, bytes(1)));
        harness.elapse(SESSION_TIMEOUT_NS * 2);
        assertEquals(0, harness.frontend.sessionCount());
    }
}
