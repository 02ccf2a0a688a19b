package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.ClusterMemory;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Decides when a new cluster may begin. A new data directory may belong to a member that has lost its disk, and its
 * settings may be as old as the cluster. So neither shows whether the cluster has already begun; only the other members
 * know.
 * <p>
 * A new member helps to begin a cluster once every other configured member has said that it is new too, and that its
 * settings name the same members. It waits for a silent one without a limit, because that one may have the
 * cluster's data. A member that has heard of a cluster begins no other one, also after a restart: it waits until that
 * cluster's leader adds it.
 * <p>
 * A <b>single</b> member waits for nobody. It leads at once, and begins its cluster with the first request. If it has
 * lost its disk, the other members can tell it until then, and it serves no client that names them.
 */
final class Bootstrap
{
    /** Instead of a member's id: another member has passed on the information about a cluster. */
    private static final int TOLD = -1;

    private final RaftState state;
    private long startNs;
    private long lookAgainNs;
    /** Member from which this one has heard of a cluster, and when; 0 if it has not in this run. */
    private int finderId;
    private long foundNs;
    /** Whether this member is new and may help to begin a cluster. */
    boolean isPossible;
    private boolean isWanted;
    /** Silent members, and those whose settings name other members, as last reported to the operator. */
    private int[] silent = {};
    private int[] different = {};

    Bootstrap(final RaftState state)
    {
        this.state = state;
    }

    void start()
    {
        startNs = state.nowNs();
        lookAgainNs = startNs;
        isPossible = 0 == state.config.bootstrapTimeoutNs;
    }

    /** A member without peers has received its first request. */
    void want()
    {
        isWanted = true;
    }

    /** Whether a leader with an empty log should begin its cluster now. */
    boolean isWanted()
    {
        return isWanted || 0 == state.config.bootstrapTimeoutNs || !state.membership.isAlone();
    }

    /** Whether the first leader still waits until no member is in doubt: see {@link Doubt}. */
    boolean isEarly()
    {
        return state.nowNs() - startNs < state.config.bootstrapTimeoutNs;
    }

    /**
     * Checks once a heartbeat which members answer, for as long as this member is new.
     *
     * @return whether a cluster has just become possible, and this member should stand for election.
     */
    boolean doWork()
    {
        if (isPossible && 0 == state.config.bootstrapTimeoutNs || state.nowNs() - lookAgainNs < 0)
        {
            return false;
        }
        lookAgainNs = state.nowNs() + state.config.heartbeatIntervalNs;
        return look();
    }

    private boolean look()
    {
        if (0 != state.memory.foundIdentity() || 0 != state.identity())
        {
            isPossible = false;
            tellOfCluster();
            return false;
        }
        final boolean wasPossible = isPossible;
        final int[] nowSilent = peers(peer -> !isHeardNew(peer));
        final int[] nowDifferent = peers(
            peer -> isHeardNew(peer) && peer.membersDigest != state.membership.digest());
        isPossible = 0 == nowDifferent.length && 0 == nowSilent.length;
        tell(nowSilent, nowDifferent);
        return isPossible && !wasPossible && state.membership.isFirstVoter();
    }

    private boolean isHeardNew(final Peer peer)
    {
        return peer.isIntroduced && peer.isNew && state.isPresent(peer);
    }

    private int[] peers(final Predicate<Peer> predicate)
    {
        int count = 0;
        final int[] ids = new int[state.membership.peerCount()];
        for (int i = 0; i < ids.length; i++)
        {
            if (predicate.test(state.peers.of(state.membership.peer(i))))
            {
                ids[count++] = state.membership.peer(i);
            }
        }
        return Arrays.copyOf(ids, count);
    }

    /** Reports changes to the operator, but not before the other members have had time to start. */
    private void tell(final int[] nowSilent, final int[] nowDifferent)
    {
        final boolean isNews = !Arrays.equals(silent, nowSilent) || !Arrays.equals(different, nowDifferent);
        if (isNews && !isPossible && state.nowNs() - startNs >= 5 * state.config.introductionIntervalNs)
        {
            silent = nowSilent;
            different = nowDifferent;
            state.cluster.onAwaited(silent, different);
        }
    }

    /**
     * The cluster has already begun, so this new member will begin no other.
     *
     * @param fromId   a member of that cluster.
     * @param identity of that cluster, 0 if unknown.
     */
    void onCluster(final int fromId, final long identity)
    {
        if (0 == state.config.bootstrapTimeoutNs || 0 != state.identity())
        {
            return;
        }
        isPossible = false;
        if (0 == finderId)
        {
            finderId = fromId;
            foundNs = state.nowNs();
        }
        final long before = state.memory.foundIdentity();
        if (0 == before || (0 != identity && identity != before))
        {
            CoverageMark.CLUSTER_FOUND.hit();
            state.memory.foundIdentity(0 == identity ? ClusterMemory.WITHOUT_IDENTITY : identity);
        }
    }

    /** Tells the operator, who must add this member unless the cluster's leader knows it. */
    private void tellOfCluster()
    {
        if (0 < finderId && !state.hasLeader() &&
            state.nowNs() - foundNs >= 3 * state.config.introductionIntervalNs)
        {
            state.cluster.onClusterFound(finderId, state.memory.foundIdentity(), state.peers.of(finderId).address);
            finderId = TOLD;
        }
    }
}
