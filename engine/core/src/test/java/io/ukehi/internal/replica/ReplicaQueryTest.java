package io.ukehi.internal.replica;

import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static io.ukehi.internal.raft.Messages.readIndexReply;
import static io.ukehi.internal.raft.Messages.voteReply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.Consistency;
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
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries at one replica: which state answers, and when. Time stands still until a cycle moves it. */
class ReplicaQueryTest
{
    private static final long MS = 1_000_000;
    private static final long TIMEOUT_MAX_NS = 300 * MS;
    private static final int TERM_OF_OTHERS = 5;

    private final InMemoryLog log = new InMemoryLog();
    private final InMemoryHardState hardState = new InMemoryHardState();
    private final RecordingSender sender = new RecordingSender(1);
    private final RaftConfig config = new RaftConfig(1, 1, 2, 3);
    private final List<String> ends = new ArrayList<>();
    private final List<Long> givenUpIds = new ArrayList<>();
    private StateMachine machine = new Counting();
    private int readQueueLength = 64 * 1024;
    private long nowNs;
    private long lastId;
    private int askedCount;
    private Replica replica;

    /** Answers a query with itself, and how many commands it has seen. */
    private static final class Counting implements StateMachine
    {
        private int count;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            count++;
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            final String text = buffer.getStringWithoutLengthAscii(offset, length) + "=" + count;
            reply.length(reply.buffer(text.length()).putStringWithoutLengthAscii(0, text));
            return true;
        }
    }

    private final class Told extends IgnoringListener
    {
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
            ends.add(QueryCode.ANSWERED == code ?
                reply.getStringWithoutLengthAscii(offset, length) + "@" + index : correlationId + " " + code);
        }

        @Override
        public boolean isAnswerWanted(final long clientId, final long correlationId)
        {
            askedCount++;
            return !givenUpIds.contains(correlationId);
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            ends.add("refused " + reason);
        }
    }

    private void start(final long committed, final int applyLimit)
    {
        config.initialCommitIndex = committed;
        replica = new Replica(
            config, log, hardState, DoubtStore.NONE,
            SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
            sender, machine,
            new ReplicaLimits(1000).withApplyLimit(applyLimit).withPendingLimit(1000)
                .withReadQueueLength(readQueueLength), new Told());
        replica.start();
    }

    private void cycle(final long passNs)
    {
        nowNs += passNs;
        replica.onCycle(nowNs, nowNs);
        replica.doWork();
    }

    private QueryCode query(final Consistency consistency, final long maxLagNs)
    {
        final UnsafeBuffer text = new UnsafeBuffer(new byte[1]);
        text.putByte(0, (byte)('a' + lastId % 26));
        return replica.query(9, ++lastId, consistency, maxLagNs, text, 0, 1);
    }

    private void ask(final Consistency consistency)
    {
        assertEquals(QueryCode.ANSWERED, query(consistency, 0));
    }

    /** Leads, with its first entry committed and applied. */
    private void lead()
    {
        start(0, 1000);
        do
        {
            cycle(MS);
        }
        while (Role.PRE_CANDIDATE != replica.raft().role());
        replica.raft().step(voteReply(2, VoteKind.PRE_VOTE, 0, 1, true));
        replica.raft().step(voteReply(2, VoteKind.VOTE, 1, 1, true));
        // It holds nothing, as it is told: then there is a first entry, and it holds that.
        for (int i = 0; i < 2; i++)
        {
            cycle(0);
            answer();
        }
        cycle(0);
        assertEquals(1, replica.appliedIndex());
        ends.clear();
    }

    /** The second member answers the newest heartbeat, and has everything. */
    private void answer()
    {
        final long round = sender.sent(PeerMessage.Heartbeat.class, 2).getLast().sequence();
        final long sequence = sender.sent(PeerMessage.Append.class, 2).getLast().sequence();
        replica.raft().step(ack(
            2, AckKind.ACCEPTED, replica.raft().term(), sequence, round, 5, log.lastIndex(), log.lastIndex(), 0, 0));
    }

    /** Follows member 2, which has these entries and so many of them committed. */
    private void follow(final int entries, final long commitIndex)
    {
        final InMemoryLog of = new InMemoryLog();
        for (int i = 1; i <= entries; i++)
        {
            of.append(
                EntryType.COMMAND, TERM_OF_OTHERS, FencingToken.of(TERM_OF_OTHERS, i), 0,
                new UnsafeBuffer(new byte[16]), 0, 16);
        }
        final byte[] frames = of.bytesOf(1, entries);
        replica.raft().step(append(2, TERM_OF_OTHERS, 1, 0, 0, commitIndex, frames));
    }

    private PeerMessage.ReadIndexRequest request()
    {
        return sender.last(PeerMessage.ReadIndexRequest.class);
    }

    private void answerRequest(final long index)
    {
        replica.raft().step(readIndexReply(2, TERM_OF_OTHERS, request().requestId(), 1, index));
    }

    @Test
    void shouldAnswerOnceAMajorityHasConfirmedTheLeader()
    {
        lead();
        ask(Consistency.LINEARIZABLE);
        ask(Consistency.FOLLOWER);
        cycle(MS);
        assertEquals(List.of(), ends);
        answer();
        cycle(0);
        assertEquals(List.of("a=0@1", "b=0@1"), ends);
    }

    /** The old leader answers only the read for which it had sent a round before, none that waited in its buffers. */
    @Test
    void shouldAnswerNoLaterReadWhenALeaderWasPausedForTenTimeouts()
    {
        config.isReadLease = true;
        lead();
        ask(Consistency.LINEARIZABLE);
        ask(Consistency.LEASE);
        cycle(MS);
        ends.clear();
        // The process stands still. What was sent to it meanwhile lies there, the answers to its last round first.
        nowNs += 10 * TIMEOUT_MAX_NS;
        replica.onCycle(nowNs, nowNs);
        answer();
        ask(Consistency.LINEARIZABLE);
        ask(Consistency.LEASE);
        replica.doWork();
        cycle(0);
        assertEquals(List.of("a=0@1"), ends);
        ends.clear();
        replica.raft().step(heartbeat(3, replica.raft().term() + 1, 1, 0));
        cycle(0);
        cycle(0);
        assertEquals(2, ends.size(), ends::toString);
        assertTrue(ends.stream().allMatch(end -> end.contains(" REJECTED_")), ends::toString);
    }

    @Test
    void shouldNotAnswerByALeaseOfATimeThatWasReadBeforeTheQueryCame()
    {
        config.isReadLease = true;
        lead();
        replica.onCycle(nowNs, nowNs);
        // Here the process stands still, and another leads by the time the query is asked.
        ask(Consistency.LEASE);
        replica.doWork();
        assertEquals(List.of(), ends);
        cycle(10 * TIMEOUT_MAX_NS);
        assertEquals(List.of(), ends);
        // It listens again, and nobody answers.
        for (int i = 0; i < 100 && ends.isEmpty(); i++)
        {
            cycle(TIMEOUT_MAX_NS / 20);
        }
        assertEquals(List.of("1 REJECTED_NOT_LEADER"), ends);
    }

    @Test
    void shouldAnswerByLeaseInTheNextCycleWithoutAsking()
    {
        config.isReadLease = true;
        lead();
        sender.clear();
        ask(Consistency.LEASE);
        cycle(1);
        assertEquals(List.of("a=0@1"), ends);
        assertTrue(sender.sent().isEmpty());
    }

    @Test
    void shouldAskTheMajorityWhenThereIsNoLease()
    {
        lead();
        ask(Consistency.LEASE);
        cycle(MS);
        cycle(MS);
        assertEquals(List.of(), ends);
        answer();
        cycle(0);
        assertEquals(List.of("a=0@1"), ends);
    }

    @Test
    void shouldRefuseWhatIsForTheLeaderWhenFollowing()
    {
        start(0, 1000);
        cycle(MS);
        assertEquals(QueryCode.REJECTED_NOT_LEADER, query(Consistency.LINEARIZABLE, 0));
        assertEquals(QueryCode.REJECTED_NOT_LEADER, query(Consistency.LEASE, 0));
        assertEquals(QueryCode.REJECTED_NO_LEADER, query(Consistency.FOLLOWER, 0));
    }

    @Test
    void shouldWaitForItsOwnStateWhenFollowing()
    {
        start(0, 2);
        cycle(MS);
        follow(5, 0);
        cycle(MS);
        ask(Consistency.FOLLOWER);
        cycle(MS);
        answerRequest(4);
        cycle(MS);
        assertEquals(List.of(), ends, "nothing is known to be committed here yet");
        replica.raft().step(heartbeat(2, TERM_OF_OTHERS, 1, 5));
        cycle(MS);
        assertEquals(List.of(), ends, "two of four are applied");
        cycle(MS);
        assertEquals(List.of("a=4@4"), ends);
    }

    @Test
    void shouldRejectWhatWaitsWhenTheLeaderChanges()
    {
        start(0, 1000);
        cycle(MS);
        follow(1, 1);
        cycle(MS);
        ask(Consistency.FOLLOWER);
        assertEquals(QueryCode.ANSWERED, query(Consistency.STALE, 0));
        cycle(MS);
        cycle(MS);
        replica.raft().step(heartbeat(3, TERM_OF_OTHERS + 1, 1, 0));
        cycle(MS);
        assertEquals(List.of("1 REJECTED_NO_LEADER", "2 REJECTED_TOO_STALE"), ends);
    }

    @Test
    void shouldCountTheAgeOfItsStateFromWhenItAskedTheLeader()
    {
        start(0, 1000);
        cycle(MS);
        follow(2, 2);
        cycle(MS);
        ask(Consistency.FOLLOWER);
        cycle(MS);
        answerRequest(2);
        cycle(7 * MS);
        assertEquals(List.of("a=2@2"), ends);
        ends.clear();
        assertEquals(QueryCode.ANSWERED, query(Consistency.STALE, 8 * MS));
        cycle(MS);
        assertEquals(List.of("b=2@2"), ends, "8 ms since it asked");
        assertEquals(QueryCode.ANSWERED, query(Consistency.STALE, 8 * MS));
        cycle(MS);
        cycle(0);
        assertEquals(1, ends.size(), "9 ms: it asks again");
        answerRequest(2);
        cycle(MS);
        assertEquals(List.of("b=2@2", "c=2@2"), ends);
    }

    @Test
    void shouldAnswerFromAStateOfAnyAgeWithoutALeader()
    {
        start(0, 1000);
        cycle(MS);
        assertEquals(QueryCode.ANSWERED, query(Consistency.STALE, Long.MAX_VALUE));
        assertEquals(QueryCode.ANSWERED, query(Consistency.STALE, MS));
        cycle(MS);
        assertEquals(List.of("a=0@0", "2 REJECTED_TOO_STALE"), ends);
    }

    @Test
    void shouldAnswerNothingWhileItReplays()
    {
        for (int i = 1; i <= 3; i++)
        {
            log.append(EntryType.COMMAND, 1, FencingToken.of(1, i), 0, new UnsafeBuffer(new byte[16]), 0, 16);
        }
        log.flush();
        hardState.store(1, 2);
        start(3, 1);
        cycle(MS);
        assertEquals(QueryCode.REJECTED_RECOVERING, query(Consistency.STALE, Long.MAX_VALUE));
        assertEquals(QueryCode.REJECTED_RECOVERING, query(Consistency.FOLLOWER, 0));
    }

    @Test
    void shouldRejectWhenTooManyWait()
    {
        readQueueLength = 4096;
        lead();
        int taken = 0;
        while (QueryCode.ANSWERED == query(Consistency.LINEARIZABLE, 0))
        {
            taken++;
        }
        assertTrue(taken > 20, "taken " + taken);
        assertEquals(QueryCode.REJECTED_BACK_PRESSURED, query(Consistency.LINEARIZABLE, 0));
        cycle(MS);
        answer();
        cycle(0);
        assertEquals(taken, ends.size());
        for (int i = 0; i < 500; i++)
        {
            ask(Consistency.LINEARIZABLE);
            cycle(MS);
            answer();
            cycle(0);
        }
        assertEquals(taken + 500, ends.size(), "round and round the queue");
        assertEquals(QueryCode.REJECTED_TOO_LARGE,
            replica.query(9, 1, Consistency.STALE, 0, new UnsafeBuffer(new byte[5000]), 0, 5000));
    }

    @Test
    void shouldTellThatAStateMachineAnswersNoQueries()
    {
        machine = (header, buffer, offset, length, reply) ->
        {
        };
        lead();
        ask(Consistency.LINEARIZABLE);
        cycle(MS);
        answer();
        cycle(0);
        assertEquals(List.of("1 REJECTED_UNSUPPORTED"), ends);
    }

    /** Time passes, and the leader stays in contact. Returns what has ended meanwhile. */
    private List<String> hearLeaderFor(final long seconds)
    {
        for (int i = 0; i < 10 * seconds; i++)
        {
            replica.raft().step(heartbeat(2, TERM_OF_OTHERS, ++lastId, 1));
            cycle(100 * MS);
        }
        return ends;
    }

    @Test
    void shouldEndAQueryInTimeWhenTheLeaderDoesNotHearItsFollower()
    {
        start(0, 1000);
        cycle(MS);
        follow(1, 1);
        ask(Consistency.FOLLOWER);
        ask(Consistency.STALE);
        assertEquals(List.of(), hearLeaderFor(4));
        assertEquals(List.of("1 REJECTED_TOO_STALE", "2 REJECTED_TOO_STALE"), hearLeaderFor(6));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndTheOldestQueriesAtOnceWhenTheirSenderGivesThemUp(final boolean isIndexKnown)
    {
        start(0, 1000);
        cycle(MS);
        follow(1, 1);
        ask(Consistency.FOLLOWER);
        ask(Consistency.FOLLOWER);
        ask(Consistency.FOLLOWER);
        cycle(MS);
        if (isIndexKnown)
        {
            answerRequest(3);
        }
        givenUpIds.addAll(List.of(1L, 2L));
        cycle(MS);
        assertEquals(List.of("1 REJECTED_BACK_PRESSURED", "2 REJECTED_BACK_PRESSURED"), ends);

        ends.clear();
        follow(3, 3);
        if (!isIndexKnown)
        {
            answerRequest(3);
        }
        cycle(MS);
        assertEquals(List.of("c=3@3"), ends);
    }

    @Test
    void shouldNotAskInEveryCycleWhetherAWaitingQueryIsWanted()
    {
        start(0, 1000);
        cycle(MS);
        follow(1, 1);
        ask(Consistency.FOLLOWER);
        for (int i = 0; i < 300; i++)
        {
            cycle(MS / 100);
        }
        assertEquals(3, askedCount);
    }

    @Test
    void shouldEndAQueryInTimeWhenAFollowerIsCutOffBeforeItHasTheEntries()
    {
        start(0, 1000);
        cycle(MS);
        follow(1, 1);
        ask(Consistency.FOLLOWER);
        cycle(MS);
        answerRequest(3);
        for (int i = 0; i < 100; i++)
        {
            cycle(100 * MS);
        }
        assertEquals(List.of("1 REJECTED_TOO_STALE"), ends);

        replica.raft().step(heartbeat(2, TERM_OF_OTHERS, 1, 1));
        follow(3, 3);
        ask(Consistency.FOLLOWER);
        cycle(MS);
        answerRequest(3);
        cycle(MS);
        assertEquals(List.of("1 REJECTED_TOO_STALE", "b=3@3"), ends);
    }
}
