package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.ClusterVersion;

/** The present members, this node included, as their introductions describe them. */
final class HeardMembers implements ClusterVersion.Members
{
    private final RaftState state;

    HeardMembers(final RaftState state)
    {
        this.state = state;
    }

    @Override
    public int[] ids()
    {
        return state.membership.current().members();
    }

    @Override
    public int protocolOf(final int id)
    {
        return id == state.nodeId ? ClusterVersion.PRESENT : state.peers.of(id).protocol;
    }

    @Override
    public boolean isPresent(final int id)
    {
        return id == state.nodeId || state.peers.isAsIntroduced(state.peers.of(id), state.nowNs());
    }
}
