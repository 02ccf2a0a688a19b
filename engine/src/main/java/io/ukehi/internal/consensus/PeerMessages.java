package io.ukehi.internal.consensus;

import io.ukehi.internal.CoverageMark;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.PeerHandler;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.raft.Role;

/**
 * Compares the terms of peers' messages with this node's (Raft section 5.1), and passes them on to the part of
 * {@link Raft} that handles them.
 */
final class PeerMessages
{
    private final Raft raft;
    private final RaftState state;

    PeerMessages(final Raft raft, final RaftState state)
    {
        this.raft = raft;
        this.state = state;
    }

    /** As {@link PeerHandler#step}. */
    void step(final Message message)
    {
        final int fromId = message.peerId;
        if (message.term < 0 || message.term > RaftConfig.MAX_TERM || fromId == state.nodeId)
        {
            state.events.onRefused(fromId, "a term or sender that cannot be");
            return;
        }
        switch (message.type)
        {
            case VOTE_REQUEST -> onVoteRequest(message);
            case VOTE_REPLY -> raft.election.onVoteReply(message, message.isGranted && raft.lives.hasItsLog(fromId));
            case APPEND ->
            {
                if (isOfCurrentLeader(message, raft.follower.isNewAppend(message)))
                {
                    raft.follower.onAppend(message);
                }
            }
            case HEARTBEAT ->
            {
                if (isOfCurrentLeader(message, raft.follower.isNewHeartbeat(message)))
                {
                    raft.follower.onHeartbeat(message);
                }
            }
            // A message about a snapshot does not tell that the leader is alive.
            case SNAPSHOT_OFFER ->
            {
                if (isOfCurrentLeader(message, false))
                {
                    raft.follower.receiver.onOffer(message);
                }
            }
            case SNAPSHOT_CHUNK ->
            {
                if (isOfCurrentLeader(message, false))
                {
                    raft.follower.receiver.onChunk(message);
                }
            }
            case ACK, SNAPSHOT_STATUS, READ_INDEX_REQUEST -> toLeader(message);
            case TIMEOUT_NOW, READ_INDEX_REPLY ->
            {
                if (isOfFollowedLeader(message))
                {
                    onLeaderWish(message);
                }
            }
            case REPAIR_REQUEST -> raft.repair.onRequest(message);
            case REPAIR_REPLY ->
            {
                raft.doubt.onLeaderLog(fromId, message.term, message.incarnation, message.lastIndex);
                raft.repair.onReply(message);
            }
            case SNAPSHOT_DIGEST -> raft.digests.onTold(fromId, message.index, message.digest);
        }
    }

    private void onVoteRequest(final Message request)
    {
        if (raft.lives.hasItsLog(request.peerId))
        {
            if (request.lastIndex > 0)
            {
                onCluster(request.peerId, 0);
            }
            raft.election.onVoteRequest(request);
        }
    }

    private void toLeader(final Message message)
    {
        if (message.term > state.term() && Message.Type.ACK == message.type)
        {
            // A member has a higher term (section 5.1). A leader steps down, and may be elected again in a higher one.
            raft.election.follow(message.term, RaftListener.NO_LEADER);
        }
        else if (message.term == state.term() && Role.LEADER == state.role())
        {
            raft.leadership.step(message);
        }
    }

    private void onLeaderWish(final Message message)
    {
        if (Message.Type.READ_INDEX_REPLY == message.type)
        {
            if (raft.reads.onReply(message))
            {
                raft.witnesses.onLeaderConfirmed();
            }
        }
        else if (raft.election.mayStand() && raft.doubt.mayStand())
        {
            CoverageMark.TIMEOUT_NOW_OBEYED.hit();
            raft.election.standNow(false);
        }
    }

    /**
     * Handles the term of a leader's message. Returns true if this node now follows its sender. Only a new message
     * shows that the leader is alive. The network may repeat an old one after the leader's death.
     */
    private boolean isOfCurrentLeader(final Message message, final boolean isNew)
    {
        final int fromId = message.peerId;
        final long term = message.term;
        if (term < state.term())
        {
            CoverageMark.STALE_LEADER_TOLD.hit();
            state.sender.send(state.ack(AckKind.STALE_TERM, fromId));
            return false;
        }
        if (term == state.term() && (Role.LEADER == state.role() ||
            (RaftListener.NO_LEADER != state.leaderId() && fromId != state.leaderId())))
        {
            state.events.onRefused(fromId, "two leaders of one term");
            return false;
        }
        final boolean isFollowed = isOfFollowedLeader(message);
        if (isNew)
        {
            if (!isFollowed)
            {
                raft.election.follow(term, fromId);
            }
            raft.election.onLeaderContact();
        }
        return isNew || isFollowed;
    }

    private boolean isOfFollowedLeader(final Message message)
    {
        return message.term == state.term() && message.peerId == state.leaderId() && Role.FOLLOWER == state.role();
    }

    /** As {@link Raft#onIntroduction}. */
    boolean onIntroduction(final int fromId, final Introduction introduction)
    {
        if (introduction.term > RaftConfig.MAX_TERM)
        {
            state.events.onRefused(fromId, "a term that cannot be");
            return false;
        }
        final Lives.Peer peer = raft.lives.onIntroduction(fromId, introduction);
        if (raft.doubt.isDoubtful() && !raft.doubt.isNew() && Role.FOLLOWER != state.role())
        {
            // This node has just learned that its directory is an older copy.
            raft.election.follow(state.term(), RaftListener.NO_LEADER);
        }
        if (null == peer)
        {
            return false;
        }
        if (!peer.isNew && (!peer.isOlderVersion || state.membership.isAlone()))
        {
            onCluster(fromId, introduction.identity);
        }
        raft.leadership.changes.onIntroduction();
        raft.leadership.preference.onPriority(fromId, introduction.priority);
        return true;
    }

    /** Another member belongs to a cluster or has a log, so a new member does not begin another one. */
    private void onCluster(final int fromId, final long identity)
    {
        if (raft.doubt.isNew())
        {
            raft.bootstrap.onCluster(fromId, identity);
            if (!raft.doubt.mayStand() && Role.FOLLOWER != state.role())
            {
                raft.election.follow(state.term(), RaftListener.NO_LEADER);
            }
        }
    }
}
