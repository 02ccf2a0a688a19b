package io.ukehi.internal.replica;

import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.raft.Messages.voteReply;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One replica on a log in memory; its peers are messages of the test. */
abstract class ReplicaHarness
{
    static final long MS = 1_000_000;
    static final long SESSION = 7;
    final InMemoryLog log = new InMemoryLog();
    final InMemoryHardState hardState = new InMemoryHardState();
    final RecordingSender sender = new RecordingSender(1);
    SnapshotStore store;
    final Machine machine = new Machine();
    final Told told = new Told();
    int applyLimit = 1000;
    int pendingLimit = 1000;
    long nowNs;
    Replica replica;

    /** Answers with the command and its index; remembers what it was told. */
    static final class Machine implements StateMachine
    {
        final List<String> calls = new ArrayList<>();
        String poison = "none";
        SnapshotTask snapshotTask;
        /** The timers that each command sets. They are due at once. */
        int timerCount;
        private Services services;

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
            calls.add("start");
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            final String text = buffer.getStringWithoutLengthAscii(offset, length);
            if (poison.equals(text))
            {
                throw new IllegalStateException("poison");
            }
            calls.add(text);
            for (int id = 0; id < timerCount; id++)
            {
                services.schedule(id, 0);
            }
            final byte[] answer = (text + "@" + header.index()).getBytes(StandardCharsets.US_ASCII);
            reply.put(new UnsafeBuffer(answer), 0, answer.length);
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return snapshotTask;
        }

        @Override
        public void onStop()
        {
            calls.add("stop");
        }
    }

    /** Writes down what the node would be told. */
    static final class Told extends IgnoringListener
    {
        final List<String> ends = new ArrayList<>();
        final List<String> roles = new ArrayList<>();
        final List<String> reports = new ArrayList<>();
        Runnable beforeAbandoned = () -> {};

        @Override
        public void onReported(final Throwable problem)
        {
            reports.add(problem.getMessage());
        }

        @Override
        public void onRecovered()
        {
            roles.add("recovered");
        }

        @Override
        public boolean wantsEachCommand()
        {
            return false;
        }

        @Override
        public void onCommitted(
            final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
            final boolean isProposedHere)
        {
            assertEquals(0 == header.correlationId() ? 0 : SESSION, header.sessionId());
            ends.add(header.correlationId() + " " + reply.getStringWithoutLengthAscii(offset, length) +
                (isProposedHere ? " mine" : ""));
        }

        @Override
        public void onSuperseded(final long sessionId, final long correlationId)
        {
            assertEquals(SESSION, sessionId);
            ends.add(correlationId + " superseded");
        }

        @Override
        public void onQuery(
            final long clientId,
            final long correlationId,
            final QueryCode code,
            final long index,
            final DirectBuffer reply,
            final int offset,
            final int length)
        {
            ends.add("query " + correlationId + " " + code + (QueryCode.ANSWERED == code ?
                " at " + index + ": " + reply.getStringWithoutLengthAscii(offset, length) : ""));
        }

        @Override
        public void onAbandoned(final long sessionId, final long correlationId)
        {
            beforeAbandoned.run();
            ends.add(correlationId + " abandoned");
        }

        @Override
        public void onMalformed(final long index, final long term, final int payloadLength)
        {
            ends.add("malformed " + index + " " + payloadLength);
        }

        @Override
        public void onSessionOpened(final long clientId, final SessionState session)
        {
            ends.add("opened " + clientId + " " + (null == session ? "never" : session.id()));
        }

        @Override
        public void onSessionClosed(final SessionState session, final boolean isExpired)
        {
            ends.add((isExpired ? "expired " : "closed ") + session.id());
        }

        @Override
        public void onRepeated(final SessionState session, final long sequence)
        {
            ends.add(sequence + " again " + session.replyBuffer().getStringWithoutLengthAscii(
                session.replyOffset(sequence), session.replyLength(sequence)));
        }

        @Override
        public void onNotTaken(final SessionState session, final long sequence)
        {
            ends.add(sequence + " not taken");
        }

        @Override
        public void onUnknownSession(final long sessionId, final long sequence)
        {
            ends.add(sequence + " of unknown " + sessionId);
        }

        @Override
        public void onRoleChange(final Role role, final long term, final int leaderId)
        {
            roles.add(role + " " + term);
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            ends.add("refused " + reason);
        }
    }

    Replica start(final int size, final long committed)
    {
        final int[] members = new int[size];
        for (int i = 0; i < size; i++)
        {
            members[i] = i + 1;
        }
        store = SnapshotStore.inMemory();
        replica = new Replica(
            new RaftConfig(1, members).committedTo(committed), log, hardState,
            DoubtStore.NONE,
            store, SnapshotPolicy.BY_HAND,
            sender, machine,
            new ReplicaLimits(1000).withApplyLimit(applyLimit).withPendingLimit(pendingLimit), told);
        replica.start();
        return replica;
    }

    static byte[] payload(final long correlationId, final String text)
    {
        final byte[] bytes = new byte[16 + text.length()];
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        buffer.putLong(0, SESSION, LITTLE_ENDIAN);
        buffer.putLong(8, correlationId, LITTLE_ENDIAN);
        buffer.putStringWithoutLengthAscii(16, text);
        return bytes;
    }

    long propose(final long correlationId, final String text)
    {
        final byte[] bytes = payload(correlationId, text);
        return replica.propose(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    static void write(final InMemoryLog to, final long term, final long correlationId, final String text)
    {
        final byte[] bytes = payload(correlationId, text);
        to.append(EntryType.COMMAND, term, FencingToken.of(term, to.lastIndex() + 1), to.lastClusterTimeNs(),
            new UnsafeBuffer(bytes), 0, bytes.length);
    }

    int cycle()
    {
        nowNs += MS;
        replica.onCycle(nowNs, nowNs);
        return replica.doWork();
    }

    void lead(final int size)
    {
        do
        {
            cycle();
        }
        while (Role.PRE_CANDIDATE != replica.raft().role() && Role.LEADER != replica.raft().role());
        if (size > 1)
        {
            final long term = replica.raft().term();
            replica.raft().step(voteReply(2, VoteKind.PRE_VOTE, term, term + 1, true));
            replica.raft().step(voteReply(2, VoteKind.VOTE, term + 1, term + 1, true));
        }
        assertEquals(Role.LEADER, replica.raft().role());
        if (0 == log.lastIndex())
        {
            acknowledge();
        }
    }

    /** The second member has all that was sent to it. */
    void acknowledge()
    {
        cycle();
        final List<PeerMessage.Append> sent = sender.sent(PeerMessage.Append.class, 2);
        for (final PeerMessage.Append append : sent)
        {
            final long match = append.prevIndex() + append.count();
            replica.raft().step(ack(2, AckKind.ACCEPTED, append.term(), append.sequence(), 0, 5, match, match, 0, 0));
        }
        sender.clear();
        cycle();
    }
}
