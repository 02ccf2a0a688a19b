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
    /** Whether a change that this class has begun may be in flight, and since when. */
    private boolean hasBegun;
    private long begunNs;

    Demotion(final RaftState state, final Replicators replicators, final Reconfiguration plan)
    {
        this.state = state;
        this.replicators = replicators;
        this.plan = plan;
    }

    /** A term of leadership begins. No member has been silent to this leader yet. */
    void begin()
    {
        hasBegun = false;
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
        if (hasBegun)
        {
            // A member that cannot pass its check would otherwise leave an operator no time for any change.
            hasBegun = false;
            nextNs = state.nowNs() + (state.nowNs() - begunNs - state.config.electionTimeoutMaxNs);
            return;
        }
        final Configuration target = target(current);
        if (null != target)
        {
            hasBegun = plan.begin(target) >= 0;
            begunNs = state.nowNs();
        }
    }

    /** The next configuration; null if there is nothing to change. Members that have returned come first. */
    private Configuration target(final Configuration current)
    {
        for (final int id : current.learners())
        {
            if (current.isDemoted(id) && isBack(id) && current.voters().length < Configuration.MAX_VOTERS)
            {
                return current.plusVoter(id, current.endpoint(id));
            }
        }
        for (final int id : current.voters())
        {
            if (id != state.nodeId && silentNs(id) > state.config.demotionTimeoutNs && isBearable(current))
            {
                return current.demoted(id);
            }
        }
        return null;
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
