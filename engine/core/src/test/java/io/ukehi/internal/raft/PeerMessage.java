package io.ukehi.internal.raft;

/** A {@link Message} that was sent, as a value that stays, until it is delivered. */
public sealed interface PeerMessage
{
    /** Who sent it. */
    int from();

    /** Who is to have it. */
    int to();

    /** The sender's term when it was sent; of a request for a pre-vote the one after. */
    long term();

    /** The message as its receiver gets it. */
    Message message();

    /** Hands it to the receiver. */
    default void deliver(final PeerHandler handler)
    {
        handler.step(message());
    }

    /** A copy of a message of a member. */
    static PeerMessage of(final int from, final Message m)
    {
        final byte[] body = new byte[m.length];
        if (m.length > 0)
        {
            m.body.getBytes(m.offset, body);
        }
        return switch (m.type)
        {
            case VOTE_REQUEST -> new VoteRequest(from, m.peerId, m.voteKind, m.term, m.lastIndex, m.lastTerm);
            case VOTE_REPLY -> new VoteReply(from, m.peerId, m.voteKind, m.term, m.requestTerm, m.isGranted);
            case APPEND -> new Append(
                from, m.peerId, m.term, m.sequence, m.prevIndex, m.prevTerm, m.commitIndex, m.count, body);
            case ACK -> new Ack(
                from, m.peerId, m.ackKind, m.term, m.sequence, m.heartbeatSequence, m.runId, m.matchIndex,
                m.lastIndex, m.conflictIndex, m.conflictTerm);
            case HEARTBEAT -> new Heartbeat(from, m.peerId, m.term, m.sequence, m.commitIndex);
            case TIMEOUT_NOW -> new TimeoutNow(from, m.peerId, m.term);
            case READ_INDEX_REQUEST -> new ReadIndexRequest(from, m.peerId, m.term, m.requestId, m.runId);
            case READ_INDEX_REPLY -> new ReadIndexReply(from, m.peerId, m.term, m.requestId, m.runId, m.index);
            case REPAIR_REQUEST -> new RepairRequest(from, m.peerId, m.term, m.runId, m.fromIndex, m.toIndex);
            case REPAIR_REPLY -> new RepairReply(from, m.peerId, m.term, m.runId, m.lastIndex, body);
            default -> throw new IllegalArgumentException("no value for " + m.type);
        };
    }

    /** See {@link Message.Type#VOTE_REQUEST}. */
    record VoteRequest(int from, int to, VoteKind kind, long term, long lastLogIndex, long lastLogTerm)
        implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.voteRequest(from, kind, term, lastLogIndex, lastLogTerm);
        }
    }

    /** See {@link Message.Type#VOTE_REPLY}. */
    record VoteReply(int from, int to, VoteKind kind, long term, long requestTerm, boolean granted)
        implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.voteReply(from, kind, term, requestTerm, granted);
        }
    }

    /** See {@link Message.Type#APPEND}; the frames are a copy, {@code count} of them. */
    record Append(
        int from, int to, long term, long sequence, long prevIndex, long prevTerm, long commitIndex,
        int count, byte[] frames) implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.append(
                from, term, sequence, prevIndex, prevTerm, commitIndex, frames);
        }

        @Override
        public String toString()
        {
            return "Append[" + from + "->" + to + " term=" + term + " seq=" + sequence + " prev=" + prevIndex + "@" +
                prevTerm + " commit=" + commitIndex + " count=" + count + "]";
        }
    }

    /** See {@link Message.Type#ACK}. */
    record Ack(
        int from, int to, AckKind kind, long term, long sequence, long heartbeatSequence, long runId,
        long matchIndex, long lastIndex, long conflictIndex, long conflictTerm) implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.ack(
                from, kind, term, sequence, heartbeatSequence, runId,
                matchIndex, lastIndex, conflictIndex, conflictTerm);
        }
    }

    /** See {@link Message.Type#HEARTBEAT}. */
    record Heartbeat(int from, int to, long term, long sequence, long commitIndex) implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.heartbeat(from, term, sequence, commitIndex);
        }
    }

    /** See {@link Message.Type#TIMEOUT_NOW}. */
    record TimeoutNow(int from, int to, long term) implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.timeoutNow(from, term);
        }
    }

    /** See {@link Message.Type#REPAIR_REQUEST}. */
    record RepairRequest(int from, int to, long term, long runId, long fromIndex, long toIndex)
        implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.repairRequest(from, term, runId, fromIndex, toIndex);
        }
    }

    /** See {@link Message.Type#REPAIR_REPLY}; the frames are a copy. */
    record RepairReply(int from, int to, long term, long runId, long leaderLastIndex, byte[] frames)
        implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.repairReply(
                from, term, runId, leaderLastIndex, frames);
        }
    }

    /** See {@link Message.Type#READ_INDEX_REQUEST}. */
    record ReadIndexRequest(int from, int to, long term, long requestId, long runId) implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.readIndexRequest(from, term, requestId, runId);
        }
    }

    /** See {@link Message.Type#READ_INDEX_REPLY}. */
    record ReadIndexReply(int from, int to, long term, long requestId, long runId, long index)
        implements PeerMessage
    {
        @Override
        public Message message()
        {
            return Messages.readIndexReply(from, term, requestId, runId, index);
        }
    }
}
