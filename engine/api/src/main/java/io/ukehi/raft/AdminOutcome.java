package io.ukehi.raft;

/** The outcome of an operator's request. */
public enum AdminOutcome
{
    /** The request is complete. If it changes the members, the change is committed. */
    DONE,

    /** The operation has begun. The status shows when it is complete. */
    STARTED,

    /** Another member is the leader. */
    NOT_LEADER,

    /** The target is not a member, or there is no suitable voter. */
    NO_SUCH_MEMBER,

    /** A transfer of leadership is in progress. */
    BUSY,

    /** The member is replaying its log. */
    RECOVERING,

    /** The member does not support the request. */
    UNSUPPORTED,

    /** Another change of the members may be in progress, or the leader is not ready. Try again. */
    IN_PROGRESS,

    /**
     * Too few of the future voters have answered the leader within an election timeout, or too many may have lost
     * entries. The voters have not changed. First remove or replace the silent or doubtful voters, one by one.
     */
    WOULD_LOSE_QUORUM,

    /**
     * The new voter stays a learner. It was silent for 5 election timeouts, made no progress for 200 (5,000 while it
     * loads a snapshot or applies the log), or lacks the state machine version in force. Read its log, since it stops
     * if its state differs, and try again. Or the target of a transfer is silent, or has much to apply.
     */
    NOT_CAUGHT_UP,

    /**
     * The request is invalid. For example, an address is malformed or belongs to another member, or the change would
     * leave eight voters or none.
     */
    INVALID,

    /** The member stopped before the result was known. */
    STOPPED,

    /** No member reports this outcome. */
    UNKNOWN
}
