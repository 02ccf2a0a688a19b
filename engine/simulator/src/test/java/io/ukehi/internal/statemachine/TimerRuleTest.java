package io.ukehi.internal.statemachine;

import io.ukehi.codecs.entry.TimerEntryEncoder;
import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.log.LogHarness;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.log.Durability;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Replays a log in which a timer meets the state's limit, and the limit then rises. */
class TimerRuleTest
{
    private static final long SECOND_NS = 1_000_000_000;

    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1000]);

    private class Payouts extends TableMachine
    {
        final BufferTable paid = table(1);

        @Override
        protected void apply(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            services().schedule(7, header.clusterTimeNs());
        }

        @Override
        protected void onRefused(
            final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int at,
            final int length, final Reply reply)
        {
            throw new AssertionError(refusal);
        }

        @Override
        protected void applyTimer(final CommandHeader header, final long timerId)
        {
            paid.put(bytes, 0, 1, bytes, 0, bytes.capacity());
        }
    }

    private record State(long payouts, List<Long> digests)
    {
    }

    private static State replay(final int protocol, final Payouts machine)
    {
        final Configuration members = Configuration.ofVoters(1).withProtocol(protocol);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[512]);
        final AppliedListener deaf = (AppliedListener)Proxy.newProxyInstance(
            AppliedListener.class.getClassLoader(), new Class<?>[]{AppliedListener.class}, (self, call, args) -> null);
        try (SegmentedLog log = SegmentedLog.open(
            new ScratchStorage(), LogHarness.config(Durability.ASYNC).segmentLength(64 * 1024), () -> 0))
        {
            append(log, EntryType.CONFIGURATION, payload, members.withStateLimit(500).encode(payload, 0));
            append(log, EntryType.COMMAND, payload, 32);
            appendTimers(log, payload);
            appendTimers(log, payload);
            append(log, EntryType.CONFIGURATION, payload, members.withStateLimit(5000).encode(payload, 0));
            appendTimers(log, payload);
            appendTimers(log, payload);

            final CommandApplier applier = new CommandApplier(log, machine, deaf, 1024);
            applier.start();
            while (applier.appliedIndex() < log.lastIndex())
            {
                applier.apply(log.lastIndex(), 1000);
            }
            final State state = new State(machine.paid.size(), List.of(machine.stateDigest(), applier.engineDigest()));
            applier.stop();
            applier.free();
            return state;
        }
    }

    private static void appendTimers(final SegmentedLog log, final UnsafeBuffer payload)
    {
        new TimerEntryEncoder().wrap(payload, 0).timerLimit(100);
        append(log, EntryType.TIMER, payload, TimerEntryEncoder.BLOCK_LENGTH);
    }

    private static void append(final SegmentedLog log, final int type, final UnsafeBuffer payload, final int length)
    {
        final long index = log.lastIndex() + 1;
        assertTrue(log.append(type, 1, index, index * SECOND_NS, payload, 0, length) > 0);
    }

    /** A machine may put these words into a reply, which the digests cover. */
    @Test
    void shouldRefuseACommandOfAnOldLogInTheWordsOfItsRelease()
    {
        final List<String> words = new ArrayList<>();
        for (final int protocol : new int[]{LogRules.PRESENT - 1, LogRules.PRESENT})
        {
            replay(protocol, new Payouts()
            {
                @Override
                protected void apply(
                    final CommandHeader header, final DirectBuffer buffer, final int at, final int length,
                    final Reply reply)
                {
                    applyTimer(header, 0);
                }

                @Override
                protected void onRefused(
                    final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int at,
                    final int length, final Reply reply)
                {
                    words.add(refusal.getMessage());
                }
            });
        }

        assertEquals("the state would exceed the limit on which the members have agreed: remove rows, or give all " +
            "members more direct memory", words.getFirst());
        assertTrue(words.getLast().contains("memory or disk"), words::toString);
    }

    @Test
    void shouldDoTheWorkOfATimerWhenRoomReturns()
    {
        assertEquals(1, replay(LogRules.PRESENT, new Payouts()).payouts);
    }

    @Test
    void shouldDropARefusedTimerOfAnOldLog()
    {
        final State dropped = replay(LogRules.WITH_TIMED_TERMS, new Payouts()
        {
            @Override
            protected void onEventRefused(
                final RefusedException refusal, final Event event, final long id, final long clusterTimeNs)
            {
            }
        });
        assertEquals(0, dropped.payouts);
        assertEquals(dropped, replay(LogRules.WITH_TIMED_TERMS, new Payouts()));
    }
}
