package io.ukehi.sim.world;

import io.ukehi.codecs.peer.AckDecoder;
import io.ukehi.codecs.peer.AppendDecoder;
import io.ukehi.codecs.peer.HeartbeatDecoder;
import io.ukehi.codecs.peer.MessageHeaderDecoder;
import io.ukehi.codecs.peer.VoteReplyDecoder;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.raft.Role;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimEvent;

/** Remembers the messages that a node has received in its present run and must obey. */
final class ReceivedMessages
{
    private final SimNode node;
    private final Raft raft;
    private final long electionMinNs;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendDecoder append = new AppendDecoder();
    private final HeartbeatDecoder heartbeat = new HeartbeatDecoder();
    private final AckDecoder ack = new AckDecoder();
    private final VoteReplyDecoder voteReply = new VoteReplyDecoder();
    /** The term whose leader was heard, its latest messages, and when they came, by the time the node listened. */
    private long leaderTerm = -1;
    private long appendSequence;
    private long heartbeatSequence;
    private long leaderHeardNs;

    ReceivedMessages(final SimNode node, final Raft raft, final long electionMinNs)
    {
        this.node = node;
        this.raft = raft;
        this.electionMinNs = electionMinNs;
    }

    /** A message has been taken, of which at most the entries are damaged, when the node had listened for so long. */
    void onHeard(final SimEvent event, final long listenedNs)
    {
        header.wrap(event.buffer, 0);
        switch (header.templateId())
        {
            case AppendDecoder.TEMPLATE_ID ->
            {
                append.wrapAndApplyHeader(event.buffer, 0, header);
                onLeader(event.from, append.term(), append.sequence(), 0, listenedNs);
            }
            case HeartbeatDecoder.TEMPLATE_ID ->
            {
                heartbeat.wrapAndApplyHeader(event.buffer, 0, header);
                onLeader(event.from, heartbeat.term(), 0, heartbeat.sequence(), listenedNs);
            }
            case AckDecoder.TEMPLATE_ID -> onTerm(ack.wrapAndApplyHeader(event.buffer, 0, header).term());
            case VoteReplyDecoder.TEMPLATE_ID ->
                onTerm(voteReply.wrapAndApplyHeader(event.buffer, 0, header).term());
            default ->
            {
                // Nothing that binds the node.
            }
        }
    }

    /** Section 5.1: an answer with a higher term makes the node follow into that term. */
    private void onTerm(final long term)
    {
        Rule.check(raft.term() >= term, "a higher term in an answer is obeyed", node.id(), term);
    }

    /** Only what is new shows that the leader is alive. */
    private void onLeader(
        final int fromId, final long term, final long newAppend, final long newHeartbeat, final long listenedNs)
    {
        if (term != raft.term() || fromId != raft.leaderId())
        {
            return;
        }
        final boolean isNew = leaderTerm != term;
        if (isNew || newAppend > appendSequence || newHeartbeat > heartbeatSequence)
        {
            appendSequence = isNew ? 0 : appendSequence;
            heartbeatSequence = isNew ? 0 : heartbeatSequence;
            leaderTerm = term;
            appendSequence = Math.max(appendSequence, newAppend);
            heartbeatSequence = Math.max(heartbeatSequence, newHeartbeat);
            leaderHeardNs = listenedNs;
        }
    }

    /** Whether the node follows a leader that it heard within the shortest election timeout (thesis 4.2.3, 9.6). */
    boolean hasRecentLeader(final long listenedNs)
    {
        return Role.FOLLOWER == raft.role() && RaftListener.NO_LEADER != raft.leaderId() && !isInVain(listenedNs);
    }

    /** Whether the node has listened in vain to the leader of its term for the shortest election timeout. */
    boolean isInVain(final long listenedNs)
    {
        return leaderTerm != raft.term() || listenedNs - leaderHeardNs >= electionMinNs;
    }
}
