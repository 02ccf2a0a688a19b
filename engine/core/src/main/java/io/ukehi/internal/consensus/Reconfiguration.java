package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.NewcomerCheck;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.raft.Refusal;
import java.util.Arrays;

/**
 * Changes a group from one configuration to another without waiting for a member that has no data yet. A new voter
 * first gets the log as a learner (thesis 4.2.1). The joint change follows when all new voters have caught up. So a
 * node that never answers blocks nothing; it stays a learner, and the change is given up.
 * <p>
 * New voters catch up in rounds. A round has all entries that were in the log at its beginning. When a new voter
 * completes a round in less than the shortest election timeout, it is close enough to vote. It must then pass the
 * {@link NewcomerCheck}, and have room for the {@link ClusterLimits}.
 * <p>
 * A change ends when its leader steps down. The same request to the next leader continues it.
 */
final class Reconfiguration
{
    private static final int MAX_ROUNDS = 32;
    /**
     * How long a newcomer may be silent, as a multiple of the longest election timeout. With what may come before and
     * after (a leader that is killed, a change that its predecessor had begun) the change ends within twice that.
     */
    private static final int SILENCE_TIMEOUTS = 5;
    /**
     * How long a newcomer that answers may make no progress, as a multiple of that time.
     */
    private static final int STALL = 40;
    /** The same for one that has the log and says that it catches up. It reports nothing while it loads a snapshot. */
    private static final int LOADING_STALL = 1000;

    NewcomerCheck check = NewcomerCheck.NONE;
    private final RaftState state;
    private final Replicators replicators;
    private final ConfigurationChange changes;
    private Configuration target;
    private boolean isFinalStep;
    /** The end of the log when the change began. */
    private long begunIndex;
    private int[] newcomers = {};
    private long[] roundEnd = {};
    private long[] roundBeganNs = {};
    private int[] rounds = {};
    /** What each new voter has got, or later what it has applied. Any change is progress. */
    private long[] gotten = {};
    private long[] progressNs = {};
    /** Time until which a majority of the target may be in doubt. */
    private long doubtUntilNs;

    Reconfiguration(final RaftState state, final Replicators replicators, final ConfigurationChange changes)
    {
        this.state = state;
        this.replicators = replicators;
        this.changes = changes;
    }

    /** Ends the change in progress, because leadership ends. The change itself may have removed the leader. */
    void abandon()
    {
        if (null != target)
        {
            end(isFinished() ? ReconfigurationOutcome.DONE : ReconfigurationOutcome.LEADERSHIP_LOST);
        }
    }

    private boolean isFinished()
    {
        return isFinalStep && !state.membership.current().isJoint() && state.isSettled();
    }

    boolean isInFlight()
    {
        return null != target;
    }

    /** Returns the index of the entry that begins the change, or why there is none. */
    long begin(final Configuration wanted)
    {
        if (wanted.isJoint() || 0 == wanted.voters().length)
        {
            throw new IllegalArgumentException("a change leads to one set of voters: " + wanted);
        }
        if (null != target || state.membership.current().isJoint() || !state.isSettled())
        {
            return Refusal.CHANGE_IN_PROGRESS.code;
        }
        final Configuration current = state.membership.current();
        final long index = changes.propose(current.withLearnersOf(wanted));
        if (index >= 0)
        {
            target = wanted;
            isFinalStep = false;
            begunIndex = state.log.lastIndex();
            await(current);
        }
        return index;
    }

    private void await(final Configuration before)
    {
        int count = 0;
        newcomers = new int[target.voters().length];
        for (final int id : target.voters())
        {
            if (id != state.nodeId && !before.isVoter(id))
            {
                newcomers[count++] = id;
            }
        }
        newcomers = Arrays.copyOf(newcomers, count);
        roundEnd = new long[count];
        roundBeganNs = new long[count];
        rounds = new int[count];
        gotten = new long[count];
        progressNs = new long[count];
        for (int i = 0; i < count; i++)
        {
            beginRound(i);
            progressNs[i] = state.nowNs();
        }
        doubtUntilNs = state.nowNs() + SILENCE_TIMEOUTS * state.config.electionTimeoutMaxNs;
    }

    private void beginRound(final int i)
    {
        rounds[i]++;
        roundEnd[i] = state.log.lastIndex();
        roundBeganNs[i] = state.nowNs();
    }

    /** Work done. */
    int doWork()
    {
        if (null == target || !state.isSettled())
        {
            return 0;
        }
        if (isFinalStep)
        {
            if (!isFinished())
            {
                return 0;
            }
            end(ReconfigurationOutcome.DONE);
            return 1;
        }
        for (int i = 0; i < newcomers.length; i++)
        {
            if (!mayVote(i))
            {
                return 0;
            }
        }
        if (null == target || !isElectable() || changes.propose(target) < 0)
        {
            return 0;
        }
        isFinalStep = true;
        return 1;
    }

    /** Existing voters may be in doubt, too: if this leader were lost, they could not elect the next one. */
    private boolean isElectable()
    {
        if (replicators.vouchingCount(target.voters()) >= Quorum.size(target.voters().length))
        {
            return true;
        }
        if (state.nowNs() - doubtUntilNs >= 0)
        {
            CoverageMark.QUORUM_IN_DOUBT.hit();
            end(ReconfigurationOutcome.QUORUM_IN_DOUBT);
        }
        return false;
    }

    /** Ends the change if the new voter will not get there. */
    private boolean mayVote(final int i)
    {
        final int id = newcomers[i];
        final Replicator replicator = replicators.of(id);
        Invariant.check(null != replicator, "a newcomer is a peer", id);
        final Peer peer = state.peers.of(id);
        if (state.peers.isAsIntroduced(peer, state.nowNs()) &&
            peer.rulesVersion < state.membership.current().rulesVersion())
        {
            end(ReconfigurationOutcome.NEWCOMER_LACKS_VERSION);
            return false;
        }
        // An earlier introduction may be from a run before the operator has enlarged the member.
        final boolean isTooSmall = null != state.clusterLimits.exceededAt(id);
        if (isTooSmall && state.peers.isAsIntroduced(peer, state.nowNs()))
        {
            end(ReconfigurationOutcome.NEWCOMER_TOO_SMALL);
            return false;
        }
        if (!isTooSmall && hasLog(i, replicator) && check.hasPassed(id, begunIndex, peer.isOccupied))
        {
            return true;
        }
        // A new member is in doubt, and acknowledges nothing before it has caught up.
        final long got = 0 == roundEnd[i] ? check.progressOf(id) :
            replicator.matchIndex() + replicator.probeIndex + replicator.snapshot.sentBytes;
        if (got != gotten[i])
        {
            gotten[i] = got;
            progressNs[i] = state.nowNs();
        }
        final long timeoutNs = SILENCE_TIMEOUTS * state.config.electionTimeoutMaxNs;
        final long stalledNs = state.nowNs() - progressNs[i];
        final long silentNs = Math.min(stalledNs, replicator.silentNs());
        final int stall = 0 == roundEnd[i] && peer.isOccupied ? LOADING_STALL : STALL;
        if (rounds[i] > MAX_ROUNDS || silentNs > timeoutNs + check.costNs() || stalledNs > stall * timeoutNs)
        {
            CoverageMark.NEWCOMER_GIVEN_UP.hit();
            end(ReconfigurationOutcome.NEWCOMER_SILENT);
        }
        return false;
    }

    /** Whether a new voter has completed a round quickly. Its {@link #roundEnd} is 0 from then on. */
    private boolean hasLog(final int i, final Replicator replicator)
    {
        if (0 != roundEnd[i] && replicator.matchIndex() >= roundEnd[i])
        {
            final long roundTripNs = state.roundTrips.ofNs(replicator.peerId);
            if (state.nowNs() - roundBeganNs[i] <= state.config.electionTimeoutMinNs + 2 * roundTripNs)
            {
                roundEnd[i] = 0;
            }
            else
            {
                CoverageMark.ANOTHER_ROUND.hit();
                beginRound(i);
            }
        }
        return 0 == roundEnd[i];
    }

    private void end(final ReconfigurationOutcome outcome)
    {
        final Configuration wanted = target;
        target = null;
        state.events.onReconfigured(wanted, outcome);
    }
}
