package io.ukehi.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.kv.KvStateMachine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("compute")
class StateMachineTesterTest
{
    private static final long HOUR_NS = Duration.ofHours(1).toNanos();

    /** Counts the bytes of commands, and one more each hour after the first command. */
    private static class Counter implements StateMachine
    {
        Services services;
        long total;
        int sessions;
        int rules;

        @Override
        public void onStart(final Services newServices)
        {
            services = newServices;
        }

        @Override
        public int rulesVersion()
        {
            return 3;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            rules = header.rulesVersion();
            if (0 == total)
            {
                services.schedule(1, header.clusterTimeNs() + HOUR_NS);
            }
            total += length;
            services.push(header.sessionId(), buffer, at, length);
            reply.put(Long.toString(total).getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            reply.put(Long.toString(total).getBytes(StandardCharsets.US_ASCII));
            return true;
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            services.publish(7, new UnsafeBuffer(new byte[]{(byte)++total}), 0, 1);
            services.schedule(timerId, header.clusterTimeNs() + HOUR_NS);
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs)
        {
            sessions++;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            final UnsafeBuffer record = new UnsafeBuffer(new byte[1024 * 1024]);
            record.putLong(0, total);
            return writer -> writer.write(record, 0, record.capacity());
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> total = buffer.getLong(offset);
        }
    }

    private static String text(final byte[] bytes)
    {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    @Test
    void shouldKeepStateTimersSessionAndMessagesOverRestarts()
    {
        final StateMachineTester<Counter> tester = new StateMachineTester<>(Counter::new);
        assertEquals("2", text(tester.apply(new byte[2])));
        assertEquals(3, tester.machine().rules);
        tester.advance(Duration.ofHours(3).minusNanos(1));
        assertEquals(4, tester.machine().total);
        final Counter before = tester.machine();
        assertTrue(tester.restart());
        assertTrue(tester.restart());
        assertFalse(before == tester.machine());
        tester.advance(Duration.ofNanos(1));
        assertEquals(Instant.parse("2030-01-01T03:00:00Z"), tester.now());
        assertEquals("5", text(tester.query(new byte[0])));
        assertEquals("6", text(tester.apply(new byte[1])));
        assertEquals(List.of(2, 1), tester.pushed().stream().map(message -> message.length).toList());
        assertEquals(List.of(3, 4, 5), tester.published(7).stream().map(message -> (int)message[0]).toList());
        tester.closeSession();
        assertEquals(1, tester.machine().sessions);
        assertEquals(List.of(), tester.pushed());
        assertEquals("7", text(tester.apply(new byte[1])));
    }

    @Test
    void shouldKeepTheSessionWhileManyTimersFire()
    {
        final StateMachineTester<Counter> tester = new StateMachineTester<>(Counter::new);
        tester.apply(new byte[2]);
        tester.advance(Duration.ofMinutes(1230));
        assertEquals("23", text(tester.apply(new byte[1])));
        assertEquals(0, tester.machine().sessions);
    }

    @Test
    void shouldCompareMessagesOfAStateMachineWithoutADigest()
    {
        final byte[] shared = {0};
        final StateMachineTester<Counter> tester = new StateMachineTester<>(() -> new Counter()
        {
            @Override
            public void onTimer(final CommandHeader header, final long timerId)
            {
                services.publish(7, new UnsafeBuffer(new byte[]{shared[0]++}), 0, 1);
            }
        });
        tester.apply(new byte[1]);
        assertThrows(AssertionError.class, () -> tester.advance(Duration.ofHours(1)));
    }

    @Tag("long")
    @Tag("slow")
    @Test
    void shouldRunLongLogsAndTheBuiltInStore()
    {
        final StateMachineTester<Counter> tester = new StateMachineTester<>(Counter::new);
        for (int i = 0; i < 12; i++)
        {
            tester.apply(new byte[1000 * 1000]);
        }
        tester.advance(Duration.ofDays(400));
        tester.restart();
        assertEquals(12_000_000 + 400 * 24, tester.machine().total);
        assertTrue(new StateMachineTester<>(KvStateMachine::new).restart());
    }

    @Test
    @Tag("long")
    void shouldWriteASnapshotOfManyMegabytesWhileTimeStandsStill()
    {
        final StateMachineTester<Counter> tester = new StateMachineTester<>(() -> new Counter()
        {
            @Override
            public SnapshotTask onTakeSnapshot()
            {
                final SnapshotTask one = super.onTakeSnapshot();
                final int[] left = {20};
                return writer -> one.doWork(writer) && 0 == --left[0];
            }

            @Override
            public boolean isAppliedDuringSnapshot()
            {
                return true;
            }
        });
        tester.apply(new byte[5]);
        tester.advance(Duration.ofHours(1).minusNanos(1));
        assertTrue(tester.restart());
        assertEquals(5, tester.machine().total);
    }

    @Test
    void shouldFindASnapshotThatLeavesSomethingOut()
    {
        final StateMachineTester<Counter> tester = new StateMachineTester<>(() -> new Counter()
        {
            @Override
            public SnapshotLoader onLoadSnapshot()
            {
                return (buffer, offset, length) -> {};
            }
        });
        tester.apply(new byte[5]);
        final AssertionError error = assertThrows(AssertionError.class, tester::restart);
        assertTrue(error.getMessage().contains("the snapshot leaves something out"), error::getMessage);
    }

    @Test
    void shouldFindAStateThatDependsOnMoreThanTheCommands()
    {
        final long[] shared = {0};
        final StateMachineTester<Counter> tester = new StateMachineTester<>(() -> new Counter()
        {
            private final long own = ++shared[0];

            @Override
            public long stateDigest()
            {
                return total * own;
            }
        });
        assertThrows(AssertionError.class, () -> tester.apply(new byte[1]));
    }

    @Test
    void shouldReplayAStateMachineWithoutSnapshotsAndNameAWrongLength()
    {
        final List<Long> applied = new ArrayList<>();
        final StateMachineTester<StateMachine> tester = new StateMachineTester<>(() -> (header, in, at, length, out) ->
        {
            applied.add(header.index());
            out.length(length);
        });
        tester.apply(new byte[0]);
        assertFalse(tester.restart());
        assertEquals(9, applied.size(), "seven members apply the command, and two replay it after the restart");
        final Throwable cause = assertThrows(StateMachineException.class, () -> tester.apply(new byte[8])).getCause();
        assertTrue(cause.getMessage().contains("call Reply.buffer"), cause::getMessage);
    }
}
