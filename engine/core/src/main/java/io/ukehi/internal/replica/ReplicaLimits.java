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
    public static final int APPLY_LIMIT_DEFAULT = 1024;

    /** Default of the maximum number of commands in flight. */
    public static final int PENDING_LIMIT_DEFAULT = 64 * 1024;

    /** Default of the maximum bytes of commands in flight. */
    public static final int PENDING_LENGTH_DEFAULT = 64 * 1024 * 1024;

    /** Bytes of queries that wait. */
    public static final int READ_QUEUE_LENGTH_DEFAULT = 1024 * 1024;

    public ReplicaLimits(final int maxReplyLength)
    {
        this(APPLY_LIMIT_DEFAULT, PENDING_LIMIT_DEFAULT, maxReplyLength, FencingToken.MAX_PART, SessionLimits.DEFAULT);
    }

    public ReplicaLimits(
        final int applyLimit,
        final int pendingLimit,
        final int maxReplyLength,
        final long maxTokenSequence,
        final SessionLimits sessions)
    {
        this(
            applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions, READ_QUEUE_LENGTH_DEFAULT,
            PENDING_LENGTH_DEFAULT);
    }

    /** Limits of a member that asks for no limit of timers. */
    public ReplicaLimits(
        final int applyLimit,
        final int pendingLimit,
        final int maxReplyLength,
        final long maxTokenSequence,
        final SessionLimits sessions,
        final int readQueueLength,
        final long pendingLength)
    {
        this(
            applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions, readQueueLength, pendingLength,
            Configuration.NO_TIMER_LIMIT);
    }

    /** Limits of a member without checks. */
    public ReplicaLimits(
        final int applyLimit,
        final int pendingLimit,
        final int maxReplyLength,
        final long maxTokenSequence,
        final SessionLimits sessions,
        final int readQueueLength,
        final long pendingLength,
        final int timerLimit)
    {
        this(
            applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions, readQueueLength, pendingLength,
            timerLimit, CheckPolicy.OFF);
    }

    /** The same limits, with other settings for checks. */
    public ReplicaLimits with(final CheckPolicy policy)
    {
        return new ReplicaLimits(
            applyLimit, pendingLimit, maxReplyLength, maxTokenSequence, sessions, readQueueLength, pendingLength,
            timerLimit, policy);
    }
}
