package io.ukehi.raft;

/** How a query has ended. A query never changes the state. */
public enum QueryOutcome
{
    ANSWERED,

    /** Another member leads. */
    NOT_LEADER,

    /** The member knows no leader, or the leader changed before it answered. */
    NO_LEADER,

    /** Too many queries wait. */
    BACK_PRESSURED,

    /** The query is too long. */
    TOO_LARGE,

    /** The member replays its log. */
    RECOVERING,

    /** The member does not know whether its state is new enough. */
    TOO_STALE,

    /** The state machine answers no queries. */
    UNSUPPORTED,

    /** Members have different states, and no majority has the same one. An operator must decide. */
    STATES_DIFFER,

    /** No member has answered, or its answer is of a later version. */
    UNKNOWN,

    /** The state machine threw an exception for this query. The member goes on. */
    FAILED
}
