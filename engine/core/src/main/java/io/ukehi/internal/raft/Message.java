package io.ukehi.internal.raft;

import org.agrona.DirectBuffer;

/**
 * A Raft message between two members. Each {@link Type} names the fields that it uses; the others have any
 * value. The sender reuses one instance and so does the receiver, so a message is only valid during the call.
 */
public final class Message
{
    /** What a message says. */
    public enum Type
    {
        /**
         * Asks for a vote: {@link #voteKind}, and {@link #lastIndex} and {@link #lastTerm} of the candidate's log.
         * {@link #term} is the one that the candidate stands in, or would stand in after a pre-vote.
         */
        VOTE_REQUEST,

        /** Answers it: {@link #voteKind} and {@link #requestTerm} as asked, and {@link #isGranted}. */
        VOTE_REPLY,

        /**
         * Carries the leader's log to a follower: {@link #sequence}, {@link #prevIndex}, {@link #prevTerm}, {@link
         * #commitIndex}, and as the {@link #body} whole entries, or none in a probe.
         */
        APPEND,

        /**
         * Answers the leader: {@link #ackKind}, {@link #sequence}, {@link #heartbeatSequence}, {@link #runId},
         * {@link #matchIndex}, {@link #lastIndex}, {@link #conflictIndex}, {@link #conflictTerm},
         * {@link #appliedIndex} and {@link #pace}.
         */
        ACK,

        /** Shows that the leader is alive: {@link #sequence} and {@link #commitIndex}. */
        HEARTBEAT,

        /** Asks a follower to stand for election at once. */
        TIMEOUT_NOW,

        /** Asks the leader for a read index (thesis 6.4): {@link #requestId} and {@link #runId}. */
        READ_INDEX_REQUEST,

        /**
         * Answers it after a majority has confirmed the leader: {@link #requestId} and {@link #runId} as asked,
         * and {@link #index}, the commit index after the request.
         */
        READ_INDEX_REPLY,

        /**
         * Asks any member for committed entries: {@link #runId}, {@link #fromIndex} and {@link #toIndex}, both 0
         * if only the end of the leader's log is wanted.
         */
        REPAIR_REQUEST,

        /**
         * Answers it: {@link #runId} as asked, {@link #lastIndex} of a leader's log or {@link
         * #NOT_LEADING}, and as the {@link #body} entries from the first one requested, or none.
         */
        REPAIR_REPLY,

        /** Offers a snapshot to a follower that has fallen behind the log: {@link #attempt} and its description. */
        SNAPSHOT_OFFER,

        /** Carries a {@link #chunk} of the snapshot offered in {@link #attempt}, with its own checksum. */
        SNAPSHOT_CHUNK,

        /**
         * Tells the leader how far a follower is: {@link #snapshotStatus}, {@link #attempt}, {@link #index} of the
         * snapshot, {@link #chunk} wanted next and {@link #chunkLimit}.
         */
        SNAPSHOT_STATUS,

        /** Tells a member the {@link #digest} of the state in this member's snapshot at an {@link #index}. */
        SNAPSHOT_DIGEST,

        /**
         * Tells a member about this one's state: {@link #commitIndex}, the {@link #index} from which it wants a check,
         * and as the {@link #body} its last {@link Digests}, then the {@link Failure} at which it waits, if any.
         */
        CHECK_REPORT,

        /** Has as the {@link #body} short digests of states from {@link #fromIndex} to {@link #toIndex}. */
        DIGEST_TRAIL
    }

    /** {@link #lastIndex} of a member that does not lead. */
    public static final long NOT_LEADING = -1;

    public Type type;
    /** The other member: the receiver of a message to send, the sender of one received. */
    public int peerId;
    /** The sender's term. */
    public long term;
    public VoteKind voteKind;
    public boolean isGranted;
    public long requestTerm;
    /**
     * Number of an append in the leader's session with the follower, or of a heartbeat round in the term, from 1.
     * ACCEPTED: the highest append of this leader; REJECTED: the one refused.
     */
    public long sequence;
    /** Index before the first entry, and its term. */
    public long prevIndex;
    public long prevTerm;
    public long commitIndex;
    public AckKind ackKind;
    /** Highest heartbeat round of this leader in its term, 0 if none. */
    public long heartbeatSequence;
    /** Run id of the process that sends acknowledgements or requests, chosen at random at each start. */
    public long runId;
    /** ACCEPTED: highest index acknowledged; 0 if the log is empty, -1 if the follower is in doubt. */
    public long matchIndex;
    /** Where the sender's log ends. */
    public long lastIndex;
    public long lastTerm;
    /** REJECTED: where the leader should continue its search; FORKED: first different entry. */
    public long conflictIndex;
    /** REJECTED: term at the previous index, {@link RaftLog#UNKNOWN_TERM} if it is not held. */
    public long conflictTerm;
    /** The last entry that the sender has applied, and how many it can apply in a second. */
    public long appliedIndex;
    public int pace;
    /** Whether clients follow the log at the sender of an acknowledgement. */
    public boolean hasSubscribers;
    /** 1 or greater, used once by each process. */
    public long requestId;
    public long index;
    public long fromIndex;
    public long toIndex;
    /** Number of an offer in this leadership, from 1. */
    public long attempt;
    public SnapshotStatus snapshotStatus;
    /** Number of a chunk, from 0. */
    public int chunk;
    /** First chunk for which there is no room yet. */
    public int chunkLimit;
    public long digest;
    /** What follows the fields: {@link #length} bytes from an {@link #offset} on. A receiver has yet to verify it. */
    public DirectBuffer body;
    public int offset;
    public int length;
    /** Number of entries in an append to send. */
    public int count;
    /** Whether nobody waits for this message. Only the transport acts on that. */
    public boolean isRoutine;

    /** Sets the entries that follow the fields: whole ones, or none if the run is null. */
    public Message entries(final EntryCursor run)
    {
        count = null == run ? 0 : run.skippedCount() + run.count();
        return null == run ? body(null, 0, 0) : body(run.buffer(), run.offset(), run.length());
    }

    /** Sets what follows the fields; nothing if the length is 0. */
    public Message body(final DirectBuffer buffer, final int bodyOffset, final int bodyLength)
    {
        body = buffer;
        offset = bodyOffset;
        length = bodyLength;
        return this;
    }
}
