package io.ukehi.internal.replica;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.client.reads.StreamReceiver;
import io.ukehi.sim.Violation;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A node's side and the clients' side of subscriptions, without a network between them unless a test is one. */
@Timeout(30)
class StreamsTest
{
    private static final long CLIENT = 5;
    private static final int WINDOW = StreamReceiver.MIN_WINDOW_LENGTH;

    private final Numbers numbers = new Numbers();
    private final Link link = new Link();
    private Streams streams = newStreams();
    private long nowNs;

    private Streams newStreams()
    {
        return new Streams(link, new BufferPool(Long.MAX_VALUE))
            .source(SourceKind.LOG, numbers);
    }

    /** Positions are numbers; the data of each is as long as a test says, and begins with it. */
    private static final class Numbers implements StreamSource
    {
        private int last;
        private int first = 1;
        private int length = 8;

        @Override
        public StreamCode onSubscribe(
            final StreamSubscription subscription, final DirectBuffer buffer, final int offset, final int length)
        {
            return 0 == length ? StreamCode.DATA : StreamCode.UNSUPPORTED;
        }

        @Override
        public boolean poll(final StreamSubscription subscription, final long nowNs)
        {
            final int next = (int)subscription.position();
            if (next < first)
            {
                subscription.end(StreamCode.POSITION_GONE, first);
                return false;
            }
            final UnsafeBuffer data = new UnsafeBuffer(new byte[length]);
            data.putInt(0, next);
            data.putInt(length - 4, -next);
            return next <= last && subscription.hasCredit() && subscription.send(next + 1, data, 0, length);
        }
    }

    /** To one client, which reads when a test says so. */
    private final class Link implements StreamSink
    {
        private final List<Runnable> messages = new ArrayList<>();
        private final List<String> refusals = new ArrayList<>();
        private int room = Integer.MAX_VALUE;
        private boolean isConnected = true;
        private long bytes;

        @Override
        public int send(
            final long clientId,
            final long subscriptionId,
            final long sentBefore,
            final long history,
            final long position,
            final int remaining,
            final StreamCode code,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            if (!isConnected)
            {
                return GONE;
            }
            if (0 == room)
            {
                return LATER;
            }
            room--;
            bytes += length;
            if (StreamCode.DATA != code)
            {
                refusals.add(clientId + " " + subscriptionId + " " + code + " " + position);
            }
            final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
            copy.putBytes(0, buffer, offset, length);
            messages.add(() -> subscriber.receiver.onStreamData(
                subscriptionId, sentBefore, history, position, remaining, code, copy, 0, length, nowNs));
            return SENT;
        }

        @Override
        public boolean isConnected(final long clientId)
        {
            return isConnected;
        }
    }

    /** The client. */
    private final class Subscriber implements StreamReceiver.Handler, StreamReceiver.Requests
    {
        private final StreamReceiver receiver = new StreamReceiver(SourceKind.LOG, 1, WINDOW, 100, this);
        private final List<Integer> heard = new ArrayList<>();
        private final List<String> ends = new ArrayList<>();
        private int requests;

        @Override
        public boolean send(
            final long subscriptionId, final SourceKind source, final long history,
            final long position, final long credit, final DirectBuffer bytes)
        {
            requests++;
            streams.onSubscribe(
                CLIENT, subscriptionId, source, history, position, credit, bytes, 0, bytes.capacity());
            return true;
        }

        @Override
        public void onData(final long position, final DirectBuffer buffer, final int offset, final int length)
        {
            assertEquals(numbers.length, length);
            assertEquals(-buffer.getInt(offset), buffer.getInt(offset + length - 4));
            heard.add(buffer.getInt(offset));
        }

        @Override
        public void onEnd(final StreamCode code, final long position)
        {
            ends.add(code + " " + position);
        }
    }

    private final Subscriber subscriber = new Subscriber();

    private void read()
    {
        final List<Runnable> arrived = List.copyOf(link.messages);
        link.messages.clear();
        arrived.forEach(Runnable::run);
        subscriber.receiver.doWork(nowNs);
    }

    private static List<Integer> numbers(final int from, final int to)
    {
        return IntStream.rangeClosed(from, to).boxed().toList();
    }

    private void cycle()
    {
        nowNs++;
        streams.doWork(nowNs);
    }

    @Test
    void shouldSendWhatThereIsAndWhatComes()
    {
        numbers.last = 10;
        subscriber.receiver.subscribe(subscriber, 4, null, nowNs);
        cycle();
        read();
        assertEquals(numbers(4, 10), subscriber.heard);
        numbers.last = 12;
        cycle();
        read();
        assertEquals(numbers(4, 12), subscriber.heard);
        assertEquals(13, subscriber.receiver.position());
        assertEquals(1, subscriber.requests);
    }

    @Test
    void shouldSendNoMoreThanTheClientTakes()
    {
        numbers.last = 1_000_000;
        subscriber.receiver.subscribe(subscriber, 1, null, nowNs);
        for (int i = 0; i < 100; i++)
        {
            cycle();
        }
        assertEquals(WINDOW, link.bytes);
        assertFalse(streams.isHeldUp(), "the node may sleep");
        read();
        assertEquals(numbers(1, WINDOW / 8), subscriber.heard);
        cycle();
        assertEquals(2 * WINDOW, link.bytes);
    }

    @Test
    void shouldSplitWhatIsTooLongForAMessageOrTheWindow()
    {
        numbers.last = 5;
        numbers.length = 5 * WINDOW + 12;
        subscriber.receiver.subscribe(subscriber, 1, null, nowNs);
        final Random random = new Random(1);
        for (int i = 0; i < 200; i++)
        {
            link.room = random.nextInt(3);
            cycle();
            read();
        }
        assertEquals(numbers(1, 5), subscriber.heard);
        assertEquals(6, subscriber.receiver.position());
    }

    @Test
    void shouldLookAgainSoonWhenTheClientHadNoRoom()
    {
        numbers.last = 1;
        link.room = 0;
        subscriber.receiver.subscribe(subscriber, 1, null, nowNs);
        cycle();
        assertTrue(streams.isHeldUp());
        link.room = 5;
        cycle();
        assertFalse(streams.isHeldUp());
        read();
        assertEquals(List.of(1), subscriber.heard);
    }

    /** The subscriber notices lost, repeated and late messages. */
    @Test
    void shouldHandleEachPieceOnceWhenMessagesAreLostAndTheNodeForgets()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            final Random random = new Random(seed);
            subscriber.heard.clear();
            numbers.last = 0;
            numbers.length = 0 == seed % 2 ? 8 : 20_000;
            subscriber.receiver.subscribe(subscriber, 1, null, nowNs);
            while (subscriber.heard.size() < 200)
            {
                numbers.last = Math.min(200, numbers.last + random.nextInt(10));
                nowNs += 50;
                cycle();
                if (!link.messages.isEmpty() && 0 == random.nextInt(10))
                {
                    link.messages.remove(random.nextInt(link.messages.size()));
                }
                if (!link.messages.isEmpty() && 0 == random.nextInt(10))
                {
                    link.messages.add(link.messages.get(random.nextInt(link.messages.size())));
                }
                if (0 == random.nextInt(20))
                {
                    streams = newStreams();
                }
                read();
            }
            assertEquals(numbers(1, 200), subscriber.heard, "seed " + seed);
        }
    }

    @Test
    void shouldSayWhenAPositionIsGone()
    {
        numbers.last = 9;
        numbers.first = 7;
        subscriber.receiver.subscribe(subscriber, 3, null, nowNs);
        cycle();
        read();
        assertEquals(List.of("POSITION_GONE 7"), subscriber.ends);
        assertFalse(subscriber.receiver.isOpen());
        assertEquals(0, streams.count());
        subscriber.receiver.subscribe(subscriber, 7, null, nowNs);
        cycle();
        read();
        assertEquals(numbers(7, 9), subscriber.heard);
    }

    @Test
    void shouldNotTakeTheEndForCompleteWhenSomethingBeforeItWasLost()
    {
        numbers.last = 9;
        subscriber.receiver.subscribe(subscriber, 1, null, nowNs);
        cycle();
        numbers.first = 20;
        cycle();
        link.messages.remove(3);
        read();
        assertEquals(numbers(1, 3), subscriber.heard);
        assertEquals(List.of(), subscriber.ends);
        assertEquals(4, subscriber.receiver.position());
        cycle();
        read();
        assertEquals(List.of("POSITION_GONE 20"), subscriber.ends);
    }

    @Test
    void shouldAnswerEveryRequest()
    {
        subscriber.receiver.subscribe(subscriber, 1, null, nowNs);
        cycle();
        read();
        nowNs += 150;
        assertEquals(150, subscriber.receiver.silenceNs(nowNs));
        subscriber.receiver.doWork(nowNs);
        cycle();
        read();
        assertEquals(0, subscriber.receiver.silenceNs(nowNs));
        assertEquals(2, subscriber.requests);
    }

    @Test
    void shouldRefuseWhatItDoesNotKnowAndMoreThanItMayHave()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[3]);
        streams.onSubscribe(CLIENT, 1, null, 0, 1, 100, bytes, 0, 0);
        streams.onSubscribe(CLIENT, 2, SourceKind.LOG, 0, 1, 100, bytes, 0, 3);
        streams.onSubscribe(CLIENT, 3, SourceKind.LOG, 0, -1, 100, bytes, 0, 0);
        assertEquals(List.of("5 1 UNSUPPORTED 0", "5 2 UNSUPPORTED 0", "5 3 UNKNOWN 0"), link.refusals);
        link.refusals.clear();
        for (int i = 0; i <= Streams.CLIENT_LIMIT; i++)
        {
            streams.onSubscribe(CLIENT, 10 + i, SourceKind.LOG, 0, 1, 100, bytes, 0, 0);
        }
        assertEquals(List.of("5 26 TOO_MANY 0"), link.refusals);
        streams.onSubscribe(CLIENT, 10, SourceKind.LOG, 0, -1, -1, bytes, 0, 0);
        streams.onSubscribe(CLIENT, 26, SourceKind.LOG, 0, 1, 100, bytes, 0, 0);
        assertEquals(Streams.CLIENT_LIMIT, streams.count());
        assertEquals(1, link.refusals.size());
        streams.onClosed(CLIENT);
        assertEquals(0, streams.count());
    }

    @Test
    void shouldGiveTheRoomOfAbandonedSubscriptionsToANewOne()
    {
        subscribeAfterSilence(5_001);
        assertEquals(2, streams.count(), "the new one, and the one for which the client still asks");
    }

    @Test
    void shouldKeepSubscriptionsThroughAShortSilence()
    {
        assertEquals(List.of("5 99 TOO_MANY 0"), subscribeAfterSilence(5_000));
    }

    /** Hunts a planted fault, because few clients of random worlds abandon enough subscriptions. */
    static void simulate(final long seed)
    {
        final List<String> refusals = new StreamsTest().subscribeAfterSilence(new Random(seed).nextInt(5_001, 60_000));
        if (refusals.contains("5 99 TOO_MANY 0"))
        {
            throw new Violation("abandoned subscriptions make room for a new one");
        }
    }

    /** A client at its limit is silent, then asks for its first subscription and a new one. Returns the refusals. */
    private List<String> subscribeAfterSilence(final long silenceMs)
    {
        for (int id = 1; id <= Streams.CLIENT_LIMIT; id++)
        {
            streams.onSubscribe(CLIENT, id, SourceKind.LOG, 0, 1, 100, new UnsafeBuffer(), 0, 0);
        }
        streams.doWork(0);
        streams.doWork(TimeUnit.MILLISECONDS.toNanos(silenceMs));
        streams.onSubscribe(CLIENT, 1, SourceKind.LOG, 0, 1, 100, new UnsafeBuffer(), 0, 0);
        streams.onSubscribe(CLIENT, 99, SourceKind.LOG, 0, 1, 100, new UnsafeBuffer(), 0, 0);
        return link.refusals;
    }

    @Test
    void shouldForgetClientsThatAreGone()
    {
        for (int i = 0; i < Streams.LIMIT; i++)
        {
            streams.onSubscribe(i, 1, SourceKind.LOG, 0, 1, 100, new UnsafeBuffer(), 0, 0);
        }
        assertEquals(Streams.LIMIT, streams.count());
        for (int id = 1; id <= Streams.FIRST_OF_CLIENT + 1; id++)
        {
            streams.onSubscribe(9_999, id, SourceKind.LOG, 0, 1, 100, new UnsafeBuffer(), 0, 0);
        }
        assertEquals(List.of("9999 3 TOO_MANY 0"), link.refusals, "every client may have its first two");
        link.isConnected = false;
        streams.onSubscribe(9_999, 3, SourceKind.LOG, 0, 1, 100, new UnsafeBuffer(), 0, 0);
        assertEquals(1, streams.count());
        cycle();
        assertEquals(0, streams.count());
    }

    @Test
    void shouldNotLetASlowSubscriberReturnAsAQuickOne()
    {
        final UnsafeBuffer piece = new UnsafeBuffer(new byte[100_000]);
        final StreamSource source = new StreamSource()
        {
            @Override
            public StreamCode onSubscribe(
                final StreamSubscription subscription, final DirectBuffer buffer, final int offset, final int length)
            {
                return StreamCode.DATA;
            }

            @Override
            public boolean poll(final StreamSubscription subscription, final long nowNs)
            {
                return subscription.hasCredit() && subscription.sendOrKeep(2, piece, 0, piece.capacity());
            }
        };
        streams = new Streams(link, new BufferPool(2L * BufferPool.capacityFor(piece.capacity())))
            .source(SourceKind.LOG, source);
        for (int i = 0; i < 200; i++)
        {
            // Six clients take one byte each, and subscribe again when the node has ended their subscription.
            LongStream.rangeClosed(1, 6).forEach(
                id -> streams.onSubscribe(id, 1, SourceKind.LOG, 0, 1, 1, piece, 0, 0));
            nowNs += 100_000_000L;
            cycle();
        }

        link.bytes = 0;
        streams.onSubscribe(99, 1, SourceKind.LOG, 0, 1, piece.capacity(), piece, 0, 0);
        IntStream.range(0, 10).forEach(i -> cycle());
        assertTrue(link.bytes >= piece.capacity(), link.bytes + " bytes");
    }
}
