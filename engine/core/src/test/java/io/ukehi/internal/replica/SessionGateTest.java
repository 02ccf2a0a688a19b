package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Blocks;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sessions of a cluster of one, whose leader commits what it takes in the same cycle. */
class SessionGateTest
{
    private static final long MS = 1_000_000;
    private static final long ALICE = 1001;
    private static final long BOB = 1002;
    private static final long TIMEOUT = 2_000 * MS;

    private final InMemoryLog log = new InMemoryLog();
    private final InMemoryHardState hardState = new InMemoryHardState();
    private final List<String> told = new ArrayList<>();
    private final Set<Long> present = new HashSet<>();
    private final Counter counter = new Counter();
    private int pendingLimit = 100;
    private int pendingLength = 100_000;
    private long nowNs;
    private int replyLength = Long.BYTES;
    private SessionLimits limits = new SessionLimits(2, TIMEOUT, 4, 1000, 100);
    private Replica replica;

    /** Counts, answers with the count, and hears of sessions. */
    private final class Counter implements StateMachine
    {
        private long count;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            reply.buffer(replyLength).putLong(0, ++count);
            reply.length(replyLength);
        }

        @Override
        public void onSessionOpened(final long sessionId, final long clusterTimeNs)
        {
            told.add("machine: opened");
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs)
        {
            told.add("machine: closed");
        }
    }

    private final class Told extends IgnoringListener
    {
        @Override
        public void onRecovered()
        {
            told.add("recovered");
        }

        @Override
        public void onCommitted(
            final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
            final boolean isProposedHere)
        {
            told.add("reply " + header.correlationId() + ": " + reply.getLong(offset));
        }

        @Override
        public void onSuperseded(final long sessionId, final long correlationId)
        {
            told.add("superseded " + correlationId);
        }

        @Override
        public void onAbandoned(final long sessionId, final long correlationId)
        {
            told.add("abandoned " + correlationId);
        }

        @Override
        public void onMalformed(final long index, final long term, final int payloadLength)
        {
            told.add("malformed");
        }

        @Override
        public void onSessionOpened(final long clientId, final SessionState session)
        {
            told.add("opened " + clientId);
        }

        @Override
        public void onSessionClosed(final SessionState session, final boolean isExpired)
        {
            told.add((isExpired ? "expired " : "closed ") + session.clientId());
        }

        @Override
        public void onRepeated(final SessionState session, final long sequence)
        {
            told.add("again " + sequence + ": " + session.replyBuffer().getLong(session.replyOffset(sequence)));
        }

        @Override
        public void onNotTaken(final SessionState session, final long sequence)
        {
            told.add("not taken " + sequence);
        }

        @Override
        public void onUnknownSession(final long sessionId, final long sequence)
        {
            told.add("unknown session " + sequence);
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            told.add("refused " + reason);
        }
    }

    @BeforeEach
    void lead()
    {
        start(0);
        awaitLeadership();
    }

    private void start(final long committed)
    {
        counter.count = 0;
        replica = new Replica(
            new RaftConfig(1, 1).committedTo(committed), log, hardState,
            DoubtStore.NONE,
            SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
            new RecordingSender(1), counter,
            new ReplicaLimits(100_000).withApplyLimit(1000).withPendingLimit(pendingLimit).withSessions(limits)
                .withPendingLength(pendingLength),
            new Told());
        replica.start();
    }

    private void awaitLeadership()
    {
        while (Role.LEADER != replica.raft().role())
        {
            cycle();
        }
        cycle();
        told.clear();
    }

    private void cycle()
    {
        nowNs += MS;
        replica.onCycle(nowNs, nowNs);
        replica.gate().doWork(nowNs, present::contains);
        replica.doWork();
    }

    private void pass(final long ms)
    {
        for (int i = 0; i < ms; i++)
        {
            cycle();
        }
    }

    /** Older versions stop at an unknown type, and would drop a name after a known one. */
    @Test
    void shouldGiveAnEntryWithANameItsOwnType()
    {
        final ClientIdentity shop = new ClientIdentity("shop", ClientIdentity.Role.WRITE);
        final long plainIndex = open(ALICE);
        final long namedIndex = replica.gate().open(BOB, shop);
        cycle();
        assertEquals(shop, replica.gate().ownerOf(BOB));
        assertEquals(EntryType.SESSION_OPEN, typeAt(plainIndex));
        assertEquals(EntryType.NAMED_SESSION_OPEN, typeAt(namedIndex));
    }

    private int typeAt(final long index)
    {
        final EntryCursor cursor = log.newCursor();
        log.read(index, index, 1024, cursor);
        assertTrue(cursor.next());
        return cursor.type();
    }

    private long open(final long clientId)
    {
        present.add(clientId);
        assertTrue(replica.gate().open(clientId) > 0);
        cycle();
        told.clear();
        return replica.sessions().ofClient(clientId).id();
    }

    private long propose(
        final long clientId, final long sessionId, final long sequence, final long firstUnanswered, final int length)
    {
        return replica.gate().propose(clientId, command(sessionId, sequence, firstUnanswered, length), 0, 24 + length);
    }

    private static UnsafeBuffer command(
        final long sessionId, final long sequence, final long firstUnanswered, final int length)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[24 + length]);
        payload.putLong(0, sessionId, LITTLE_ENDIAN);
        payload.putLong(8, sequence, LITTLE_ENDIAN);
        payload.putLong(16, firstUnanswered, LITTLE_ENDIAN);
        return payload;
    }

    private long propose(final long sessionId, final long sequence)
    {
        return propose(ALICE, sessionId, sequence, sequence, 8);
    }

    @Test
    void shouldTellTheClientAndTheStateMachineWhenASessionOpens()
    {
        final long index = replica.gate().open(ALICE);
        cycle();
        assertEquals(List.of("machine: opened", "opened 1001"), told);
        assertEquals(index, replica.sessions().ofClient(ALICE).id());
        assertEquals(SessionGate.DONE, replica.gate().open(ALICE));
        assertEquals(List.of("machine: opened", "opened 1001", "opened 1001"), told);
    }

    @Test
    void shouldApplyACommandOnceHoweverOftenItIsSent()
    {
        final long session = open(ALICE);
        assertTrue(propose(session, 1) > 0);
        assertEquals(SessionGate.DONE, propose(session, 1), "it is in flight");
        cycle();
        assertEquals(SessionGate.DONE, propose(session, 1));
        assertTrue(propose(session, 2) > 0);
        cycle();
        assertEquals(SessionGate.DONE, propose(session, 2));
        assertEquals(SessionGate.DONE, propose(session, 1), "the client has said that it has the reply");
        assertEquals(List.of("reply 1: 1", "again 1: 1", "reply 2: 2", "again 2: 2"), told);
        assertEquals(2, counter.count);
    }

    @Test
    void shouldAdmitNoMoreOfABlockThanOneByOneAndLetOnlyAFifthWait()
    {
        for (long seed = 1; seed <= 60; seed++)
        {
            final int alone = new SessionGateTest().admitted(seed, 1);
            final int together = new SessionGateTest().admitted(seed, 300);
            assertTrue(together <= alone && 5 * together >= 4 * alone, together + " of " + alone + ", seed " + seed);
        }
    }

    @Test
    void shouldLetABlockWaitWholeWhileItsSessionHasMuchInFlight()
    {
        limits = new SessionLimits(2, TIMEOUT, 45, 60_000, 60_000);
        lead();
        final long session = open(ALICE);
        assertTrue(replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, run(session, 1, new int[40])) > 0);
        final PayloadRun block = Blocks.of(
            EntryType.SESSION_COMMAND, session, 41, 1, Collections.nCopies(10, new byte[0]));

        assertEquals(Refusal.BACK_PRESSURED.code, replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, block));
        assertEquals(40, replica.pendingCount());

        // Now only the client can make room, so waiting would not help.
        pass(3);
        assertTrue(replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, block) > 0);
        assertEquals(5, block.count());
    }

    /** Offers a burst under random limits. Returns the number of admitted commands. */
    private int admitted(final long seed, final int maxRunCount)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        limits = new SessionLimits(2, TIMEOUT, random.nextInt(1, 600), random.nextInt(1, 60_000),
            random.nextInt(1, 12_000), 0, random.nextInt(1000, 80_000));
        pendingLimit = random.nextInt(1, 1200);
        pendingLength = random.nextInt(1, 50_000);
        replyLength = 100;
        lead();
        final long session = open(ALICE);
        final long tokenBefore = log.lastToken();
        final PayloadRun run = run(session, 1, random.ints(300, 0, 40).toArray());
        int count = 0;
        long result;
        do
        {
            run.limit(maxRunCount);
            result = replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, run);
            count += result > 0 ? run.count() : 0;
        }
        while (result > 0 && run.next(run.count()));
        assertEquals(count, replica.pendingCount());
        assertEquals(tokenBefore + count, log.lastToken());
        pass(3);
        assertEquals(0, replica.pendingCount());
        replica.stop();
        replica.free();
        return count;
    }

    private static PayloadRun run(final long sessionId, final long firstSequence, final int... lengths)
    {
        return Blocks.of(EntryType.SESSION_COMMAND, sessionId, firstSequence, firstSequence,
            Arrays.stream(lengths).mapToObj(byte[]::new).toList());
    }

    @Test
    void shouldTakeOnlyThePartOfARunThatTheLogHasRoomFor()
    {
        final PayloadRun run = run(open(ALICE), 1, 8, 8, 8);
        final long tokenBefore = log.lastToken();
        log.room(2);
        assertTrue(replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, run) > 0);
        assertEquals(2, run.count());
        run.next(2);
        assertEquals(Refusal.BACK_PRESSURED.code, replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, run));
        log.ampleRoom();
        assertTrue(replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, run) > 0);
        assertEquals(tokenBefore + 3, log.lastToken());
        cycle();
        assertEquals(List.of("reply 1: 1", "reply 2: 2", "reply 3: 3"), told);
    }

    @Test
    void shouldAbandonEachCommandOfARun()
    {
        replica.gate().propose(ALICE, EntryType.SESSION_COMMAND, run(open(ALICE), 1, 8, 8, 8));
        replica.stop();
        assertEquals(List.of("abandoned 1", "abandoned 2", "abandoned 3"), told);
    }

    /** The gate drops repetitions, so this test bypasses it to append one. */
    @Test
    void shouldApplyACommandOnceWhenItIsCommittedTwice()
    {
        final long session = open(ALICE);
        final UnsafeBuffer command = command(session, 1, 1, 8);
        assertTrue(propose(session, 1) > 0);
        final long secondIndex = replica.raft().propose(EntryType.SESSION_COMMAND, command, 0, command.capacity());
        cycle();
        assertEquals(secondIndex, replica.appliedIndex());
        assertEquals(List.of("reply 1: 1", "again 1: 1"), told);
        assertEquals(1, counter.count);
    }

    @Test
    void shouldAnswerWithTheSameReplyWhenTheNodeWasStartedAgain()
    {
        final long session = open(ALICE);
        propose(session, 1);
        cycle();
        start(log.lastIndex());
        pass(1);
        awaitLeadership();
        assertEquals(SessionGate.DONE, propose(session, 1));
        assertEquals(List.of("again 1: 1"), told);
        assertEquals(1, counter.count);
        assertTrue(propose(session, 2) > 0);
    }

    @Test
    void shouldTakeNothingOfASessionBeforeWhatCameBeforeTheTermIsApplied()
    {
        final long session = open(ALICE);
        start(0);
        assertEquals(Refusal.RECOVERING.code < 0, propose(session, 1) < 0);
        nowNs += 10_000 * MS;
        replica.onCycle(nowNs, nowNs);
        while (Role.LEADER != replica.raft().role())
        {
            nowNs += MS;
            replica.onCycle(nowNs, nowNs);
            replica.raft().doTimers();
        }
        assertEquals(Refusal.BACK_PRESSURED.code, propose(session, 1), "the table is empty yet");
        assertEquals(Refusal.BACK_PRESSURED.code, replica.gate().open(BOB));
        assertFalse(replica.gate().confirm(ALICE, session, 1));
        cycle();
        cycle();
        assertTrue(propose(session, 1) > 0);
    }

    @Test
    void shouldRefuseACommandWhenOneBeforeItIsMissing()
    {
        final long session = open(ALICE);
        assertEquals(Refusal.OUT_OF_ORDER.code, propose(ALICE, session, 2, 1, 8));
        assertTrue(propose(ALICE, session, 1, 1, 8) > 0);
        assertTrue(propose(ALICE, session, 2, 1, 8) > 0);
        assertEquals(Refusal.OUT_OF_ORDER.code, propose(ALICE, session, 4, 1, 8));
    }

    @Test
    void shouldRefuseWhoUsesTheSessionOfAnother()
    {
        final long session = open(ALICE);
        final long last = log.lastIndex();
        assertEquals(Refusal.FORGED.code, propose(BOB, session, 1, 1, 8));
        assertEquals(Refusal.MALFORMED.code, propose(ALICE, -1, 1, 1, 8));
        assertEquals(Refusal.MALFORMED.code, propose(ALICE, session, 0, 0, 8));
        assertEquals(Refusal.MALFORMED.code, propose(ALICE, session, 1, 2, 8));
        assertEquals(Refusal.NO_SESSION.code, propose(ALICE, session - 1, 1, 1, 8));
        assertEquals(Refusal.NOT_LEADER.code, propose(ALICE, last + 1000, 1, 1, 8), "it may be a later leader's");
        assertEquals(last, log.lastIndex());
    }

    @Test
    void shouldTakeNoMoreThanASessionMayHaveInFlight()
    {
        final long session = open(ALICE);
        assertTrue(propose(ALICE, session, 1, 1, 99) > 0);
        assertEquals(Refusal.BACK_PRESSURED.code, propose(ALICE, session, 2, 1, 2), "more bytes than 100");
        cycle();
        for (int sequence = 2; sequence <= 4; sequence++)
        {
            assertTrue(propose(ALICE, session, sequence, 1, 2) > 0);
        }
        cycle();
        assertEquals(Refusal.SESSION_BUSY.code, propose(ALICE, session, 5, 1, 2), "more replies than 4");
        assertTrue(propose(ALICE, session, 5, 2, 2) > 0);
        assertTrue(propose(BOB, open(BOB), 1, 1, 2) > 0, "another has its own room");
    }

    @Test
    void shouldHoldASessionBackThatHasMoreThanItsShareWhileRoomIsScarce()
    {
        pendingLimit = 8;
        start(0);
        awaitLeadership();
        final long alice = open(ALICE);
        final long bob = open(BOB);
        for (int sequence = 1; sequence <= 4; sequence++)
        {
            assertTrue(propose(ALICE, alice, sequence, 1, 2) > 0, "while there is room for all, nobody is greedy");
        }
        assertTrue(propose(BOB, bob, 1, 1, 2) > 0);
        assertTrue(propose(BOB, bob, 2, 1, 2) > 0);
        assertTrue(propose(BOB, bob, 3, 1, 2) > 0, "an eighth for each of two, twice");
        assertEquals(Refusal.BACK_PRESSURED.code, propose(BOB, bob, 4, 1, 2), "more than his share of the second half");
        cycle();
        assertTrue(propose(BOB, bob, 4, 1, 2) > 0);
    }

    @Test
    void shouldHoldASessionBackThatHasMoreThanItsShareOfTheBytes()
    {
        pendingLength = 260;
        start(0);
        awaitLeadership();
        final long alice = open(ALICE);
        final long bob = open(BOB);
        assertTrue(propose(ALICE, alice, 1, 1, 90) > 0);
        assertTrue(propose(BOB, bob, 1, 1, 40) > 0);
        assertEquals(Refusal.BACK_PRESSURED.code, propose(ALICE, alice, 2, 1, 2));
        assertTrue(propose(BOB, bob, 2, 1, 40) > 0, "who has less than a quarter may have more");
        assertEquals(Refusal.BACK_PRESSURED.code, propose(BOB, bob, 3, 1, 2));
        cycle();
        assertTrue(propose(ALICE, alice, 2, 1, 90) > 0);
    }

    @Test
    void shouldWriteOneEntryForARepeatedRequestForASession()
    {
        final long index = replica.gate().open(ALICE);
        assertEquals(SessionGate.DONE, replica.gate().open(ALICE));
        assertEquals(index + 1, replica.gate().open(BOB), "the repetition takes neither an entry nor a place");
    }

    @Test
    void shouldOpenNoMoreSessionsThanThereMayBe()
    {
        open(ALICE);
        assertTrue(replica.gate().open(BOB) > 0);
        assertEquals(Refusal.SESSION_LIMIT.code, replica.gate().open(1003), "counting the one that is in flight");
        cycle();
        replica.gate().close(BOB, false);
        cycle();
        assertTrue(replica.gate().open(1003) > 0);
    }

    @Test
    void shouldKeepSomeSessionsForOperators()
    {
        open(ALICE);
        open(BOB);
        assertEquals(
            Refusal.SESSION_LIMIT.code, replica.gate().open(1, new ClientIdentity("shop", ClientIdentity.Role.WRITE)));
        for (int id = 1; id <= SessionLimits.OPERATOR_SESSIONS + 1; id++)
        {
            replica.gate().open(id, new ClientIdentity("operator", ClientIdentity.Role.ADMIN));
            cycle();
        }
        assertEquals(2 + SessionLimits.OPERATOR_SESSIONS, replica.sessions().count());
    }

    @Test
    void shouldEndASessionWhenItsClientClosesIt()
    {
        final long session = open(ALICE);
        replica.gate().close(ALICE, false);
        propose(session, 1);
        cycle();
        assertEquals(List.of("machine: closed", "closed 1001", "unknown session 1"), told);
        assertEquals(Refusal.NO_SESSION.code, propose(session, 1));
        assertEquals(SessionGate.DONE, replica.gate().close(ALICE, false));
        assertEquals(0, counter.count);
    }

    @Test
    void shouldKeepASessionAliveWhileItsClientIsThere()
    {
        final long session = open(ALICE);
        open(BOB);
        present.remove(BOB);
        pass(3_000);
        assertEquals(List.of("machine: closed", "expired 1002"), told);
        assertNotNull(replica.sessions().get(session));
        final long before = log.lastIndex();
        pass(5_000);
        assertTrue(log.lastIndex() - before <= 11, "a quarter of the timeout apart: " + (log.lastIndex() - before));
        present.clear();
        pass(3_000);
        assertNull(replica.sessions().get(session));
        final long last = log.lastIndex();
        pass(3_000);
        assertEquals(last, log.lastIndex(), "nothing to be kept, nothing written");
    }

    @Test
    void shouldKeepASessionAliveWhileTheLeaderCannotCommit()
    {
        final long session = open(ALICE);
        open(BOB);
        present.remove(BOB);
        log.holdFlushes(true);
        pass(5_000);
        log.holdFlushes(false);
        log.completeFlush();
        pass(100);

        assertEquals(List.of("machine: closed", "expired 1002"), told);
        assertNotNull(replica.sessions().get(session));
    }

    @Test
    void shouldWriteNoMoreKeepAlivesWhileTheLeaderCannotCommit()
    {
        open(ALICE);
        log.holdFlushes(true);
        replica.gate().open(BOB, new ClientIdentity("shop", ClientIdentity.Role.WRITE));
        final long before = log.lastIndex();
        pass(5_000);

        assertEquals(10, log.lastIndex() - before, 1, "a quarter of the timeout apart");
    }

    @ParameterizedTest
    @CsvSource({"600, 7600", "600, 8500", "600, 9400", "6000, 7600", "6000, 8500", "6000, 9400"})
    void shouldRenewTheSessionOfAClientThatReturnsLateWhileCommitsAreSlow(final int flushMs, final int returnMs)
    {
        leadWithLongTimeout();
        final long session = open(ALICE);
        // A client that stays away makes the leader write an entry in each round.
        open(BOB);
        present.clear();

        passWithSlowFlushes(13_000 + flushMs, flushMs, ms ->
        {
            if (returnMs == ms)
            {
                present.add(ALICE);
            }
        });
        assertNotNull(replica.sessions().get(session));
    }

    @ParameterizedTest
    @ValueSource(ints = {8_000, 8_500, 9_000})
    void shouldRepeatARenewalThatFoundNoRoomWhileCommitsAreSlow(final int crowdedMs)
    {
        leadWithLongTimeout();
        final long alice = open(ALICE);
        final long bob = open(BOB);

        // Commands let the cluster's time pass, and keep commits behind. At first they take all room in the log.
        passWithSlowFlushes(13_000, 600, ms ->
        {
            log.ampleRoom();
            if (0 == ms % 300)
            {
                final long sequence = ms / 300 + 1;
                assertTrue(propose(BOB, bob, sequence, Math.max(1, sequence - 3), 2) > 0);
            }
            if (ms < crowdedMs)
            {
                log.room(0);
            }
        });
        assertNotNull(replica.sessions().get(alice));
    }

    private void leadWithLongTimeout()
    {
        limits = new SessionLimits(2, 10_000 * MS, 4, 1000, 100);
        start(log.lastIndex());
        awaitLeadership();
    }

    private void passWithSlowFlushes(final int totalMs, final int flushMs, final IntConsumer beforeCycle)
    {
        log.holdFlushes(true);
        final Queue<Long> flushEndsNs = new ArrayDeque<>();
        for (int ms = 0; ms < totalMs; ms++)
        {
            final long lastIndex = log.lastIndex();
            beforeCycle.accept(ms);
            cycle();
            if (log.lastIndex() > lastIndex)
            {
                flushEndsNs.add(nowNs + flushMs * MS);
            }
            if (flushEndsNs.remove(nowNs))
            {
                assertTrue(log.completeOldestFlush());
            }
        }
    }
}
