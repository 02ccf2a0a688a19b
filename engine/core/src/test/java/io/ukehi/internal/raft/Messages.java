package io.ukehi.internal.raft;

import org.agrona.concurrent.UnsafeBuffer;

/** New messages from their values, for tests. Each is to a peer if it is sent, and from it if it is received. */
public final class Messages
{
    /** A node without a state machine is never behind. */
    public static final int PACE_WITHOUT_STATE = Integer.MAX_VALUE;

    private static final byte[] NOTHING = {};

    private Messages()
    {
    }

    private static Message message(final Message.Type type, final int peerId, final long term)
    {
        final Message message = new Message();
        message.type = type;
        message.peerId = peerId;
        message.term = term;
        return message.body(new UnsafeBuffer(NOTHING), 0, 0);
    }

    private static Message message(final Message.Type type, final int peerId, final long term, final byte[] body)
    {
        return message(type, peerId, term).body(new UnsafeBuffer(body), 0, body.length);
    }

    public static Message voteRequest(
        final int peerId, final VoteKind kind, final long term, final long lastLogIndex, final long lastLogTerm)
    {
        final Message message = message(Message.Type.VOTE_REQUEST, peerId, term);
        message.voteKind = kind;
        message.lastIndex = lastLogIndex;
        message.lastTerm = lastLogTerm;
        return message;
    }

    public static Message voteReply(
        final int peerId, final VoteKind kind, final long term, final long requestTerm, final boolean isGranted)
    {
        final Message message = message(Message.Type.VOTE_REPLY, peerId, term);
        message.voteKind = kind;
        message.requestTerm = requestTerm;
        message.isGranted = isGranted;
        return message;
    }

    /** Without entries. */
    public static Message append(
        final int peerId, final long term, final long sequence, final long prevIndex, final long prevTerm,
        final long commitIndex)
    {
        return append(peerId, term, sequence, prevIndex, prevTerm, commitIndex, NOTHING);
    }

    public static Message append(
        final int peerId, final long term, final long sequence, final long prevIndex, final long prevTerm,
        final long commitIndex, final byte[] frames)
    {
        final Message message = message(Message.Type.APPEND, peerId, term, frames);
        message.sequence = sequence;
        message.prevIndex = prevIndex;
        message.prevTerm = prevTerm;
        message.commitIndex = commitIndex;
        return message;
    }

    public static Message ack(
        final int peerId, final AckKind kind, final long term, final long sequence, final long heartbeatSequence,
        final long runId, final long matchIndex, final long lastIndex, final long conflictIndex,
        final long conflictTerm)
    {
        final Message message = message(Message.Type.ACK, peerId, term);
        message.ackKind = kind;
        message.sequence = sequence;
        message.heartbeatSequence = heartbeatSequence;
        message.runId = runId;
        message.matchIndex = matchIndex;
        message.lastIndex = lastIndex;
        message.conflictIndex = conflictIndex;
        message.conflictTerm = conflictTerm;
        // This follower applies each entry at once.
        message.appliedIndex = Math.max(0, matchIndex);
        message.pace = PACE_WITHOUT_STATE;
        return message;
    }

    public static Message heartbeat(final int peerId, final long term, final long sequence, final long commitIndex)
    {
        final Message message = message(Message.Type.HEARTBEAT, peerId, term);
        message.sequence = sequence;
        message.commitIndex = commitIndex;
        return message;
    }

    public static Message timeoutNow(final int peerId, final long term)
    {
        return message(Message.Type.TIMEOUT_NOW, peerId, term);
    }

    public static Message readIndexRequest(
        final int peerId, final long term, final long requestId, final long runId)
    {
        final Message message = message(Message.Type.READ_INDEX_REQUEST, peerId, term);
        message.requestId = requestId;
        message.runId = runId;
        return message;
    }

    public static Message readIndexReply(
        final int peerId, final long term, final long requestId, final long runId, final long index)
    {
        final Message message = message(Message.Type.READ_INDEX_REPLY, peerId, term);
        message.requestId = requestId;
        message.runId = runId;
        message.index = index;
        return message;
    }

    public static Message repairRequest(
        final int peerId, final long term, final long runId, final long fromIndex, final long toIndex)
    {
        final Message message = message(Message.Type.REPAIR_REQUEST, peerId, term);
        message.runId = runId;
        message.fromIndex = fromIndex;
        message.toIndex = toIndex;
        return message;
    }

    public static Message repairReply(
        final int peerId, final long term, final long runId, final long leaderLastIndex, final byte[] frames)
    {
        final Message message = message(Message.Type.REPAIR_REPLY, peerId, term, frames);
        message.runId = runId;
        message.lastIndex = leaderLastIndex;
        return message;
    }

    public static Message snapshotOffer(final int peerId, final long term, final long attempt, final byte[] offer)
    {
        final Message message = message(Message.Type.SNAPSHOT_OFFER, peerId, term, offer);
        message.attempt = attempt;
        return message;
    }

    public static Message snapshotChunk(
        final int peerId, final long term, final long attempt, final int chunk, final byte[] bytes)
    {
        final Message message = message(Message.Type.SNAPSHOT_CHUNK, peerId, term, bytes);
        message.attempt = attempt;
        message.chunk = chunk;
        return message;
    }

    public static Message snapshotStatus(
        final int peerId, final SnapshotStatus status, final long term, final long attempt, final long index,
        final int chunk, final int chunkLimit)
    {
        final Message message = message(Message.Type.SNAPSHOT_STATUS, peerId, term);
        message.snapshotStatus = status;
        message.attempt = attempt;
        message.index = index;
        message.chunk = chunk;
        message.chunkLimit = chunkLimit;
        return message;
    }

    public static Message snapshotDigest(final int peerId, final long term, final long index, final long digest)
    {
        final Message message = message(Message.Type.SNAPSHOT_DIGEST, peerId, term);
        message.index = index;
        message.digest = digest;
        return message;
    }
}
