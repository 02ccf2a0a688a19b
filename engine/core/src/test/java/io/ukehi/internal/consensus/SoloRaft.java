package io.ukehi.internal.consensus;

import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.voteReply;
import static io.ukehi.internal.raft.Messages.voteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.fencing.FencingToken;
import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.InMemoryCluster;
import io.ukehi.internal.raft.InMemoryDoubt;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RaftEvents;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.RecordingOperator;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The Raft of one node, with the test in the place of everybody else. Node 1 unless told otherwise; members are 1 to
 * the size; time stands still until the test moves it. Logs are described by the terms of their entries.
 */
final class SoloRaft implements RaftListener, RaftEvents
{
    static final long MS = 1_000_000;
    static final long TIMEOUT_MIN_NS = 150 * MS;
    static final long TIMEOUT_MAX_NS = 300 * MS;
    static final long HEARTBEAT_NS = 50 * MS;

    final InMemoryLog log = new InMemoryLog();
    final InMemoryHardState hardState = new InMemoryHardState();
    final InMemoryDoubt doubt = new InMemoryDoubt();
    final RecordingSender sender;
    final RaftConfig config;
    final List<String> refused = new ArrayList<>();
    final List<Role> roles = new ArrayList<>();
    final RecordingOperator operator = new RecordingOperator();
    /** Answers to questions for a read index, as "ticket:index" and "lost ticket". */
    final List<String> readIndexes = new ArrayList<>();
    FencingTokenState tokens = new FencingTokenState();
    Raft raft;
    long nowNs;
    long epochNs = 1000;

    SoloRaft(final int size)
    {
        this(1, size);
    }

    SoloRaft(final int nodeId, final int size)
    {
        final int[] members = new int[size];
        for (int i = 0; i < size; i++)
        {
            members[i] = i + 1;
        }
        sender = new RecordingSender(nodeId);
        config = new RaftConfig(nodeId, members);
    }

    /** A log that is durable from its entries' terms; the stored term is at least that of the last entry. */
    SoloRaft holding(final long... terms)
    {
        write(log, terms);
        log.flush();
        final long last = terms.length > 0 ? terms[terms.length - 1] : 0;
        hardState.found(Math.max(last, hardState.term()), HardStateStore.NO_VOTE);
        return this;
    }

    SoloRaft stored(final long term, final int vote)
    {
        hardState.found(term, vote);
        return this;
    }

    SoloRaft start()
    {
        raft = new Raft(config, log, hardState, doubt, tokens, sender, this, this);
        raft.readiness().set(0, Messages.PACE_WITHOUT_STATE);
        raft.onCycle(nowNs, epochNs);
        return this;
    }

    /** The same, on a directory that remembers its cluster; what an operator hears is kept. */
    SoloRaft start(final InMemoryCluster memory)
    {
        raft = new Raft(config, log, hardState, doubt, tokens, sender, this, this);
        raft.readiness().set(0, Messages.PACE_WITHOUT_STATE);
        raft.cluster(memory, operator);
        raft.onCycle(nowNs, epochNs);
        return this;
    }

    /** Appends entries with these terms. Entries with the same index and term are equal. */
    static void write(final InMemoryLog to, final long... terms)
    {
        for (final long term : terms)
        {
            final byte[] payload = ("e" + (to.lastIndex() + 1)).getBytes(StandardCharsets.US_ASCII);
            final long token = FencingToken.of(term, to.lastIndex() + 1);
            to.append(EntryType.COMMAND, term, token, 0, new UnsafeBuffer(payload), 0, payload.length);
        }
    }

    /** Frames of a log with entries of these terms, from an index on. */
    static byte[] frames(final int fromIndex, final long... terms)
    {
        final InMemoryLog of = new InMemoryLog();
        write(of, terms);
        return of.bytesOf(fromIndex, of.lastIndex());
    }

    /** An append by a leader whose log has these terms, of all entries after an index. */
    void append(
        final int leaderId,
        final long term,
        final long sequence,
        final int prevIndex,
        final long commitIndex,
        final long... leaderLog)
    {
        final byte[] frames = frames(prevIndex + 1, leaderLog);
        final long prevTerm = 0 == prevIndex ? 0 : leaderLog[prevIndex - 1];
        raft.step(Messages.append(leaderId, term, sequence, prevIndex, prevTerm, commitIndex, frames));
    }

    void accept(final int fromId, final long sequence, final long matchIndex)
    {
        accept(fromId, sequence, 0, 1, matchIndex);
    }

    void accept(
        final int fromId, final long sequence, final long heartbeat, final long runId, final long matchIndex)
    {
        raft.step(ack(
            fromId, AckKind.ACCEPTED, raft.term(), sequence, heartbeat, runId, matchIndex, matchIndex, 0, 0));
    }

    void reject(final int fromId, final long sequence, final long conflictIndex, final long conflictTerm)
    {
        raft.step(ack(
            fromId, AckKind.REJECTED, raft.term(), sequence, 0, 1, 0, conflictIndex, conflictIndex, conflictTerm));
    }

    /** A node says who it is, in its first run. */
    Introduction introduce(final int fromId, final int priority)
    {
        final Introduction introduction = introductionOf(fromId, 1);
        introduction.priority = priority;
        raft.onIntroduction(fromId, introduction);
        return introduction;
    }

    /** What a node says of itself in a run of its directory, knowing this node's present run. */
    Introduction introductionOf(final int fromId, final long runNumber)
    {
        final Introduction introduction = new Introduction();
        introduction.runId = 1000L * fromId + runNumber;
        introduction.runNumber = runNumber;
        introduction.settledRunId = introduction.runId - 1;
        introduction.logId = 10 + fromId;
        introduction.knownRunId = config.runId;
        introduction.knownRunNumber = 1;
        introduction.epochNs = epochNs;
        introduction.address.wrap(("host" + fromId + ":9001").getBytes(StandardCharsets.US_ASCII));
        return introduction;
    }

    long propose(final String command)
    {
        final byte[] bytes = command.getBytes(StandardCharsets.US_ASCII);
        return raft.propose(EntryType.COMMAND, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** A duty cycle without messages, at the time it is. */
    SoloRaft cycle()
    {
        raft.onCycle(nowNs, epochNs);
        raft.doTimers();
        raft.doReplication();
        log.flush();
        raft.doProgress();
        return this;
    }

    /** Lets time pass while the node listens, then runs a cycle. */
    SoloRaft pass(final long durationNs)
    {
        return listen(durationNs).cycle();
    }

    /** Lets time pass while the node listens. */
    SoloRaft listen(final long durationNs)
    {
        long leftNs = durationNs;
        while (leftNs > 0)
        {
            final long stepNs = Math.min(leftNs, config.heartbeatIntervalNs);
            nowNs += stepNs;
            epochNs += stepNs;
            leftNs -= stepNs;
            raft.onCycle(nowNs, epochNs);
        }
        return this;
    }

    /** Lets time pass while the node stands still, then runs a cycle. */
    SoloRaft standStill(final long durationNs)
    {
        nowNs += durationNs;
        epochNs += durationNs;
        return cycle();
    }

    /** Passes time, cycle by cycle, until the timer has run out and pre-votes are asked for. */
    SoloRaft timeOut()
    {
        for (long ns = 0; ns <= TIMEOUT_MAX_NS; ns += MS)
        {
            pass(MS);
            if (Role.PRE_CANDIDATE == raft.role() || Role.LEADER == raft.role())
            {
                return this;
            }
        }
        throw new AssertionError("no election within the longest timeout");
    }

    /** The rest of the majority would vote for the node: it stands. */
    SoloRaft stand()
    {
        timeOut();
        for (int i = 0; Role.PRE_CANDIDATE == raft.role(); i++)
        {
            raft.step(voteReply(peer(i), VoteKind.PRE_VOTE, raft.term(), raft.term() + 1, true));
        }
        return this;
    }

    /** Gets the node elected, by no more votes than it takes. What it said is forgotten. */
    SoloRaft lead()
    {
        elect();
        if (0 == log.lastIndex())
        {
            begin();
        }
        sender.clear();
        return this;
    }

    /** Elected, and nobody else has said anything yet. */
    SoloRaft elect()
    {
        stand();
        for (int i = 0; Role.CANDIDATE == raft.role(); i++)
        {
            raft.step(voteReply(peer(i), VoteKind.VOTE, raft.term(), raft.term(), true));
        }
        return this;
    }

    /** A majority vouches for its empty logs, so that there is a first entry; nobody has been sent it. */
    private void begin()
    {
        for (int i = 0; i < config.configuration.voters().length / 2; i++)
        {
            accept(peer(i), 0, 0);
        }
        sender.backPressured(true);
        raft.doReplication();
        sender.backPressured(false);
    }

    private int peer(final int position)
    {
        return position + 1 < config.nodeId ? position + 1 : position + 2;
    }

    /** Terms of the log's entries. */
    List<Long> terms()
    {
        final List<Long> terms = new ArrayList<>();
        for (long i = log.firstIndex(); i <= log.lastIndex(); i++)
        {
            terms.add(log.termAt(i));
        }
        return terms;
    }

    @Override
    public void onRoleChange(final Role role, final long term, final int leaderId)
    {
        roles.add(role);
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        refused.add(reason);
    }

    @Override
    public void onReadIndex(final long ticket, final long index, final long sinceNs)
    {
        readIndexes.add(ticket + ":" + index);
    }

    @Override
    public void onReadIndexLost(final long ticket)
    {
        readIndexes.add("lost " + ticket);
    }

    /** Whether this node votes for a candidate. */
    boolean grants(
        final int candidate,
        final VoteKind kind,
        final long term,
        final long lastIndex,
        final long lastTerm)
    {
        final int before = sender.sent().size();
        raft.step(voteRequest(candidate, kind, term, lastIndex, lastTerm));
        assertEquals(before + 1, sender.sent().size(), "answered");
        final PeerMessage.VoteReply reply = sender.last(PeerMessage.VoteReply.class);
        assertEquals(
            new PeerMessage.VoteReply(
                config.nodeId, candidate, kind, raft.term(), term, reply.granted()), reply);
        return reply.granted();
    }
}
