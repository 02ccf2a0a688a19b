package io.ukehi.internal.checks;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.replica.LogSource;
import io.ukehi.internal.replica.PushSource;
import io.ukehi.internal.replica.ReadRate;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.StreamSink;
import io.ukehi.internal.replica.Streams;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Reads a member's log or the topic of {@link Build} from the beginning, and keeps all bytes as text. */
final class Subscriber implements StreamSink
{
    private static final int KIND_TOPIC = 2;

    final StringBuilder text = new StringBuilder();
    final Streams streams;

    Subscriber(final Replica replica, final SourceKind kind)
    {
        streams = new Streams(this, new BufferPool(Long.MAX_VALUE))
            .source(SourceKind.PUSH, new PushSource(replica))
            .source(SourceKind.LOG, new LogSource(replica, new ReadRate(1 << 30, new AtomicLong())));
        final UnsafeBuffer wanted = new UnsafeBuffer(new byte[16]);
        wanted.putInt(0, KIND_TOPIC, LITTLE_ENDIAN);
        wanted.putLong(Long.BYTES, Build.TOPIC, LITTLE_ENDIAN);
        streams.onSubscribe(1, 1, kind, 0, 1, 1 << 30, wanted, 0, SourceKind.LOG == kind ? 0 : wanted.capacity());
    }

    @Override
    public int send(
        final long clientId, final long subscriptionId, final long sentBefore, final long history, final long position,
        final int remaining, final StreamCode code, final DirectBuffer buffer, final int offset, final int length)
    {
        text.append(0 == length ? "" : buffer.getStringWithoutLengthAscii(offset, length));
        return SENT;
    }

    @Override
    public boolean isConnected(final long clientId)
    {
        return true;
    }
}
