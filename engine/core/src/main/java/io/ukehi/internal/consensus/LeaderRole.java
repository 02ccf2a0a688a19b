package io.ukehi.internal.consensus;

/** What an election needs of the leader's duties. */
interface LeaderRole
{
    /** This node has won the election of its term. */
    void begin();

    /** This node no longer leads. */
    void end();

    /** Whether a majority, this node included, has been heard in this term during the last such time of listening. */
    boolean hasQuorumWithin(long timeNs);
}
