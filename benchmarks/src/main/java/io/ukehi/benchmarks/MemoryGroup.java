package io.ukehi.benchmarks;

import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.PeerSender;
import io.ukehi.internal.raft.RaftEvents;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;

/**
 * Raft and the logs of three members in one thread, without network and disk. A message is delivered within the call
 * that sends it, except for the messages of an election.
 */
final class MemoryGroup
{
    static final int SIZE = 3;

    private static final int SEGMENT_LENGTH = 64 * 1024 * 1024;

    private final Node[] nodes = new Node[SIZE];
    private final ArrayDeque<Runnable> elections = new ArrayDeque<>();
    private long nowNs;
    private Node leader;

    /** Elects a leader over empty logs. */
    MemoryGroup()
    {
        for (int i = 0; i < SIZE; i++)
        {
            nodes[i] = new Node(i + 1);
        }
        while (null == leader || 0 == leader.raft.commitIndex())
        {
            pass(1_000_000);
            cycle();
            while (!elections.isEmpty())
            {
                elections.poll().run();
            }
            for (final Node node : nodes)
            {
                leader = Role.LEADER == node.raft.role() ? node : leader;
            }
        }
    }

    /** Advances the time. */
    void pass(final long ns)
    {
        nowNs += ns;
    }

    /** Calls {@link Raft#propose} on the leader. */
    long propose(final DirectBuffer payload, final int length)
    {
        return leader.raft.propose(EntryType.COMMAND, payload, 0, length);
    }

    /** The leader's. */
    long commitIndex()
    {
        return leader.raft.commitIndex();
    }

    /** The leader's Raft. */
    Raft leader()
    {
        return leader.raft;
    }

    /** A follower's Raft. */
    Raft follower()
    {
        return nodes[leader == nodes[0] ? 1 : 0].raft;
    }

    /** The last ticket of a member's question that was answered, by {@link RaftListener#onReadIndex}. */
    long answeredTicket(final Raft raft)
    {
        for (final Node node : nodes)
        {
            if (node.raft == raft)
            {
                return node.answeredTicket;
            }
        }
        throw new IllegalArgumentException("no member of the group");
    }

    /** Gives the logs' memory back. */
    void release()
    {
        for (final Node node : nodes)
        {
            node.log.abandon();
            node.storage.close();
        }
    }

    /** The leader runs first, so that what it sends is acknowledged in the same round, and last, so that it commits. */
    void cycle()
    {
        for (final Node node : nodes)
        {
            node.raft.onCycle(nowNs, nowNs);
            node.raft.doTimers();
        }
        for (final Node node : nodes)
        {
            node.raft.doReplication();
            node.log.flush();
        }
        for (final Node node : nodes)
        {
            node.log.flush();
            node.log.flusher().doWork();
            if (node != leader)
            {
                node.raft.doProgress();
            }
        }
        if (null != leader)
        {
            leader.raft.doProgress();
        }
    }

    /** One member. */
    private final class Node implements PeerSender, RaftListener, RaftEvents
    {
        private final int id;
        private final MemoryStorage storage = new MemoryStorage();
        private final SegmentedLog log;
        private final Raft raft;
        private long answeredTicket;

        Node(final int id)
        {
            this.id = id;
            log = SegmentedLog.open(
                storage,
                new LogConfig().segmentLength(SEGMENT_LENGTH).durability(Durability.ASYNC).logId(id),
                () -> nowNs);
            final RaftConfig config = new RaftConfig(id, 1, 2, 3);
            config.runId = id;
            config.isReadLease = true;
            raft = new Raft(
                config, log, new MemoryHardState(), DoubtStore.NONE, new FencingTokenState(), this, this, this);
        }

        @Override
        public boolean send(final Message message)
        {
            final Raft to = nodes[message.peerId - 1].raft;
            if (Message.Type.VOTE_REQUEST == message.type || Message.Type.VOTE_REPLY == message.type)
            {
                final Message vote = copyOf(message);
                return elections.add(() -> to.step(vote));
            }
            message.peerId = id;
            to.step(message);
            return true;
        }

        private Message copyOf(final Message message)
        {
            final Message vote = new Message();
            vote.type = message.type;
            vote.peerId = id;
            vote.term = message.term;
            vote.voteKind = message.voteKind;
            vote.lastIndex = message.lastIndex;
            vote.lastTerm = message.lastTerm;
            vote.requestTerm = message.requestTerm;
            vote.isGranted = message.isGranted;
            return vote;
        }

        @Override
        public void onRoleChange(final Role role, final long newTerm, final int leaderId)
        {
            // The benchmark polls for this instead.
        }

        @Override
        public void onReadIndex(final long ticket, final long index, final long sinceNs)
        {
            answeredTicket = ticket;
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            throw new IllegalStateException(reason);
        }
    }
}
