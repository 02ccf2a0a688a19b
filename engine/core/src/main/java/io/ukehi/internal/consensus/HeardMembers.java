package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.ClusterVersion;
import java.util.function.LongSupplier;

/** The present members, this node included, as their introductions describe them. */
final class HeardMembers implements ClusterVersion.Members
{
    private final int nodeId;
    private final Membership membership;
    private final Peers peers;
    private final LongSupplier nowNs;

    HeardMembers(final int nodeId, final Membership membership, final Peers peers, final LongSupplier nowNs)
    {
        this.nodeId = nodeId;
        this.membership = membership;
        this.peers = peers;
        this.nowNs = nowNs;
    }

    @Override
    public int[] ids()
    {
        return membership.current().members();
    }

    @Override
    public int protocolOf(final int id)
    {
        return id == nodeId ? ClusterVersion.PRESENT : peers.of(id).protocol;
    }

    @Override
    public boolean isPresent(final int id)
    {
        return id == nodeId || peers.isAsIntroduced(peers.of(id), nowNs.getAsLong());
    }
}
