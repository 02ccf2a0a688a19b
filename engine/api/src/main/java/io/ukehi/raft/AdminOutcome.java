package io.ukehi.raft;

/** How an operator's request has ended. */
public enum AdminOutcome
{
    /** It is done. A change of the members is committed. */
    DONE,

    /** It has begun. The status shows when it is complete. */
    STARTED,

    /** Another member leads. */
    NOT_LEADER,

    /** The target is no member, or there is no suitable voter. */
    NO_SUCH_MEMBER,

    /** A transfer of leadership is under way. */
    BUSY,

    /** The member replays its log. */
    RECOVERING,

    /** The member does not support the request. */
    UNSUPPORTED,

    /** Another change of the members may be under way. */
    IN_PROGRESS,

    /** Too few of the new voters answer, or too many may have lost entries. The voters have not changed. */
    WOULD_LOSE_QUORUM,

    /** The new voter was silent or did not catch up. It stays a learner. */
    NOT_CAUGHT_UP,

    /** The request is wrong. */
    INVALID,

    /** The member stopped before the result was known. */
    STOPPED,

    /** An outcome of a later version. */
    UNKNOWN
}
