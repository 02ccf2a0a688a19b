package io.ukehi.internal.replica;

import io.ukehi.internal.timing.CallCost;
import io.ukehi.internal.timing.RecentCount;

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
 * But its commands may be slow where those of the others were cheap. So it begins with {@link #FIRST_OF_SENDER}, and
 * may then have a multiple of its recently applied ones.
 * <p>
 * Duty-cycle thread; allocates nothing.
 */
final class ApplyWindow
{
    /** The time for which a command should wait for earlier ones at most. */
    static final long TARGET_NS = 50_000_000;

    private static final int UNPROVEN = 1024;
    /** A second of the slowest commands that the manual allows. A burst of 1,000 cheap ones takes four round trips. */
    private static final int FIRST_OF_SENDER = 32;
    private static final int GROWTH_OF_SENDER = 3;
    /** A longer commit has waited for an election or a repair. */
    private static final long MAX_COMMIT_NS = 1_000_000_000;
    private static final int COMMIT_SAMPLES = 8;

    private final CallCost cost;
    private int size = Integer.MAX_VALUE;
    private long hardLimit = Long.MAX_VALUE;
    private long commitNs;
    /** The entry whose commit is being timed, and since when; 0 for none. */
    private long timedIndex;
    private long timedNs;
    private long lengthNs = TARGET_NS;
    /** A period lasts for {@link #lengthNs}. The first cycle begins the first one. */
    private long period;
    private long periodNs;
    private final RecentCount recent = new RecentCount();
    private long countedIndex;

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
        lengthNs = TARGET_NS + 2 * commitNs;
        recent.add(period, appliedIndex - countedIndex);
        countedIndex = appliedIndex;
        if (!isTimed() || Math.abs(nowNs - periodNs) >= lengthNs)
        {
            period++;
            periodNs = nowNs;
        }
        size = (int)Math.min(cost.countWithin(lengthNs), UNPROVEN + recent.in(period));
    }

    /**
     * @param halvings of the size, down to one command for each sender.
     * @param limit    of the commands of all senders, perhaps 0. A quarter of it is left to those below their share.
     */
    void narrow(final int halvings, final long limit)
    {
        hardLimit = limit;
        size = Math.clamp(limit - limit / 4, 1, Math.max(1, size >> halvings));
    }

    boolean isTimed()
    {
        return period > 0;
    }

    /** The time of the work that the window holds. */
    long lengthNs()
    {
        return lengthNs;
    }

    /** The usual time from an append to its commit. */
    long commitNs()
    {
        return commitNs;
    }

    /** So many commands of a sender were applied. */
    void onApplied(final RecentCount ofSender, final int count)
    {
        ofSender.add(period, count);
    }

    /**
     * Whether a sender may add a command.
     *
     * @param applied  its recent commands.
     * @param ofSender the commands that it has in flight.
     * @param ofAll    those of all senders.
     * @param sessions the number of sessions. The embedding program is one more sender.
     */
    boolean admits(final RecentCount applied, final long ofSender, final long ofAll, final int sessions)
    {
        final boolean isProven = !isTimed() || ofSender < FIRST_OF_SENDER + GROWTH_OF_SENDER * applied.in(period);
        return isProven && ofAll < hardLimit && (ofAll < size || ofSender * (sessions + 1) < size);
    }
}
