package io.ukehi.internal.transport;

import io.ukehi.internal.raft.Introduction;

/** Receives the introductions of other nodes. The duty-cycle thread calls it from within {@link PeerAdapter}. */
public interface Introductions
{
    /**
     * A node with the cluster id and the group of this one, a member or not, has said who it is.
     *
     * @param fromId       its member id, never this node's own.
     * @param introduction to be read during the call; its address is not checked.
     */
    void onIntroduction(int fromId, Introduction introduction);
}
