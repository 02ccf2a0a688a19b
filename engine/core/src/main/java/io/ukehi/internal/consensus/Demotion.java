package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Configuration;

/**
 * If configured, turns a voter that has been silent for a long time into a learner until it is back. A group of five
 * with two machines down then survives the loss of a third. Demotion never goes below a minimum number of voters, and
 * always leaves a majority that answers. The configuration marks a demoted voter, so that any later leader makes it a
 * voter again when it has caught up.
 * <p>
 * Voters are demoted one at a time, and never while another change of the members is in progress.
 */
final class Demotion
{
    private final RaftState state;
    private final Replicators replicators;
    private final Reconfiguration plan;
    private long nextNs;
    /** The member whose promotion this class has begun and may be in flight, or 0; and since when. */
    private int promotedId;
    private long begunNs;
    /** No promotion begins before this time. */
    private long nextPromotionNs;

    Demotion(final RaftState state, final Replicators replicators, final Reconfiguration plan)
    {
        this.state = state;
        this.replicators = replicators;
        this.plan = plan;
    }

    /** A term of leadership begins. No member has been silent to this leader yet. */
    void begin()
    {
        promotedId = 0;
        nextPromotionNs = state.nowNs();
        nextNs = state.nowNs() + state.config.electionTimeoutMaxNs;
    }

    void doTimers()
    {
        if (0 == state.config.demotionTimeoutNs || state.nowNs() - nextNs < 0)
        {
            return;
        }
        nextNs = state.nowNs() + state.config.electionTimeoutMaxNs;
        final Configuration current = state.membership.current();
        if (plan.isInFlight() || current.isJoint() || !state.isSettled())
        {
            return;
        }
        if (0 != promotedId && current.isDemoted(promotedId))
        {
            // A member that cannot pass its check would otherwise leave an operator no time for any change.
            nextPromotionNs = state.nowNs() + (state.nowNs() - begunNs);
        }
        promotedId = 0;
        if (state.nowNs() - nextPromotionNs < 0 || !promoteOne(current))
        {
            demoteOne(current);
        }
    }

    /** Returns whether a demoted member has returned. */
    private boolean promoteOne(final Configuration current)
    {
        for (final int id : current.learners())
        {
            if (current.isDemoted(id) && isBack(id) && current.voters().length < Configuration.MAX_VOTERS)
            {
                promotedId = plan.begin(current.plusVoter(id, current.endpoint(id))) >= 0 ? id : 0;
                begunNs = state.nowNs();
                return true;
            }
        }
        return false;
    }

    private void demoteOne(final Configuration current)
    {
        for (final int id : current.voters())
        {
            if (id != state.nodeId && silentNs(id) > state.config.demotionTimeoutNs && isBearable(current))
            {
                plan.begin(current.demoted(id));
                return;
            }
        }
    }

    private long silentNs(final int id)
    {
        return replicators.of(id).silentNs();
    }

    private boolean isBack(final int id)
    {
        return replicators.of(id).isAnswering() && replicators.of(id).matchIndex() >= state.commitIndex();
    }

    /** Whether enough voters remain, and a majority of them answers. */
    private boolean isBearable(final Configuration current)
    {
        int heard = 1;
        for (final int id : current.voters())
        {
            heard += id != state.nodeId && silentNs(id) <= state.config.electionTimeoutMaxNs ? 1 : 0;
        }
        final int left = current.voters().length - 1;
        return left >= state.config.minVoters && heard >= Quorum.size(left);
    }
}
