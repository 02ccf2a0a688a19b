package io.ukehi.raft;

/** The role of a node in its current term. */
public enum Role
{
    /** The node follows a leader, or waits for one. */
    FOLLOWER,

    /**
     * The node asks whether it would be elected before it moves to a new term (pre-vote, section 9.6 of the Raft
     * thesis).
     */
    PRE_CANDIDATE,

    /** The node stands for election. */
    CANDIDATE,

    /** The node is the leader. */
    LEADER
}
