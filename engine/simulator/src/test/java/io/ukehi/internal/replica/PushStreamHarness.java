package io.ukehi.internal.replica;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.codecs.client.StreamDataEncoder;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.client.Turns;
import io.ukehi.internal.client.reads.PushSubscriptions;
import io.ukehi.internal.statemachine.Decider;
import io.ukehi.push.PushListener;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/** A replica and a client that receives its messages, over a link that a test may spoil. */
abstract class PushStreamHarness extends PushHarness implements StreamSink
{
    static final long SECOND = 1_000_000_000L;
    static final Decider PACED = new Decider()
    {
        @Override
        public boolean isPaced(final long sessionId)
        {
            return true;
        }
    };

    final List<String> heard = new ArrayList<>();
    final List<Throwable> failures = new ArrayList<>();
    final List<Runnable> messages = new ArrayList<>();
    final PushSubscriptions client = new PushSubscriptions(this::subscribe, 0, failures::add, new Turns("polls"));
    Streams streams;
    long clientId = ALICE;
    long connects = 1;
    long clientNowNs;

    final PushListener listener = new PushListener()
    {
        @Override
        public void onMessage(
            final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
        {
            heard.add(number + buffer.getStringWithoutLengthAscii(offset, length));
        }

        @Override
        public void onMissed(final long fromNumber, final long toNumber)
        {
            heard.add("missed " + fromNumber + ".." + toNumber);
        }
    };

    boolean subscribe(
        final long subscriptionId, final SourceKind source, final long history,
        final long position, final long credit, final DirectBuffer bytes)
    {
        streams.onSubscribe(
            clientId, subscriptionId, source, history, position, credit, bytes, 0, bytes.capacity());
        return true;
    }

    @Override
    public int send(
        final long toClientId,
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
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[StreamDataEncoder.BLOCK_LENGTH + length]);
        new StreamDataEncoder().wrap(copy, 0).subscriptionId(subscriptionId).sentBefore(sentBefore)
            .history(history).position(position).remaining(remaining).code(code);
        copy.putBytes(StreamDataEncoder.BLOCK_LENGTH, buffer, offset, length);
        final StreamDataDecoder data = new StreamDataDecoder().wrap(
            copy, 0, StreamDataDecoder.BLOCK_LENGTH, StreamDataDecoder.SCHEMA_VERSION);
        messages.add(() -> client.onStreamData(data, copy, StreamDataEncoder.BLOCK_LENGTH, length, clientNowNs));
        return SENT;
    }

    @Override
    public boolean isConnected(final long toClientId)
    {
        return true;
    }

    /** The node sends, and the client reads and asks for more. */
    void exchange()
    {
        clientNowNs += SECOND / 4;
        client.doWork(connects, session, clientNowNs);
        for (int i = 0; i < 3; i++)
        {
            streams.doWork(nowNs);
        }
        final List<Runnable> arrived = List.copyOf(messages);
        messages.clear();
        arrived.forEach(Runnable::run);
    }

    void exchangeAll()
    {
        for (int i = 0; i < 20; i++)
        {
            exchange();
        }
    }

    /** Another node, or another run of this one: it knows no subscriptions. */
    void reconnect()
    {
        streams = new Streams(this, new BufferPool(Long.MAX_VALUE))
            .source(SourceKind.PUSH, new PushSource(replica));
        messages.clear();
        connects++;
    }
}
