package io.ukehi.internal.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.LogRecordDecoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.entry.TimerEntryEncoder;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.mirror.LogEvent;
import io.ukehi.internal.observe.EntryRules;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a subscriber of the log gets from a replica. */
class LogSourceTest extends ReplicaHarness implements StreamSink
{
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer();

    private record Timer(long index, int ordinal, long id, boolean isLast)
    {
    }

    private final List<Timer> timers = new ArrayList<>();
    private final List<String> commands = new ArrayList<>();
    private final List<Integer> timerRules = new ArrayList<>();
    private final List<String> codes = new ArrayList<>();
    private final LogRecordDecoder record = new LogRecordDecoder();
    private final AtomicLong busyNs = new AtomicLong();
    private Streams streams;
    private long position;
    private boolean isConnected = true;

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
            if (LogEvent.TIMER == record.kind())
            {
                timerRules.add(record.entryRules());
                timers.add(new Timer(record.index(), record.ordinal(), record.sequence(), 0 != record.isLast()));
            }
            else if (LogEvent.COMMAND == record.kind())
            {
                commands.add(record.index() + " " + record.sequence() + " " +
                    buffer.getStringWithoutLengthAscii(dataOffset, record.length()));
            }
            at = dataOffset + BitUtil.align(record.length(), Long.BYTES);
        }
        return SENT;
    }

    @Override
    public boolean isConnected(final long clientId)
    {
        return isConnected;
    }

    private void subscribe(final long from)
    {
        streams = new Streams(this, new BufferPool(Long.MAX_VALUE))
            .source(SourceKind.LOG, new LogSource(replica, new ReadRate(1_000_000, busyNs)));
        streams.onSubscribe(1, 1, SourceKind.LOG, 0, from, 1_000_000, NOTHING, 0, 0);
    }

    private void mirror(final long id, final long from, final int callsOfEntry, final long credit)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Integer.BYTES]);
        bytes.putInt(0, callsOfEntry, LITTLE_ENDIAN);
        streams.onSubscribe(1, id, SourceKind.LOG, 0, from, credit, bytes, 0, Integer.BYTES);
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
    void shouldGiveASubscriberFurtherTurnsOnlyInACycleThatHasAppliedManyEntries()
    {
        start(1, 0);
        lead(1);
        subscribe(0);
        streams.doWork(replica.appliedIndex(), nowNs);
        final int count = 8000;
        for (int i = 1; i <= count; i++)
        {
            propose(i, "a");
            cycle();
        }
        cycle();

        streams.doWork(replica.appliedIndex(), nowNs);
        final int ofLongCycle = commands.size();
        streams.doWork(replica.appliedIndex(), nowNs);
        final int ofShortCycle = commands.size() - ofLongCycle;

        assertTrue(ofShortCycle > 0 && ofLongCycle > 4 * ofShortCycle, ofLongCycle + ", then " + ofShortCycle);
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
            .source(SourceKind.LOG, new LogSource(replica, new ReadRate(1, busyNs)));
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
    void shouldReadOlderEntriesAtFullSpeedOnlyWhileNoCommandIsInFlight()
    {
        final int older = 400;
        for (int i = 1; i <= older; i++)
        {
            write(log, 1, i, "x".repeat(900));
        }
        hardState.store(1, 0);
        start(3, older);
        lead(3);
        acknowledge();
        final ReadRate rate = new ReadRate(1, busyNs);
        streams = new Streams(this, new BufferPool(Long.MAX_VALUE))
            .source(SourceKind.LOG, new LogSource(replica, rate));
        streams.onSubscribe(1, 1, SourceKind.LOG, 0, 1, Long.MAX_VALUE, NOTHING, 0, 0);
        propose(older + 1, "in flight");
        for (int i = 0; i < 50; i++)
        {
            rate.onCycle(replica, nowNs);
            send();
        }
        assertTrue(commands.size() < older / 10, "older entries wait: " + commands.size());
        assertEquals(nowNs - MS, busyNs.get(), "the other groups learn that this one is busy");

        acknowledge();
        for (int i = 0; i < 20; i++)
        {
            busyNs.set(nowNs);
            rate.onCycle(replica, nowNs);
            send();
        }
        assertTrue(commands.size() < older / 2, "they also wait for another group: " + commands.size());

        for (int i = 0; i < 20; i++)
        {
            rate.onCycle(replica, nowNs);
            send();
        }
        assertEquals(older + 1, commands.size());
    }

    @Test
    void shouldSendAnEntryOfManyTimersInSeveralMessagesAndResumeWithinIt()
    {
        start(1, 0);
        lead(1);
        machine.timerCount = 500;
        propose(1, "a");
        for (int i = 0; i < 10; i++)
        {
            cycle();
        }
        subscribe(1);
        send();
        assertEquals(List.of(), timers, "only a mirror gets timers");

        final long index = 3;
        final List<Timer> all = IntStream.range(0, 500).mapToObj(id -> new Timer(index, id, id, 499 == id)).toList();
        for (long credit = 6_400; credit <= 64_000; credit += 6_400)
        {
            mirror(2, index, 0, credit);
            send();
            assertEquals(all.subList(0, Math.min(500, (int)credit / LogRecordDecoder.BLOCK_LENGTH)), timers);
            assertEquals(timers.size() < 500, index == position);
        }

        timers.clear();
        mirror(3, index, 123, 1_000_000);
        send();
        assertEquals(all.subList(123, 500), timers);
    }

    @Test
    void shouldTellAMirrorWhichTimersHaveTheRuleOfAnOldLog()
    {
        machine.timerCount = 1;
        write(log, 1, 1, "old");
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[TimerEntryEncoder.BLOCK_LENGTH]);
        new TimerEntryEncoder().wrap(entry, 0).timerLimit(100);
        log.append(EntryType.TIMER, 1, FencingToken.of(1, 2), 0, entry, 0, entry.capacity());
        final UnsafeBuffer upgrade =
            new UnsafeBuffer(Configuration.ofVoters(1).withProtocol(LogRules.PRESENT).toBytes());
        log.append(EntryType.CONFIGURATION, 1, FencingToken.of(1, 3), 0, upgrade, 0, upgrade.capacity());
        hardState.store(1, 0);
        start(1, 3);
        lead(1);
        propose(2, "new");
        for (int i = 0; i < 10; i++)
        {
            cycle();
        }
        subscribe(0);
        mirror(2, 1, 0, 1_000_000);
        send();

        assertEquals(List.of(EntryRules.OLD_LOG, 0), timerRules);
    }

    @Test
    void shouldRefuseAMirrorThatHasAPartOfAnEntryWhichThisHistoryLacks()
    {
        start(1, 0);
        lead(1);
        subscribe(0);
        streams.onClosed(1);
        mirror(2, replica.appliedIndex() + 1, 1, 1_000_000);
        for (int i = 0; i < 5; i++)
        {
            send();
            cycle();
        }
        assertEquals("POSITION_GONE -1", codes.getLast());
    }

    @Test
    void shouldDismissSubscribersAndRefuseNewOnesBeforeTheMemberStops()
    {
        start(1, 0);
        lead(1);
        subscribe(0);
        send();
        assertFalse(streams.dismiss());
        send();
        mirror(2, 1, 0, 1_000_000);
        assertEquals(List.of("DATA 2", "LEAVING 2", "LEAVING 0"), codes);
        assertFalse(streams.dismiss(), "the subscriber may not have heard it yet");
        isConnected = false;
        assertTrue(streams.dismiss());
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
