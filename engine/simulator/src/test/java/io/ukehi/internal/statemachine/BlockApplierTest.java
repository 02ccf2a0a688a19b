package io.ukehi.internal.statemachine;

import io.ukehi.codecs.entry.SessionOpenEntryEncoder;
import io.ukehi.internal.bounded.RecordRing;
import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.log.LogHarness;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Blocks;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Findings;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.log.Durability;
import io.ukehi.sim.Violation;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Applies random blocks entry by entry, and again in runs. Both members must see and tell the same. The log also has
 * what a leader seldom or never writes, such as gaps, repetitions and commands beyond the limits.
 */
class BlockApplierTest
{
    private static final int[] TYPES = {
        EntryType.SESSION_COMMAND, EntryType.SESSION_COMMAND, EntryType.KEYED_COMMAND, EntryType.NEXT_NUMBER_COMMAND,
        EntryType.COMMAND};

    // The last byte of a command says what it does.
    private static final int THROW = 0;
    private static final int CLOSE = 1;
    private static final int FILL_SNAPSHOT = 2;
    private static final int WRAP_REPLY = 3;
    private static final int ACTIONS = 60;

    @Test
    void shouldReachTheSameStateAndTellTheSameWhereverRunsEnd()
    {
        int inRuns = 0;
        for (long seed = 1; seed <= 30; seed++)
        {
            inRuns += compare(seed);
        }
        assertTrue(inRuns > 1000, "only " + inRuns + " commands have continued a run");
    }

    /** For the hunt of planted faults. */
    static void simulate(final long seed)
    {
        try
        {
            compare(seed);
        }
        catch (final AssertionError difference)
        {
            throw new Violation("the end of a run changes nothing: " + difference.getMessage(), difference);
        }
    }

    /** Returns the number of commands that have continued a run. */
    private static int compare(final long seed)
    {
        try (SegmentedLog log = SegmentedLog.open(
            new ScratchStorage(), LogHarness.config(Durability.ASYNC).segmentLength(64 * 1024), () -> 0);
            Member single = new Member(log, 0 == seed % 2, 1);
            Member inRuns = new Member(log, 0 == seed % 2, 0 == seed % 3 ? 7 : 1000))
        {
            final Writer writer = new Writer(log, single, new SplittableRandom(seed));
            writer.write();
            inRuns.skip(writer.skipped);
            inRuns.catchUp();

            assertEquals(0, single.continued);
            assertIterableEquals(single.calls, inRuns.calls, "seed " + seed);
            assertIterableEquals(single.told, inRuns.told, "seed " + seed);
            assertIterableEquals(single.summed, inRuns.summed, "seed " + seed);
            assertEquals(single.applier.appliedBytes(), inRuns.applier.appliedBytes());
            assertEquals(
                single.applier.sessions().memory().keptBytes(), inRuns.applier.sessions().memory().keptBytes());
            return inRuns.continued;
        }
    }

    /** Writes the log, and lets one member apply each entry at once. */
    private static final class Writer
    {
        private final UnsafeBuffer payload = new UnsafeBuffer(new byte[512]);
        private final List<SkippedCall> skipped = new ArrayList<>();
        private final SegmentedLog log;
        private final Member member;
        private final SplittableRandom random;
        private long term = 1;
        private long token;
        private long timeNs = 1;

        Writer(final SegmentedLog log, final Member member, final SplittableRandom random)
        {
            this.log = log;
            this.member = member;
            this.random = random;
        }

        void write()
        {
            append(EntryType.CONFIGURATION, Configuration.ofVoters(1).withProtocol(LogRules.PRESENT)
                .withHeapLimits(10, random.nextInt(4_000, 40_000)).withKeys(new KeyTerms(1 << 20, 1_000_000))
                .encode(payload, 0));
            final Sessions sessions = member.applier.sessions();
            while (log.lastIndex() < 500)
            {
                if (sessions.count() < 2 || 0 == random.nextInt(8))
                {
                    open();
                }
                burst(sessions.at(random.nextInt(sessions.count())), TYPES[random.nextInt(TYPES.length)]);
            }
        }

        private void open()
        {
            new SessionOpenEntryEncoder().wrap(payload, 0).clientId(log.lastIndex()).timeoutNs(3).sessionLimit(100)
                .replyLimit(random.nextInt(4, 60)).replyBytesLimit(random.nextInt(1000, 20_000)).pushRetention(0);
            final int length = SessionOpenEntryEncoder.BLOCK_LENGTH;
            final int end = new SenderClaim("name" + random.nextInt(9), "", log.lastIndex(), 0).write(payload, length);
            final boolean isNamed = random.nextBoolean();
            append(isNamed ? EntryType.SENDER_OPEN : EntryType.SESSION_OPEN, isNamed ? end : length);
        }

        private void burst(final SessionState session, final int type)
        {
            term += seldom(8);
            token += seldom(8);
            timeNs += seldom(8);
            final List<byte[]> bodies = new ArrayList<>();
            for (int left = random.nextInt(1, 30); left > 0; left--)
            {
                final byte[] body = new byte[random.nextInt(3, 24)];
                body[0] = (byte)(1 - seldom(70));
                body[CommandLayout.KEY_OFFSET] = (byte)random.nextInt();
                body[body.length - 1] = (byte)random.nextInt(ACTIONS);
                bodies.add(body);
            }
            final long next = session.lastSequence() + 1;
            final long sequence = next + seldom(12) - random.nextInt(5) * seldom(6);
            final long confirmed = next + 5 * seldom(8) - random.nextInt(5);
            final PayloadRun block = Blocks.of(type, session.id() + seldom(20), sequence, confirmed, bodies);
            assertTrue(log.append(type, term, token + 1, timeNs, block) > 0);
            token += block.count();
            if (1 == seldom(4))
            {
                final long index = log.lastIndex() - random.nextInt(block.count());
                skipped.add(new SkippedCall(index, SkippedCall.ALL, log.frameCrcAt(index)));
                member.skip(skipped);
            }
            member.catchUp();
            assertTrue(sequence <= next || session.lastSequence() < next, "a session takes only its next command");
            if (1 == seldom(10))
            {
                append(type, random.nextInt(1, 16));
            }
        }

        private int seldom(final int odds)
        {
            return 0 == random.nextInt(odds) ? 1 : 0;
        }

        private void append(final int type, final int length)
        {
            assertTrue(log.append(type, term, ++token, timeNs, payload, 0, length) > 0);
            member.catchUp();
        }
    }

    private static final class Member implements StateMachine, AppliedListener, EntryWatcher, AutoCloseable
    {
        /** What the state machine and the checks have seen, and what the clients were told. */
        private final List<List<Object>> calls = new ArrayList<>();
        private final List<List<Object>> told = new ArrayList<>();
        private final List<Integer> summed = new ArrayList<>();
        private final SegmentedLog log;
        private final CommandApplier applier;
        private final boolean isFrozen;
        private final int maxEntries;
        private Services services;
        private boolean isSnapshotFull;
        private int continued;

        Member(final SegmentedLog log, final boolean isFrozen, final int maxEntries)
        {
            this.maxEntries = maxEntries;
            this.isFrozen = isFrozen;
            this.log = log;
            applier = new CommandApplier(log, this, this, 1024);
            applier.watchBy(this);
            applier.start();
            applier.frozen(isFrozen);
        }

        void skip(final List<SkippedCall> ofOperator)
        {
            applier.failedCalls().follow(new Findings(), ofOperator);
        }

        void catchUp()
        {
            while (applier.appliedIndex() < log.lastIndex())
            {
                isSnapshotFull = false;
                applier.apply(log.lastIndex(), maxEntries);
                if (null != applier.undecidedFailure())
                {
                    calls.add(List.of("paused", applier.appliedIndex()));
                    applier.onFailureDecided();
                }
            }
        }

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            calls.add(List.of("command", header.index(), header.term(), header.fencingToken(), header.clusterTimeNs(),
                header.sessionId(), header.correlationId(), length, isSnapshotFull));
            final int action = buffer.getByte(at + length - 1);
            if (THROW == action)
            {
                throw new IllegalArgumentException("this command fails");
            }
            if (CLOSE == action)
            {
                services.close(header.sessionId());
            }
            isSnapshotFull = isFrozen && FILL_SNAPSHOT == action;
            if (WRAP_REPLY == action)
            {
                reply.buffer(0).wrap(new byte[1024]);
            }
            reply.put(new UnsafeBuffer(new byte[10 * action]), 0, 10 * action);
        }

        @Override
        public boolean undoCallback()
        {
            return true;
        }

        @Override
        public boolean isAppliedDuringSnapshot()
        {
            return !isSnapshotFull;
        }

        @Override
        public void onNewTerm(final CommandHeader header)
        {
            calls.add(List.of("term", header.index()));
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs)
        {
            calls.add(List.of("closed", sessionId));
        }

        @Override
        public void onEntry(final long index)
        {
            calls.add(List.of("entry", index, applier.engineDigest()));
        }

        @Override
        public void onReplies(final RecordRing replies, final long first, final int count)
        {
            for (long sequence = first; sequence < first + count; sequence++)
            {
                summed.add(replies.length(sequence));
            }
        }

        @Override
        public void onApplied(final EntryHeader header, final DirectBuffer reply, final int offset, final int length)
        {
            calls.add(List.of("applied", header.index(), length));
        }

        @Override
        public void onReplies(final SessionState session, final long first, final int count)
        {
            continued += count - 1;
            for (int i = 0; i < count; i++)
            {
                told.add(List.of("reply", session.id(), first + i, session.verdict(first + i),
                    session.replyIndex(first) + i, session.replyToken(first) + i, session.replyLength(first + i)));
            }
        }

        @Override
        public void onRepeated(final SessionState session, final long sequence)
        {
            told.add(List.of("again", session.id(), sequence, session.verdict(sequence)));
        }

        @Override
        public void onNotTaken(final SessionState session, final long sequence)
        {
            told.add(List.of("not taken", session.id(), sequence));
        }

        @Override
        public void onShutOut(final SessionState session)
        {
            told.add(List.of("shut out", session.id(), session.lastSequence()));
        }

        @Override
        public void onMalformed(final long index, final long term, final int payloadLength)
        {
            calls.add(List.of("malformed", index));
        }

        @Override
        public void onTimers()
        {
        }

        @Override
        public void onReported(final Throwable problem)
        {
            throw new AssertionError(problem);
        }

        @Override
        public void close()
        {
            applier.stop();
            applier.free();
        }
    }
}
