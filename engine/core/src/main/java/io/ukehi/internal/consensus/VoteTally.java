package io.ukehi.internal.consensus;

/** The set of members that have voted for this node in the present election. A repeated answer counts once. */
final class VoteTally
{
    private final Membership membership;
    private long granted;
    private boolean ownVote;

    VoteTally(final Membership membership)
    {
        this.membership = membership;
    }

    /** Begins an election with the node's own vote. */
    void begin()
    {
        granted = 0;
        ownVote = true;
    }

    /** Adds a vote. Those of other nodes than peers are ignored, and those of learners do not count. */
    void add(final int voterId)
    {
        final int position = membership.positionOf(voterId);
        if (position >= 0)
        {
            granted |= 1L << position;
        }
    }

    boolean hasVoted(final int position)
    {
        return 0 != (granted & 1L << position);
    }

    boolean isWon()
    {
        return membership.isMajority(granted, ownVote);
    }
}
