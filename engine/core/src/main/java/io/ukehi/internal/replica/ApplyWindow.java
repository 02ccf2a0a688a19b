package io.ukehi.internal.replica;

import io.ukehi.internal.timing.CallCost;

/**
 * Limits the commands that a leader has accepted and not applied to what its state machine can apply soon. The log
 * could take them far faster, but every later command and linearizable query would wait behind them, and so would the
 * next leader. The other commands wait at their senders.
 * <p>
 * The window holds the work of {@link #TARGET_NS} and two commit latencies, so that a slow disk or a far majority does
 * not leave the state machine idle. The next commands may cost more than the last ones. So the window also exceeds the
 * number of recently applied commands only by {@link #UNPROVEN}, and doubles in each round trip from there.
 * <p>
 * A sender may always have its equal share in flight, and at least one command, even if others have filled the window.
 * Duty-cycle thread; allocates nothing.
 */
final class ApplyWindow
{
    /** The time for which a command should wait for earlier ones at most. */
    static final long TARGET_NS = 50_000_000;

    private static final int UNPROVEN = 1024;
    /** A longer commit has waited for an election or a repair. */
    private static final long MAX_COMMIT_NS = 1_000_000_000;
    private static final int COMMIT_SAMPLES = 8;

    private final CallCost cost;
    private int size = Integer.MAX_VALUE;
    private long commitNs;
    /** The entry whose commit is being timed, and since when; 0 for none. */
    private long timedIndex;
    private long timedNs;
    /** When the present period began, the applied index then, and the number of entries of the period before. */
    private long periodNs;
    private long periodIndex;
    private long periodCount;

    ApplyWindow(final CallCost cost)
    {
        this.cost = cost;
    }

    /** Sets the size for this cycle. Without this call there is no limit. */
    void onCycle(final long lastIndex, final long commitIndex, final long appliedIndex, final long nowNs)
    {
        if (commitIndex >= Math.min(timedIndex, lastIndex))
        {
            commitNs += 0 == timedIndex ? 0 : (Math.min(nowNs - timedNs, MAX_COMMIT_NS) - commitNs) / COMMIT_SAMPLES;
            timedIndex = lastIndex > commitIndex ? lastIndex : 0;
            timedNs = nowNs;
        }
        final long lengthNs = TARGET_NS + 2 * commitNs;
        if (Math.abs(nowNs - periodNs) >= lengthNs)
        {
            periodCount = appliedIndex - periodIndex;
            periodIndex = appliedIndex;
            periodNs = nowNs;
        }
        size = (int)Math.min(cost.countWithin(lengthNs), UNPROVEN + periodCount + appliedIndex - periodIndex);
    }

    /**
     * Whether a sender may add a command.
     *
     * @param ofSender the commands that it has in flight.
     * @param ofAll    those of all senders.
     * @param sessions the number of sessions. The embedding program is one more sender.
     */
    boolean admits(final long ofSender, final long ofAll, final int sessions)
    {
        return ofAll < size || ofSender * (sessions + 1) < size;
    }
}
