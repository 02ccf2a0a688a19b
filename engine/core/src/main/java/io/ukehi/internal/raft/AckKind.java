package io.ukehi.internal.raft;

/** The kinds of a follower's acknowledgement. */
public enum AckKind
{
    /** The log matches the leader's up to the match index and is durable as configured. */
    ACCEPTED,

    /** The entry before those of the append is not in the log. */
    REJECTED,

    /** The leader's term is over. */
    STALE_TERM,

    /** The follower has committed an entry that differs from the leader's. */
    FORKED
}
