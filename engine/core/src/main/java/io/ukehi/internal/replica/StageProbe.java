package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.timing.Stage;
import io.ukehi.raft.Role;

/**
 * Marks the stages that entries reach through messages of peers. The consensus algorithm has no clock, so this class
 * compares its state after a message: {@link Stage#FOLLOWER_APPEND} shows at the end of a follower's log,
 * {@link Stage#ACK} in the leader's progress of each peer. Exists only if stages are marked. Duty-cycle thread.
 */
public final class StageProbe
{
    private final int memberId;
    private final Raft raft;
    private final RaftLog log;
    private final long[] matchIndexes = new long[Stage.PEER_LIMIT];
    private long lastIndex;

    public StageProbe(final int memberId, final Replica replica)
    {
        this.memberId = memberId;
        this.raft = replica.raft();
        this.log = replica.log();
        this.lastIndex = log.lastIndex();
    }

    /** After each message of a peer. */
    public void onPeerMessage()
    {
        if (Role.LEADER == raft.role())
        {
            for (int peerId = 0; peerId < matchIndexes.length; peerId++)
            {
                final long before = matchIndexes[peerId];
                matchIndexes[peerId] = raft.matchIndex(peerId);
                Stage.ACK.mark(peerId, before + 1, matchIndexes[peerId]);
            }
        }
        else
        {
            Stage.FOLLOWER_APPEND.mark(memberId, lastIndex + 1, log.lastIndex());
        }
        lastIndex = log.lastIndex();
    }
}
