package io.ukehi.internal.raft;

/**
 * Is told of mistakes with members and clusters that an operator must know of, once for each mistake. The consensus
 * algorithm calls it on the duty-cycle thread, so it must be quick.
 */
public interface ClusterListener
{
    /** Ignores everything. */
    ClusterListener NOBODY = new ClusterListener()
    {
    };

    /**
     * This member is new and waits for others. A cluster begins when they have answered.
     *
     * @param silentIds  configured members that have not answered.
     * @param differentIds new members whose settings name other members than this one's.
     */
    default void onAwaited(final int[] silentIds, final int[] differentIds)
    {
    }

    /**
     * This member and most voters have started on copies of their data directories, so it has taken a timed term.
     *
     * @param isByClock false if the clocks are of no use, so that the term may not be above all lost ones.
     */
    default void onOnlyCopies(final boolean isByClock)
    {
    }

    /**
     * This member is new, and its cluster has already begun. It begins no other, and waits until it is added.
     *
     * @param fromId   member that belongs to the cluster.
     * @param identity of the cluster; {@link ClusterMemory#WITHOUT_IDENTITY} if it has none.
     * @param address  of that member.
     */
    default void onClusterFound(final int fromId, final long identity, final String address)
    {
    }

    /**
     * A node with the id of a member belongs to another cluster than this member. They ignore each other.
     *
     * @param fromId   its member id there.
     * @param identity of its cluster.
     * @param address  its address; empty if it is unknown.
     */
    default void onForeignCluster(final int fromId, final long identity, final String address)
    {
    }

    /**
     * Two running nodes use one member id. The later one is ignored.
     *
     * @param memberId     of both; this member's own if it is one of the two.
     * @param address      of the earlier node.
     * @param otherAddress of the later node, which is told to stop.
     */
    default void onClaimed(final int memberId, final String address, final String otherAddress)
    {
    }

    /**
     * This member's data directory is an older copy of itself: a peer knows a later state of it. Entries that it
     * has acknowledged since may be missing, so it neither votes nor counts until it has caught up.
     *
     * @param fromId the peer.
     */
    default void onOlderCopy(final int fromId)
    {
    }

    /**
     * This member has started, and does not vote before others have shown that its directory is no older copy.
     *
     * @param ids       voters that are silent, or have entries that this member still needs.
     * @param timeoutNs time from its start until it votes all the same; 0 if it never does.
     */
    default void onVotersAwaited(final int[] ids, final long timeoutNs)
    {
    }

    /**
     * A member has committed an entry that differs from this leader's. The member does not count towards a majority.
     *
     * @param memberId the member.
     * @param index    of the first different entry that its log still has.
     */
    default void onForked(final int memberId, final long index)
    {
    }

    /**
     * The wall clocks of this node and another differ by more than five seconds.
     *
     * @param memberId     the other.
     * @param differenceNs how far its clock is ahead of this node's, below 0 if it is behind.
     */
    default void onClockDifference(final int memberId, final long differenceNs)
    {
    }

    /**
     * This leader has found that cluster time and the members' clocks differ by more than five seconds.
     *
     * @param offsetNs how far the clocks are ahead of cluster time, below 0 if they are behind.
     */
    default void onClusterTimeOffset(final long offsetNs)
    {
    }

    /**
     * Another member accepts commands of another length than this one. Leaders accept only what both do.
     *
     * @param memberId  the other.
     * @param maxLength longest command that it accepts, in bytes.
     * @param ownLength longest command that this member accepts, in bytes.
     */
    default void onCommandLengthDifference(final int memberId, final int maxLength, final int ownLength)
    {
    }

    /**
     * An agreed limit is above the capacity of this member, or of another one while this one leads.
     *
     * @param lack what the member lacks, in words that follow its name.
     */
    default void onTooSmall(final int memberId, final String lack)
    {
    }

    /**
     * This member leads, and an agreed limit or its cause is new.
     *
     * @param text  names both, in words that follow the group's name.
     * @param isLow whether a disk or a smaller voter keeps the limit below what a voter's memory would hold.
     */
    default void onLimit(final String text, final boolean isLow)
    {
    }
}
