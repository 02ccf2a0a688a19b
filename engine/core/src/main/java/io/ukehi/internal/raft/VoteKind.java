package io.ukehi.internal.raft;

/** Kinds of votes. */
public enum VoteKind
{
    /** Asks whether the voter would vote for the candidate. Binds nobody and moves no term (thesis 9.6). */
    PRE_VOTE,

    /** Asks for the vote (Raft section 5.2). */
    VOTE,

    /** Asks for the vote in an election that the leader itself wants, so that voters do not wait until it is silent. */
    VOTE_FORCED
}
