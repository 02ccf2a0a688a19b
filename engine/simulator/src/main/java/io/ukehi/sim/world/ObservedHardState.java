package io.ukehi.sim.world;

import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.sim.environment.Rule;

/** Passes term and vote to a node's Raft, and checks that no stored value is lost over all runs of the node. */
final class ObservedHardState implements HardStateStore
{
    private final SimNode node;
    private HardStateStore store;
    private long term;
    private int votedFor;
    private long attemptedTerm;
    private int attemptedVote;

    ObservedHardState(final SimNode node)
    {
        this.node = node;
    }

    /** A run begins: the record is the last one that was stored, or the one at which the run before ended. */
    void attach(final HardStateStore recovered)
    {
        final boolean isLast = recovered.term() == term && recovered.votedFor() == votedFor;
        final boolean isAttempt = recovered.term() == attemptedTerm && recovered.votedFor() == attemptedVote;
        Rule.check(isLast || isAttempt, "term and vote are there after a restart", node.id(), recovered.term());
        store = recovered;
        term = recovered.term();
        votedFor = recovered.votedFor();
        attemptedTerm = term;
        attemptedVote = votedFor;
    }

    void detach()
    {
        store = null;
    }

    @Override
    public long term()
    {
        return term;
    }

    @Override
    public int votedFor()
    {
        return votedFor;
    }

    @Override
    public void store(final long newTerm, final int newVote)
    {
        attemptedTerm = newTerm;
        attemptedVote = newVote;
        store.store(newTerm, newVote);
        term = newTerm;
        votedFor = newVote;
    }
}
