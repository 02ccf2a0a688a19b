package io.ukehi.raft;

/** The role of a node in its current term. */
public enum Role
{
    /** Follows a leader, or waits for one. */
    FOLLOWER,

    /** Asks whether it would be elected, before it moves to a new term (thesis 9.6). */
    PRE_CANDIDATE,

    /** Stands for election. */
    CANDIDATE,

    /** Leads. */
    LEADER
}
