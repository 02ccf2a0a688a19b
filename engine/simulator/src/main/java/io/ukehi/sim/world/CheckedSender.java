package io.ukehi.sim.world;

import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.PeerSender;
import io.ukehi.internal.raft.SnapshotStatus;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import io.ukehi.sim.environment.Rule;

/**
 * Checks a node's Raft messages before they are encoded. A node must send nothing that a crash could make
 * untrue.
 */
final class CheckedSender implements PeerSender
{
    private final SimNode node;
    private final PeerSender next;
    /** Of the offers of snapshots that the node has answered, the latest. */
    private long offerTerm;
    private long offerAttempt;
    /** The index of the offer that the node has answered last, which may be an earlier one. */
    private long offerIndex;

    CheckedSender(final SimNode node, final PeerSender next)
    {
        this.node = node;
        this.next = next;
    }

    /** Whether the node has told how far it is with an offer, or has gone on to a later one. */
    private boolean hasAnswered(final long term, final long attempt)
    {
        return offerTerm > term || (offerTerm == term && offerAttempt >= attempt);
    }

    /** Index of the snapshot that the node was offered and has answered last. */
    long answeredIndex()
    {
        return offerIndex;
    }

    private void require(final boolean holds, final String rule, final long value)
    {
        Rule.check(holds, rule, node.id(), value);
    }

    /** A node that has lost acknowledged entries must not take part in decisions until it has them again. */
    private void requireNoLoss(final long value)
    {
        require(DoubtStore.NO_DOUBT == node.doubtfulTo() && (!node.isDoubtful() || 0 == node.log().lastIndex()),
            "who has lost what it acknowledged neither votes, stands nor vouches", value);
    }

    @Override
    public void setSenderIds(final long identity, final long runId)
    {
        next.setSenderIds(identity, runId);
    }

    @Override
    public boolean sendIntroduction(final int toId, final Introduction introduction)
    {
        return next.sendIntroduction(toId, introduction);
    }

    private void requireLeader(final long term)
    {
        require(Role.LEADER == node.raft().role() && node.raft().term() == term && node.hardState().term() == term,
            "only the leader of a term speaks as one", term);
    }

    private void requireDurableTerm(final Message message)
    {
        require(node.hardState().term() == message.term, "a term is durable before it is spoken of", message.term);
    }

    @Override
    public boolean send(final Message message)
    {
        switch (message.type)
        {
            case VOTE_REQUEST -> checkVoteRequest(message);
            case VOTE_REPLY -> checkVoteReply(message);
            case APPEND ->
            {
                requireLeader(message.term);
                require(node.log().termAt(message.prevIndex) == message.prevTerm,
                    "an append tells of the log as it is", message.prevIndex);
                requireCommitted(message);
            }
            case ACK -> checkAck(message);
            case HEARTBEAT ->
            {
                requireLeader(message.term);
                requireCommitted(message);
            }
            case TIMEOUT_NOW ->
            {
                requireLeader(message.term);
                node.world().faults().onTimeoutNow(node);
            }
            case REPAIR_REQUEST -> requireDurableTerm(message);
            case REPAIR_REPLY ->
            {
                requireDurableTerm(message);
                require(-1 == message.lastIndex ||
                    (Role.LEADER == node.raft().role() && node.log().lastIndex() == message.lastIndex),
                    "only a leader says how far its log reaches", message.lastIndex);
            }
            case READ_INDEX_REQUEST -> require(
                Role.FOLLOWER == node.raft().role() && node.raft().leaderId() == message.peerId,
                "a follower asks its leader for a read index", message.term);
            case READ_INDEX_REPLY ->
            {
                requireLeader(message.term);
                require(message.index <= node.raft().commitIndex() &&
                    node.log().termAt(node.raft().commitIndex()) == message.term,
                    "a read index is committed, and of a leader that has committed in its term", message.index);
            }
            case SNAPSHOT_OFFER -> requireLeader(message.term);
            case SNAPSHOT_CHUNK ->
            {
                requireLeader(message.term);
                require(node.world().node(message.peerId).sender().hasAnswered(message.term, message.attempt),
                    "a chunk is sent to who has answered its offer", message.attempt);
            }
            case SNAPSHOT_STATUS ->
            {
                requireDurableTerm(message);
                require(SnapshotStatus.INSTALLED != message.snapshotStatus ||
                    node.raft().commitIndex() >= message.index,
                    "what is called installed is committed here", message.index);
                // A node that has restarted also answers an earlier offer that the network has delayed.
                if (!hasAnswered(message.term, message.attempt))
                {
                    offerTerm = message.term;
                    offerAttempt = message.attempt;
                }
                offerIndex = message.index;
                node.world().latecomers().onAnswered(node, offerIndex);
            }
            case SNAPSHOT_DIGEST, CHECK_REPORT, DIGEST_TRAIL ->
            {
            }
        }
        return next.send(message);
    }

    private void requireCommitted(final Message message)
    {
        require(message.commitIndex <= node.raft().commitIndex(),
            "no more is called committed than is", message.commitIndex);
    }

    private void checkVoteRequest(final Message request)
    {
        final long term = request.term;
        requireNoLoss(term);
        final boolean isBinding = VoteKind.PRE_VOTE != request.voteKind;
        require(!isBinding || node.id() == node.hardState().votedFor(),
            "a candidate's own vote is durable before it asks", term);
        require(node.hardState().term() == term - (isBinding ? 0 : 1),
            "a term is durable before it is spoken of", term);
        require(request.lastIndex == node.log().lastIndex() && request.lastTerm == node.log().lastTerm(),
            "a candidate tells of its log as it is", request.lastIndex);
    }

    private void checkVoteReply(final Message reply)
    {
        requireDurableTerm(reply);
        if (!reply.isGranted)
        {
            return;
        }
        requireNoLoss(reply.requestTerm);
        if (VoteKind.PRE_VOTE == reply.voteKind)
        {
            require(!node.hasRecentLeader(), "who hears a leader helps nobody to take its place", reply.requestTerm);
        }
        else
        {
            require(node.hardState().term() == reply.requestTerm && node.hardState().votedFor() == reply.peerId,
                "a vote is durable before it is given", reply.requestTerm);
        }
    }

    private void checkAck(final Message ack)
    {
        requireDurableTerm(ack);
        if (AckKind.ACCEPTED == ack.ackKind)
        {
            if (ack.matchIndex > 0)
            {
                requireNoLoss(ack.matchIndex);
            }
            require(ack.matchIndex <= node.log().durableIndex(), "what is acknowledged is durable", ack.matchIndex);
            checkVouched(ack.term, ack.matchIndex);
        }
    }

    /** A follower vouches for what the leader has, never for its own tail. */
    private void checkVouched(final long term, final long match)
    {
        final SimNode leader = node.world().leaderOf(term);
        if (null != leader && match > 0)
        {
            Rule.check(match <= leader.log().lastIndex() && leader.digestAt(match) == node.digestAt(match),
                "a follower vouches for what the leader has, never for its own tail", node.id(), match);
        }
    }
}
