package io.ukehi.internal.timing;

import org.agrona.concurrent.NanoClock;

/**
 * Limits the time for which a duty cycle calls the state machine, so that heartbeats, acknowledgements and replies go
 * out in between. Each kind of work has a {@link Share}, and gets a quantum of time in each cycle.
 * <p>
 * No call can be interrupted, so a share may overdraw its quantum. It then sits out until the other busy shares have
 * had as much time (deficit round robin). A share that is busy alone never sits out.
 * <p>
 * The budget decides only when work is done, and never what its result is. Without a clock it has no limit.
 * Duty-cycle thread; allocates nothing.
 */
public final class CycleBudget
{
    /** The rest of a cycle takes about a hundredth of this time. */
    private static final long MAX_QUANTUM_NS = 2_000_000;
    /** No further share begins in a cycle that has used so many quanta. So a cycle has one very slow call at most. */
    private static final int CYCLE_QUANTA = 4;
    /** A longer call was probably a pause of the whole process. */
    private static final int MAX_DEBT_QUANTA = 50;

    /** Times the share that is working. */
    public final TimeSlice slice = new TimeSlice();
    /** Commands, timers and the steps of fills, which must keep the order of the log. */
    public final Share entries = new Share();
    public final Share queries = new Share();
    /** Queries that have waited for room in their clients' connections. */
    public final Share heldQueries = new Share();
    public final Share snapshots = new Share();

    private final Share[] shares = {entries, queries, heldQueries, snapshots};
    private long quantumNs = MAX_QUANTUM_NS;
    private long usedNs;
    private boolean isShort;

    /** The quantum with which each of a thread's groups has a cycle in every heartbeat interval. */
    public static long quantumNs(final long heartbeatNs, final int groups)
    {
        return Math.clamp(heartbeatNs / CYCLE_QUANTA / groups, 1, MAX_QUANTUM_NS);
    }

    public void timeBy(final NanoClock clock, final long newQuantumNs)
    {
        slice.clock = clock;
        quantumNs = newQuantumNs;
    }

    public long nowNs()
    {
        return slice.clock.nanoTime();
    }

    /** The time that all shares of a cycle have together. */
    public long cycleNs()
    {
        return CYCLE_QUANTA * quantumNs;
    }

    /** Forgives all shares the same debt: as much as gives one of the waiting shares a whole quantum. */
    public void onCycle()
    {
        if (0 == usedNs && !isShort)
        {
            return;
        }
        long forgivenNs = Long.MAX_VALUE;
        for (final Share share : shares)
        {
            forgivenNs = share.isWaiting ? Math.min(forgivenNs, share.debtNs) : forgivenNs;
        }
        for (final Share share : shares)
        {
            share.debtNs = Math.max(0, share.debtNs - forgivenNs);
            share.isWaiting = false;
        }
        usedNs = 0;
        isShort = false;
    }

    /** Whether a share has run out of time since {@link #onCycle()}, so that the next cycle must follow at once. */
    public boolean isShort()
    {
        return isShort;
    }

    /** The time of one kind of work. Only one share works at a time. */
    public final class Share
    {
        private long debtNs;
        private long beganNs;
        private boolean isWaiting;

        private Share()
        {
        }

        /** To be asked only if there is work. Returns false if that work has to wait for a later cycle. */
        public boolean hasTime()
        {
            isWaiting |= debtNs >= quantumNs || usedNs >= cycleNs();
            isShort |= isWaiting;
            return !isWaiting;
        }

        /** Begins the {@link #slice}. */
        public void begin()
        {
            beganNs = slice.begin(quantumNs - debtNs);
        }

        /** Charges the time since {@link #begin()}, and returns it. */
        public long end()
        {
            final long spentNs = nowNs() - beganNs;
            usedNs += spentNs;
            owe(spentNs);
            isWaiting |= debtNs >= quantumNs;
            isShort |= isWaiting;
            return spentNs;
        }

        /** Charges time in which the other shares could not ask for theirs. */
        public void owe(final long lengthNs)
        {
            debtNs = Math.min(debtNs + lengthNs, MAX_DEBT_QUANTA * quantumNs);
        }
    }
}
