package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Configuration;
import java.util.concurrent.TimeUnit;

/**
 * A leader's answer to how many voters its cluster can lose now. A voter counts if the leader hears it, it is not in
 * doubt, its disk has room, and its log has all that was committed a moment ago. All values are 0 unless this node
 * leads. Raft does not depend on them.
 */
public final class VoterCount
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Under load each follower lacks some entries, so it may lack those of this time, or of an election timeout. */
    private static final long LAG_NS = TimeUnit.SECONDS.toNanos(1);
    /** Longer than the others take to accept a member that has restarted. */
    private static final long CUT_OFF_NS = TimeUnit.SECONDS.toNanos(10);

    private final RaftState state;
    private final Replicators replicators;
    private long countedTerm = -1;
    private long countedNs;
    private long markedNs;
    private long markedIndex;
    private long neededIndex;
    private int voters;
    private int upToDate;
    private int spare;
    private int cutOffId;

    VoterCount(final RaftState state, final Replicators replicators)
    {
        this.state = state;
        this.replicators = replicators;
    }

    VoterCount update()
    {
        if (!state.isLeader())
        {
            voters = 0;
            upToDate = 0;
            spare = 0;
            cutOffId = 0;
        }
        else if (countedTerm != state.term() || state.nowNs() - countedNs >= INTERVAL_NS)
        {
            mark();
            count(state.membership.current());
        }
        return this;
    }

    private void mark()
    {
        final boolean isNewTerm = countedTerm != state.term();
        if (isNewTerm || state.nowNs() - markedNs >= Math.max(LAG_NS, state.longestTimeoutNs()))
        {
            neededIndex = Math.max(1, isNewTerm ? state.commitIndex() : markedIndex);
            markedIndex = state.commitIndex();
            markedNs = state.nowNs();
        }
        countedTerm = state.term();
        countedNs = state.nowNs();
    }

    private void count(final Configuration members)
    {
        cutOffId = 0;
        voters = members.voters().length;
        upToDate = count(members.voters());
        spare = upToDate - Quorum.size(voters);
        if (members.isJoint())
        {
            spare = Math.min(spare, count(members.oldVoters()) - Quorum.size(members.oldVoters().length));
        }
        spare = Math.max(0, spare);
    }

    private int count(final int[] ids)
    {
        int count = 0;
        for (final int id : ids)
        {
            final Replicator replicator = id == state.nodeId ? null : replicators.of(id);
            if (null == replicator)
            {
                // A lone member has no entry until its first client comes.
                count += id == state.nodeId && !state.log.isFull() &&
                    state.log.durableIndex() >= Math.min(neededIndex, state.log.lastIndex()) ? 1 : 0;
                continue;
            }
            count += isUpToDate(replicator) ? 1 : 0;
            if (0 == cutOffId && replicator.silentNs() > Math.max(CUT_OFF_NS, 2 * state.longestTimeoutNs()))
            {
                cutOffId = id;
            }
        }
        return count;
    }

    private boolean isUpToDate(final Replicator replicator)
    {
        final Peer peer = state.peers.of(replicator.peerId);
        // A peer in doubt answers heartbeats, but confirms none.
        return replicator.silentNs() <= state.longestTimeoutNs() && replicator.isVouching &&
            replicator.confirmedRound >= replicator.heartbeatSequence - 1 && replicator.matchIndex() >= neededIndex &&
            !peer.isDiskFull && !peer.isRestarting();
    }

    /** The number of voters. */
    public int voters()
    {
        return voters;
    }

    /** The number of voters that count, with the leader. */
    public int upToDate()
    {
        return upToDate;
    }

    /** How many of those can fail before commands wait. */
    public int spare()
    {
        return spare;
    }

    /** The first voter that the leader has not heard for long; 0 if there is none. */
    public int cutOffId()
    {
        return cutOffId;
    }
}
