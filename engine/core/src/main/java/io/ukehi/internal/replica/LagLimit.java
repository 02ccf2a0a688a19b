package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Readiness;

/**
 * Keeps a failover short if all followers apply more slowly than their leader. The leader accepts only the commands
 * that its readiest follower can apply soon. A slow follower beside a quick one has no effect. It sets the pace while
 * the quick one is away, which is then ready again soon after its return.
 * <p>
 * That follower may be far behind already, as after a restart. To wait for it would be the very outage that this class
 * is to prevent. So the leader then accepts one command for every two entries that the follower applies. Duty-cycle
 * thread; allocates nothing.
 */
final class LagLimit
{
    private static final int ENTRIES_FOR_COMMAND = 2;

    /** The follower of the last cycle, its state then, and the commands that the leader had accepted. */
    private Readiness known;
    private long knownIndex;
    private long knownCount;
    /** Entries that it has applied, and that no command has used up. */
    private long credit;

    /**
     * Returns the most commands that may be in flight in this cycle.
     *
     * @param follower null if none applies entries now, and so none is worth waiting for.
     * @param lagNs    the work that it may have before it.
     */
    long onCycle(final Readiness follower, final long lagNs, final long appliedIndex, final PendingProposals pending)
    {
        final long spent = ENTRIES_FOR_COMMAND * (pending.addedCount - knownCount);
        knownCount = pending.addedCount;
        if (null == follower)
        {
            known = null;
            credit = 0;
            return Long.MAX_VALUE;
        }
        final long earned = follower == known ? Math.max(0, follower.appliedIndex() - knownIndex) : 0;
        known = follower;
        knownIndex = follower.appliedIndex();
        credit = Math.min(Math.max(0, credit - spent) + earned, follower.countWithin(lagNs));
        final long room = follower.reachWithin(lagNs) - appliedIndex;
        return room > 0 ? room : pending.size() + credit / ENTRIES_FOR_COMMAND;
    }
}
