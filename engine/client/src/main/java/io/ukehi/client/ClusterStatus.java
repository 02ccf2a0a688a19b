package io.ukehi.client;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The status of the members of a cluster. Each member answers separately, so the answers are from slightly different
 * times.
 *
 * @param members the statuses of the members that answered, in the order of the client's endpoints.
 * @param silent  the ids of the members that did not answer in time.
 */
public record ClusterStatus(List<MemberStatus> members, List<Integer> silent)
{
    /** Copies the lists, so that a status is immutable. */
    public ClusterStatus
    {
        members = List.copyOf(members);
        silent = List.copyOf(silent);
    }

    /** Returns the id of the member that leads in the highest reported term, or -1 if no member says that it leads. */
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
     * Returns the ids of the members, grouped by cluster. The key is the cluster's identity, a random number that is
     * chosen when the cluster begins. Members without an identity are left out. More than one entry means that the
     * endpoints lead to several clusters.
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
