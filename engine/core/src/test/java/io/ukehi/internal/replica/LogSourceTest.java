package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.LogRecordDecoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.protocol.EntryType;
import java.util.ArrayList;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a subscriber of the log gets from a replica. */
class LogSourceTest extends ReplicaHarness implements StreamSink
{
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer();

    private final List<String> commands = new ArrayList<>();
    private final List<String> codes = new ArrayList<>();
    private final LogRecordDecoder record = new LogRecordDecoder();
    private Streams streams;
    private long position;

    @Override
    public int send(
        final long clientId,
        final long subscriptionId,
        final long sentBefore,
        final long history,
        final long after,
        final int remaining,
        final StreamCode code,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        position = after;
        codes.add(code + " " + after);
        assertEquals(0, remaining);
        for (int at = offset; at < offset + length;)
        {
            record.wrap(buffer, at, LogRecordDecoder.BLOCK_LENGTH, LogRecordDecoder.SCHEMA_VERSION);
            final int dataOffset = at + LogRecordDecoder.BLOCK_LENGTH;
            commands.add(record.index() + " " + record.sequence() + " " +
                buffer.getStringWithoutLengthAscii(dataOffset, record.length()));
            at = dataOffset + BitUtil.align(record.length(), Long.BYTES);
        }
        return SENT;
    }

    @Override
    public boolean isConnected(final long clientId)
    {
        return true;
    }

    private void subscribe(final long from)
    {
        streams = new Streams(this, new BufferPool(Long.MAX_VALUE))
            .source(SourceKind.LOG, new LogSource(replica, new ReadRate(1_000_000)));
        streams.onSubscribe(1, 1, SourceKind.LOG, 0, from, 1_000_000, NOTHING, 0, 0);
    }

    private void send()
    {
        nowNs += MS;
        streams.doWork(nowNs);
    }

    @Test
    void shouldSendOnlyWhatIsAppliedHere()
    {
        start(3, 0);
        lead(3);
        subscribe(1);
        propose(1, "a");
        propose(2, "b");
        send();
        assertEquals(List.of(), commands);
        acknowledge();
        send();
        assertEquals(List.of("2 1 a", "3 2 b"), commands);
        assertEquals(4, position);
    }

    @Test
    void shouldBeginWithWhatIsAppliedNextWhenNoPositionIsNamed()
    {
        start(3, 0);
        lead(3);
        propose(1, "a");
        acknowledge();
        subscribe(0);
        send();
        assertEquals(List.of("DATA 3"), codes);
        propose(2, "b");
        acknowledge();
        send();
        assertEquals(List.of("3 2 b"), commands);
    }

    @Test
    void shouldCatchUpWithALogThatGrowsHoweverLowTheRateIs()
    {
        final int older = 400;
        final String text = "x".repeat(900);
        for (int i = 1; i <= older; i++)
        {
            write(log, 1, i, text);
        }
        hardState.store(1, 0);
        start(1, older);
        lead(1);
        streams = new Streams(this, new BufferPool(Long.MAX_VALUE))
            .source(SourceKind.LOG, new LogSource(replica, new ReadRate(1)));
        streams.onSubscribe(1, 1, SourceKind.LOG, 0, 1, Long.MAX_VALUE, NOTHING, 0, 0);
        for (int i = 0; i < 100; i++)
        {
            send();
        }
        assertTrue(commands.size() < older / 2, "older entries wait: " + commands.size());
        int count = 0;
        while (position <= replica.appliedIndex() && count < 2 * older)
        {
            count++;
            propose(older + count, text);
            cycle();
            cycle();
            send();
        }
        assertEquals(replica.appliedIndex() + 1, position);
        assertEquals(older + count, commands.size());
    }

    @Test
    void shouldLeaveOutWhatWasCommittedAndNotApplied()
    {
        write(log, 1, 1, "a");
        log.append(EntryType.COMMAND, 1, FencingToken.of(1, 2), 0, new UnsafeBuffer(new byte[3]), 0, 3);
        write(log, 1, 3, "c");
        hardState.store(1, 0);
        start(3, 3);
        cycle();
        cycle();
        subscribe(1);
        send();
        assertEquals(List.of("1 1 a", "3 3 c"), commands);
        assertTrue(replica.unapplied().contains(2));
    }
}
