package io.ukehi.internal.replica;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.client.reads.PushReceiver;
import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.push.MessagesMissedException;
import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.push.PushSubscription;
import io.ukehi.sim.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A client that receives what a replica's state machine sends. */
class PushStreamTest extends PushStreamHarness
{
    @BeforeEach
    void begin()
    {
        start();
        open();
        reconnect();
    }

    @Test
    void shouldReceiveWhatIsSentToTheSessionFromItsBeginning()
    {
        send("a");
        client.toSession(listener);
        exchangeAll();
        send("b");
        exchange();
        assertEquals(List.of("1hello", "2a", "3b"), heard);
    }

    @Test
    void shouldEndASubscriptionWithoutALimitWithItsTerm()
    {
        ((EngineServices)echo.services).decideBy(PACED);
        client.toSession(listener);
        exchange();
        assertEquals(1, streams.count());
        replica.raft().stepDown();
        streams.doWork(nowNs);
        assertEquals(0, streams.count());
    }

    @Test
    void shouldKeepOnlyPresentClientsAliveWhileEntriesWaitForAReader()
    {
        disk = new SimDisk();
        sessionTimeoutNs = 2 * SECOND;
        begin();
        ((EngineServices)echo.services).decideBy(PACED);
        client.toSession(listener);
        exchange();
        final long present = session;
        // This client is away, so the leader writes entries that let the time of all sessions pass.
        replica.gate().open(ALICE + 1);
        settle();
        final long away = session;
        assertNotNull(replica.sessions().get(away));
        session = present;

        final String text = "x".repeat(retention / 4);
        send(text);
        final long appliedIndex = replica.appliedIndex();
        for (final long endNs = nowNs + 2 * sessionTimeoutNs; nowNs < endNs; cycle())
        {
            replica.gate().doWork(nowNs, id -> ALICE == id);
        }
        assertEquals(appliedIndex, replica.appliedIndex(), "the leader waits for the reader");

        exchange();
        settle();
        assertEquals(List.of("1hello", "2" + text), heard);
        assertNotNull(replica.sessions().get(present), "the session of the present client has expired");
        assertNull(replica.sessions().get(away));
    }

    @Test
    void shouldGoOnAtTheNextLeaderWithoutLossOrRepetition()
    {
        final PushSubscription subscription = client.toTopic(TOPIC, new Position(0, 0, 1), 0, new byte[0], listener);
        final SplittableRandom random = new SplittableRandom(5);
        final List<String> expected = new ArrayList<>();
        for (int i = 1; i <= 300; i++)
        {
            final String text = "x".repeat(random.nextInt(900));
            send(text);
            expected.add(i + text);
            exchange();
            if (0 == random.nextInt(5))
            {
                streams.doWork(nowNs);
                reconnect();
            }
            else if (0 == random.nextInt(5) && !messages.isEmpty())
            {
                messages.remove(random.nextInt(messages.size()));
            }
        }
        exchangeAll();
        assertEquals(expected, heard);
        assertEquals(301, subscription.nextNumber());
        assertNull(subscription.problem());
    }

    @Test
    void shouldBeginWithTheNextMessageOfATopicWhenAsked()
    {
        send("a");
        final PushSubscription subscription = client.toTopic(TOPIC, new Position(0, 0, 0), 0, new byte[0], listener);
        exchange();
        exchange();
        assertEquals(2, subscription.nextNumber());
        send("b");
        exchange();
        assertEquals(List.of("2b"), heard);
    }

    @Test
    void shouldTellWhatASlowClientHasMissed()
    {
        client.toTopic(TOPIC, new Position(0, 0, 1), 0, new byte[0], listener);
        send("first");
        exchangeAll();
        for (int i = 2; i <= 50; i++)
        {
            send("m".repeat(200));
        }
        send("last");
        exchangeAll();
        assertEquals("1first", heard.get(0));
        assertTrue(heard.get(1).startsWith("missed 2.."), heard.get(1));
        final int next = 1 + Integer.parseInt(heard.get(1).substring("missed 2..".length()));
        assertTrue(heard.get(2).startsWith(next + "m"), heard.get(2));
        assertEquals("51last", heard.getLast());
        assertEquals(2 + 51 - next + 1, heard.size());
    }

    @Test
    void shouldThrowWhenMessagesAreMissedAndNobodyHandlesIt()
    {
        for (int i = 1; i <= 50; i++)
        {
            send("m".repeat(200));
        }
        client.toTopic(
            TOPIC, new Position(0, 0, 1), 0, new byte[0], (number, index, buffer, offset, length) -> heard.add("m"));
        exchangeAll();
        assertTrue(failures.size() > 1, "the subscription stays before the gap");
        failures.forEach(failure -> assertEquals(1, ((MessagesMissedException)failure).fromNumber()));
        assertEquals(List.of(), heard);
    }

    @Test
    void shouldReceiveOnlyWhatTheFilterLetsThroughFromAnIndexOn()
    {
        send("a1");
        final long index = replica.appliedIndex();
        send("b2");
        send("a3");
        client.toTopic(TOPIC, Position.ofIndex(index), 0, "a".getBytes(), listener);
        exchangeAll();
        assertEquals(List.of("1a1", "3a3"), heard);
        heard.clear();
        client.toTopic(TOPIC, Position.ofIndex(index + 1), 0, "a".getBytes(), listener);
        client.toTopic(TOPIC, Position.ofIndex(1), 1, "2".getBytes(), listener);
        exchangeAll();
        assertEquals(List.of("missed 0..0", "3a3", "2b2"), heard.stream().sorted((a, b) -> b.compareTo(a)).toList());
    }

    @Test
    void shouldNotReceiveTheMessagesOfAnotherClient()
    {
        send("secret");
        clientId = ALICE + 1;
        final PushSubscription subscription = client.toSession(listener);
        exchangeAll();
        assertEquals(List.of(), heard);
        assertTrue(subscription.problem().contains("refuses"), subscription.problem());
    }

    @Test
    void shouldSayThatTheLeaderDoesNotAnswer()
    {
        final PushSubscription subscription = client.toTopic(TOPIC, new Position(0, 0, 1), 0, new byte[0], listener);
        for (int i = 0; i < 30; i++)
        {
            clientNowNs += SECOND / 4;
            client.doWork(connects, session, clientNowNs);
        }
        assertTrue(subscription.problem().contains("does not answer"), subscription.problem());
        client.doWork(0, session, clientNowNs);
        assertTrue(subscription.problem().contains("looks for a leader"), subscription.problem());
        subscription.close();
        assertTrue(subscription.problem().contains("closed"), subscription.problem());
    }

    @Test
    void shouldRefuseWhatNoClientOfOursSends()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[20]);
        final StringBuilder codes = new StringBuilder();
        final Streams refusing = new Streams(new StreamSink()
        {
            @Override
            public int send(
                final long toClientId, final long subscriptionId, final long sentBefore, final long history,
                final long position, final int remaining, final StreamCode code, final DirectBuffer buffer,
                final int offset, final int length)
            {
                codes.append(code).append(' ');
                return SENT;
            }

            @Override
            public boolean isConnected(final long toClientId)
            {
                return true;
            }
        }, new BufferPool(Long.MAX_VALUE)).source(SourceKind.PUSH, new PushSource(replica));
        refusing.onSubscribe(1, 1, SourceKind.PUSH, 0, 0, 100, bytes, 0, 15);
        refusing.onSubscribe(1, 2, SourceKind.PUSH, 0, 0, 100, bytes, 0, 20);
        bytes.putInt(0, 2);
        bytes.putInt(4, -1);
        refusing.onSubscribe(1, 3, SourceKind.PUSH, 0, 0, 100, bytes, 0, 20);
        assertEquals("UNSUPPORTED UNSUPPORTED UNSUPPORTED ", codes.toString());
    }

    /** Publishes messages as if the last entry had sent them. */
    private void publish(final String... texts)
    {
        for (final String text : texts)
        {
            replica.pushes().publish(
                TOPIC, replica.appliedIndex(), new UnsafeBuffer(text.getBytes()), 0, text.length());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGoOnAfterManyInterruptions(final boolean hasOtherLed)
    {
        client.toTopic(TOPIC, new Position(0, 0, 1), 0, new byte[0], listener);
        final Streams first = streams;
        for (int i = 0; i < 2 * Streams.CLIENT_LIMIT; i++)
        {
            client.doWork(0, session, clientNowNs);
            if (hasOtherLed)
            {
                reconnect();
                exchange();
                streams = first;
                nowNs += SECOND;
            }
            connects++;
            exchange();
        }
        send("a");
        exchangeAll();
        assertEquals(List.of("1a"), heard);
    }

    @Test
    void shouldBearASnapshotWhileAMessageIsHalfSent()
    {
        final UnsafeBuffer wanted = new UnsafeBuffer(new byte[16]);
        wanted.putInt(0, 2);
        wanted.putLong(8, TOPIC);
        send("x".repeat(900));
        subscribe(1, SourceKind.PUSH, 0, 1, 500, wanted);
        streams.doWork(nowNs);
        replica.pushes().load();
        subscribe(1, SourceKind.PUSH, 0, 1, 5000, wanted);
        assertDoesNotThrow(() -> streams.doWork(nowNs));
    }

    @Test
    void shouldSendNothingOlderWhenTheMemberHasNotYetAppliedTheWantedIndex()
    {
        client.toTopic(TOPIC, Position.ofIndex(replica.appliedIndex() + 3), 0, new byte[0], listener);
        exchangeAll();
        List.of("a", "b", "c").forEach(this::send);
        exchangeAll();
        assertEquals(List.of("3c"), heard);
    }

    @Test
    void shouldDeliverAMessageAgainWhateverItsListenerHasThrown()
    {
        publish("a", "b", "c");
        client.toTopic(TOPIC, new Position(0, 0, 1), 0, new byte[0], (number, index, buffer, offset, length) ->
        {
            if (2 == number && failures.isEmpty())
            {
                LangUtil.rethrowUnchecked(new Throwable("at " + number));
            }
            listener.onMessage(number, index, buffer, offset, length);
        });
        exchangeAll();
        assertEquals(List.of("at 2"), failures.stream().map(Throwable::getMessage).toList());
        assertEquals(List.of("1a", "2b", "3c"), heard);
    }

    @Test
    void shouldContinueInTheMiddleOfAnEntry()
    {
        publish("a", "b", "c");
        final long entry = replica.appliedIndex();
        final List<Position> positions = new ArrayList<>();
        final PushSubscription[] first = new PushSubscription[1];
        first[0] = client.toTopic(TOPIC, Position.ofIndex(entry), 0, new byte[0],
            (number, index, buffer, offset, length) -> positions.add(first[0].position()));
        exchangeAll();
        assertEquals(List.of(entry, entry, entry + 1), positions.stream().map(Position::index).toList());
        client.toTopic(TOPIC, positions.getFirst(), 0, new byte[0], listener);
        exchangeAll();
        assertEquals(List.of("2b", "3c"), heard);
    }

    @Test
    void shouldPassTheMessagesThatTheFilterLeavesOut()
    {
        send("quiet");
        final PushSubscription quiet = client.toTopic(
            TOPIC, Position.ofIndex(replica.appliedIndex()), 0, "q".getBytes(), listener);
        for (int i = 0; i < 20; i++)
        {
            send("m".repeat(200));
            exchangeAll();
        }
        client.toTopic(TOPIC, Position.ofIndex(quiet.position().index()), 0, "q".getBytes(), listener);
        client.toTopic(TOPIC, quiet.position(), 0, "q".getBytes(), listener);
        exchangeAll();
        assertEquals(List.of("1quiet"), heard);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fffffffffffffff8:0:1", "0:0:3", "7:0:3", "1000"})
    void shouldTellOnceThatAPositionIsNotInThisHistory(final String position)
    {
        send("a");
        client.history(7);
        final PushReceiver receiver = client.toTopic(TOPIC, Position.parse(position), 0, new byte[0], listener);
        for (int i = 0; i < 3; i++)
        {
            exchangeAll();
            assertFalse(receiver.isAccepted(), "a relay would tell its program that the subscription has started");
            settle();
        }
        List.of("b", "c").forEach(this::send);
        exchangeAll();
        assertEquals(List.of(), heard);
        assertEquals(List.of(OtherHistoryException.class), failures.stream().map(Object::getClass).toList());
    }
}
