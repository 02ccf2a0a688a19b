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

    /** Another change of the members may be in progress. */
    IN_PROGRESS,

    /** Too few of the new voters answer, or too many may have lost entries. The voters have not changed. */
    WOULD_LOSE_QUORUM,

    /** The new voter stays a learner: it was silent, did not catch up and pass a check, or has too old a build. */
    NOT_CAUGHT_UP,

    /** The request is invalid. */
    INVALID,

    /** The member stopped before the result was known. */
    STOPPED,

    /** The member has reported an outcome that only a later version of Ukehi knows. */
    UNKNOWN
}
