package io.ukehi.sim.world;

import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimClock;
import org.agrona.collections.Long2LongHashMap;

/**
 * Checks that cluster time does not run ahead of elapsed time, also if the leaders' wall clocks are wrong. It compares
 * each entry that a leader appends with the one before.
 */
final class ElapsedTime
{
    private static final long MISSING = Long.MIN_VALUE;

    /**
     * What a new leader may be ahead of the entry before its own: the leader that stamped it was late by what messages
     * and stalls had taken, and its time may not have reached the others.
     */
    private static final long MAX_LEAP_NS = 100 * SimClock.MS;

    /** Time approaches the wall clock by this part of what elapses. */
    private static final int SLEW_PER_MILLION = 1_000;

    private final int driftPerMillion;
    /** When the entries were stamped that any leader has appended, by their digests. */
    private final Long2LongHashMap stampedNs = new Long2LongHashMap(MISSING);

    private long leapedNs = -1;

    ElapsedTime(final int driftPerMillion)
    {
        this.driftPerMillion = driftPerMillion;
    }

    /**
     * A leader has appended an entry.
     *
     * @param isNew   whether the leader has known no other in its run: then its wall clock may count.
     * @param beforeDigest stands for the entry before it.
     * @param stepNs  by which cluster time has moved on since that.
     * @param digest  of the entry.
     * @param worldNs when the leader read its clock.
     */
    void onStamped(
        final int node,
        final boolean isNew,
        final long beforeDigest,
        final long stepNs,
        final long digest,
        final long worldNs)
    {
        final long beforeNs = stampedNs.get(beforeDigest);
        if (MISSING != beforeNs && isNew && stepNs > worldNs - beforeNs + SimClock.MS)
        {
            leapedNs = worldNs;
        }
        if (MISSING != beforeNs && !isNew)
        {
            final long elapsedNs = worldNs - beforeNs;
            final long toleranceNs = elapsedNs / 1_000_000 * (driftPerMillion + SLEW_PER_MILLION) + MAX_LEAP_NS;
            Rule.check(stepNs <= elapsedNs + toleranceNs,
                "replicated time does not run ahead of elapsed time", node, stepNs - elapsedNs);
        }
        stampedNs.put(digest, worldNs);
    }

    /** When a leader's wall clock last made cluster time leap ahead; negative if none has. */
    long leapedNs()
    {
        return leapedNs;
    }
}
