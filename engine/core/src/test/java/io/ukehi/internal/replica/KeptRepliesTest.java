package io.ukehi.internal.replica;

import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.ReplyMemory;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The memory for the replies that sessions keep, in a cluster of one whose leader commits in the same cycle. */
class KeptRepliesTest
{
    private static final long MS = 1_000_000;
    private static final long TIMEOUT_MS = 2_000;
    private static final int LIMIT = 1_000_000;
    private static final int LONG = 100_000;
    private static final int SHORT = 8;

    private final InMemoryLog log = new InMemoryLog();
    private final InMemoryHardState hardState = new InMemoryHardState();
    private ClientPresence clients = client -> true;
    private Replica replica;
    private long nowNs;
    private int appliedCount;
    private long mostKeptBytes;

    /** Each command says how long its reply is. */
    private final class Sized implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            appliedCount++;
            reply.put(new byte[buffer.getInt(offset)]);
        }
    }

    private void start(final long ownLimit)
    {
        appliedCount = 0;
        final RaftConfig config = new RaftConfig(1, 1).committedTo(log.lastIndex());
        config.newIdentity = 7;
        replica = new Replica(
            config, log, hardState, DoubtStore.NONE,
            SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
            new RecordingSender(1),
            new Sized(), new ReplicaLimits(LONG).withApplyLimit(1000).withPendingLimit(1000)
                .withSessions(new SessionLimits(100, TIMEOUT_MS * MS, 10_000, 4_000_000, 100_000, 0, ownLimit))
                .withPendingLength(100_000), new IgnoringListener());
        replica.start();
    }

    /** Opens the sessions of the clients from 1 on. */
    private void lead(final int clientCount)
    {
        start(LIMIT);
        pass(1_000);
        for (int client = 1; client <= clientCount; client++)
        {
            assertTrue(replica.gate().open(client) > 0);
        }
        pass(1);
    }

    private void pass(final long ms)
    {
        for (int i = 0; i < ms; i++)
        {
            nowNs += MS;
            replica.onCycle(nowNs, nowNs);
            replica.gate().doWork(nowNs, clients);
            replica.doWork();
            mostKeptBytes = Math.max(mostKeptBytes, replica.sessions().memory().keptBytes());
        }
    }

    private SessionState session(final int client)
    {
        return replica.sessions().ofClient(client);
    }

    private long propose(final int client, final long sequence, final long firstUnanswered, final int replyLength)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[SessionGate.payloadLength(Integer.BYTES)]);
        new SessionCommandEntryEncoder().wrap(payload, 0)
            .sessionId(session(client).id()).sequence(sequence).firstUnanswered(firstUnanswered);
        payload.putInt(SessionCommandEntryEncoder.BLOCK_LENGTH, replyLength);
        return replica.gate().propose(client, payload, 0, payload.capacity());
    }

    /** Sends a client's next command, which confirms all before it. Returns whether it is applied. */
    private boolean call(final int client, final int replyLength)
    {
        final long sequence = session(client).lastSequence() + 1;
        propose(client, sequence, sequence, replyLength);
        pass(1);
        return sequence == session(client).lastSequence();
    }

    /** So many clients get a long reply at the same moment, if there is room. */
    private void crowd(final int clientCount)
    {
        for (int client = 1; client <= clientCount; client++)
        {
            propose(client, 1, 1, LONG);
        }
        pass(1);
    }

    /** A further client asks for a session again and again, for longer than sessions live. */
    private void knock()
    {
        for (int i = 0; i < 4 * TIMEOUT_MS / 100; i++)
        {
            replica.gate().open(99);
            pass(100);
        }
    }

    @Test
    void shouldLeaveRoomForAModestClientWhenManyAskAtOnce()
    {
        lead(31);
        assertTrue(call(31, SHORT));
        crowd(30);
        assertEquals(1 + 9, appliedCount);
        assertEquals(Refusal.SESSION_BUSY.code, propose(30, 1, 1, LONG));
        assertEquals(Refusal.SESSION_LIMIT.code, replica.gate().open(99));
        assertTrue(call(31, SHORT));
    }

    @Test
    void shouldExceedTheLimitByOneReplyAtMostAlsoInAReplayWithMoreMemory()
    {
        lead(30);
        IntStream.rangeClosed(1, 30).forEach(client -> assertTrue(call(client, SHORT)));
        IntStream.rangeClosed(1, 30).forEach(client -> assertTrue(propose(client, 2, 2, LONG) > 0));
        pass(1);
        assertEquals(30 + 10, appliedCount);
        assertTrue(mostKeptBytes < LIMIT + LONG, mostKeptBytes + " bytes");

        start(Long.MAX_VALUE);
        pass(10);
        assertEquals(30 + 10, appliedCount);
    }

    @Test
    void shouldEndSessionsThatConfirmNothingOnlyWhenSomebodyNeedsTheirMemory()
    {
        lead(9);
        crowd(9);
        pass(4 * TIMEOUT_MS);
        assertEquals(9, replica.sessions().count());

        assertEquals(Refusal.SESSION_LIMIT.code, replica.gate().open(99));
        pass(TIMEOUT_MS / 2);
        assertEquals(9, replica.sessions().count(), "no session ends before its timeout");
        for (int i = 0; i < 3 * TIMEOUT_MS / 100 && null != session(1); i++)
        {
            // It cannot renew its session by asking for it. A refusal would tell it that the session is gone.
            assertEquals(SessionGate.DONE, replica.gate().open(1));
            pass(100);
        }
        assertNull(session(1));
        assertTrue(replica.gate().open(99) > 0);
    }

    @Test
    void shouldKeepASessionWhoseReplyTheMemberHoldsBack()
    {
        clients = new ClientPresence()
        {
            @Override
            public boolean isPresent(final long clientId)
            {
                return true;
            }

            @Override
            public boolean isWaitingForOthers(final long clientId)
            {
                return 1 == clientId;
            }
        };
        lead(9);
        crowd(9);
        knock();
        assertNull(session(2));
        assertEquals(1, session(1).clientId());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepASessionThatHasConfirmedItsReply(final boolean isByRepeatedCommand)
    {
        lead(9);
        assertTrue(propose(1, 1, 1, LONG / 2) > 0);
        pass(1);
        assertTrue(propose(1, 2, 1, SHORT) > 0);
        pass(1);
        if (isByRepeatedCommand)
        {
            assertEquals(SessionGate.DONE, propose(1, 2, 2, SHORT));
        }
        else
        {
            assertTrue(replica.gate().confirm(1, session(1).id(), 3));
        }
        final long lastIndex = log.lastIndex();
        pass(1);
        assertEquals(lastIndex, log.lastIndex(), "it costs no entry while there is room");

        IntStream.rangeClosed(2, 9).forEach(client -> call(client, LONG));
        knock();
        assertTrue(session(1).keptBytesFrom(0) < ReplyMemory.FEW_BYTES);
        assertEquals(0, replica.unapplied().size(), "the entry that releases replies takes no place in the list");
    }

    @Test
    void shouldWriteFewEntriesInVainForAClientThatSendsItsWindowAgainAndAgain()
    {
        lead(1);
        final long firstIndex = log.lastIndex();
        while (appliedCount < 2_000)
        {
            final long firstUnanswered = session(1).lastSequence() + 1;
            long sequence = firstUnanswered;
            while (sequence <= 2_000 && propose(1, sequence, firstUnanswered, 20_000) >= 0)
            {
                sequence++;
            }
            pass(1);
        }
        assertTrue(log.lastIndex() - firstIndex < 2_000 + 300, log.lastIndex() - firstIndex + " entries");
    }

    @Test
    void shouldGiveUpTheMemoryOfConfirmedReplies()
    {
        lead(50);
        IntStream.rangeClosed(1, 50).forEach(client -> assertTrue(call(client, LONG) && call(client, SHORT)));
        final long bytes = IntStream.rangeClosed(1, 50).map(client -> session(client).replyBuffer().capacity()).sum();
        assertTrue(bytes <= LIMIT, bytes + " bytes");
    }
}
