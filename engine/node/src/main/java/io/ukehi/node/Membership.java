package io.ukehi.node;

import java.util.List;

/**
 * The members of a cluster, as the newest entry in a member's log names them. That entry may not be committed yet.
 *
 * @param voters   the members that vote. While the voters change, these are the old and the new ones.
 * @param learners the members that get the log and do not vote.
 */
public record Membership(List<MemberAddress> voters, List<MemberAddress> learners)
{
    /** Copies the lists. */
    public Membership
    {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }
}
