package io.ukehi.client;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The status of the members of a cluster. Each member answers separately, so the answers are of slightly different
 * times.
 *
 * @param members in the order of the client's endpoints: those that answered.
 * @param silent  ids of the members that did not answer in time.
 */
public record ClusterStatus(List<MemberStatus> members, List<Integer> silent)
{
    /** Defensive copies, so that a status is a value. */
    public ClusterStatus
    {
        members = List.copyOf(members);
        silent = List.copyOf(silent);
    }

    /** Id of the member that leads in the highest reported term, or -1 if no member says that it leads. */
    public int leaderId()
    {
        int leaderId = -1;
        long term = -1;
        for (final MemberStatus member : members)
        {
            if (member.isLeader() && member.term() > term)
            {
                leaderId = member.nodeId();
                term = member.term();
            }
        }
        return leaderId;
    }

    /**
     * The members by cluster. The key is the cluster's identity, a random number from its beginning. Members without
     * one are left out. More than one entry means that the endpoints lead to several clusters.
     */
    public SortedMap<Long, List<Integer>> clusters()
    {
        final SortedMap<Long, List<Integer>> clusters = new TreeMap<>(Long::compareUnsigned);
        for (final MemberStatus member : members)
        {
            if (0 != member.identity())
            {
                clusters.computeIfAbsent(member.identity(), ignored -> new ArrayList<>()).add(member.nodeId());
            }
        }
        return clusters;
    }
}
