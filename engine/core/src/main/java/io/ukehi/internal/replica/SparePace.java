package io.ukehi.internal.replica;

/**
 * Finds the rate at which a snapshot can be written or sent with what the commands leave of CPU, disk and network.
 * Subscribers that catch up have such a rate too.
 * <p>
 * Nobody can tell in advance which of the three runs short, but each shows in the time that entries take. So the rate
 * rises while entries are about as quick as they were without the snapshot, and falls when they are slower, as in
 * LEDBAT (RFC 6817). It never falls below a multiple of the log's own rate. Otherwise the log that accrues during a
 * snapshot would have no bound.
 * <p>
 * Duty-cycle thread; allocates nothing.
 */
final class SparePace
{
    static final long PERIOD_NS = 50_000_000L;

    private static final double SECOND_NS = 1e9;
    private static final double RISE = 1.4;
    private static final double FALL = 0.7;
    /** The usual time of an entry is a moving average over about this many periods. */
    private static final int USUAL_PERIODS = 16;

    private final long leastRate;
    private final double tolerance;
    private double rate;
    private double usualNs;

    /** The entry that is being timed, or 0. One at a time is enough for a mean. */
    private long timedIndex;
    private long timedSinceNs;
    private long sumNs;
    private int count;

    private boolean hasPeriod;
    private long periodNs;
    private long logBytesBefore;
    private long movedBytesBefore;

    /**
     * @param leastRate bytes a second beside an idle log.
     * @param tolerance the factor by which entries may become slower.
     */
    SparePace(final long leastRate, final double tolerance)
    {
        this.leastRate = leastRate;
        this.tolerance = tolerance;
        this.rate = leastRate;
    }

    /** Times entries, from the cycle in which they are in the log to the one in which they are done. */
    void onEntries(final long lastIndex, final long doneIndex, final long nowNs)
    {
        if (0 != timedIndex && Math.min(timedIndex, lastIndex) <= doneIndex)
        {
            sumNs += nowNs - timedSinceNs;
            count++;
            timedIndex = 0;
        }
        if (0 == timedIndex && lastIndex > doneIndex)
        {
            timedIndex = lastIndex;
            timedSinceNs = nowNs;
        }
    }

    boolean isPeriodOver(final long nowNs)
    {
        return !hasPeriod || nowNs - periodNs >= PERIOD_NS;
    }

    /**
     * Ends a period, and returns the bytes a second for the next one.
     *
     * @param logBytes   bytes of log since the start.
     * @param logFactor  bytes that must move for each byte of log.
     * @param movedBytes bytes of snapshots since the start.
     */
    long nextRate(final long logBytes, final int logFactor, final long movedBytes, final long nowNs)
    {
        final double perSecond = hasPeriod ? SECOND_NS / (nowNs - periodNs) : 0;
        final double entryNs = count > 0 ? (double)sumNs / count : 0 == timedIndex ? 0 : nowNs - timedSinceNs;
        if (movedBytes == movedBytesBefore && count > 0)
        {
            usualNs += (entryNs - usualNs) / (0 == usualNs ? 1 : USUAL_PERIODS);
        }
        // A rate far above what really moves would take long to fall.
        rate = entryNs > tolerance * usualNs ?
            FALL * rate : Math.min(RISE * rate, RISE * RISE * (movedBytes - movedBytesBefore) * perSecond);
        rate = Math.max(rate, leastRate + logFactor * (logBytes - logBytesBefore) * perSecond);
        hasPeriod = true;
        periodNs = nowNs;
        logBytesBefore = logBytes;
        movedBytesBefore = movedBytes;
        sumNs = 0;
        count = 0;
        return (long)Math.min(rate, SnapshotPolicy.MAX_WRITE_RATE);
    }
}
