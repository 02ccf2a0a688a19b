package io.ukehi.internal.replica;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.raft.Configuration;

/**
 * Limits of a replica.
 *
 * @param applyLimit       entries applied in one cycle, 1 or more.
 * @param pendingLimit     open commands, 1 or more.
 * @param maxReplyLength   of the state machine, in bytes.
 * @param maxTokenSequence fencing tokens in one term, 1 to {@link FencingToken#MAX_PART}; lower than that in tests.
 * @param sessions         of clients.
 * @param readQueueLength  bytes of each of the two queues of queries, a power of two; an eighth is the longest query.
 * @param pendingLength    bytes of open commands, 1 or more; a single command may be longer.
 * @param timerLimit       pending timers for which this member has memory, 1 or more; the members agree on the limit.
 * @param checks           how the member compares its state with the others.
 */
public record ReplicaLimits(
    int applyLimit, int pendingLimit, int maxReplyLength, long maxTokenSequence, SessionLimits sessions,
    int readQueueLength, long pendingLength, int timerLimit, CheckPolicy checks)
{
    /** Entries applied in one cycle. */
    public static final int APPLY_LIMIT_DEFAULT = 16 * 1024;

    /**
     * The most queries that a member answers in one cycle, and the most entries that a leader applies. Replies leave at
     * the end of the cycle, and their clients can then work while the leader goes on.
     */
    static final int MAX_ANSWERS = 1024;

    /** Default of the maximum number of commands in flight. */
    public static final int PENDING_LIMIT_DEFAULT = 256 * 1024;

    /** Default of the maximum bytes of commands in flight. */
    public static final int PENDING_LENGTH_DEFAULT = 64 * 1024 * 1024;

    /** Bytes of queries that wait. */
    public static final int READ_QUEUE_LENGTH_DEFAULT = 1024 * 1024;

    /** The defaults, without checks and without a limit of timers. */
    public ReplicaLimits(final int maxReplyLength)
    {
        this(APPLY_LIMIT_DEFAULT, PENDING_LIMIT_DEFAULT, maxReplyLength, FencingToken.MAX_PART, SessionLimits.DEFAULT,
            READ_QUEUE_LENGTH_DEFAULT, PENDING_LENGTH_DEFAULT, Configuration.NO_TIMER_LIMIT, CheckPolicy.OFF);
    }

    public ReplicaLimits withApplyLimit(final int value)
    {
        return new ReplicaLimits(value, pendingLimit, maxReplyLength, maxTokenSequence, sessions,
            readQueueLength, pendingLength, timerLimit, checks);
    }

    public ReplicaLimits withPendingLimit(final int value)
    {
        return new ReplicaLimits(applyLimit, value, maxReplyLength, maxTokenSequence, sessions,
            readQueueLength, pendingLength, timerLimit, checks);
    }

    public ReplicaLimits withMaxTokenSequence(final long value)
    {
        return new ReplicaLimits(applyLimit, pendingLimit, maxReplyLength, value, sessions,
            readQueueLength, pendingLength, timerLimit, checks);
    }

    public ReplicaLimits withSessions(final SessionLimits value)
    {
        return new ReplicaLimits(applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, value,
            readQueueLength, pendingLength, timerLimit, checks);
    }

    public ReplicaLimits withReadQueueLength(final int value)
    {
        return new ReplicaLimits(applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions,
            value, pendingLength, timerLimit, checks);
    }

    public ReplicaLimits withPendingLength(final long value)
    {
        return new ReplicaLimits(applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions,
            readQueueLength, value, timerLimit, checks);
    }

    public ReplicaLimits withTimerLimit(final int value)
    {
        return new ReplicaLimits(applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions,
            readQueueLength, pendingLength, value, checks);
    }

    public ReplicaLimits with(final CheckPolicy value)
    {
        return new ReplicaLimits(applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions,
            readQueueLength, pendingLength, timerLimit, value);
    }

    /** Bytes of heap for the table of so many commands in flight. */
    public static long pendingHeapLength(final int pendingLimit)
    {
        return (long)PendingProposals.SLOT_LENGTH * PendingProposals.slotsFor(pendingLimit);
    }
}
