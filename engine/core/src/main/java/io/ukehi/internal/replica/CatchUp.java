package io.ukehi.internal.replica;

/**
 * Tells how far a member's state is behind what is committed, and estimates when it will be up to date. Under load a
 * member always lacks some entries. It is <b>behind</b> if it lacks some that were committed a second ago.
 * <p>
 * Duty-cycle thread; allocates nothing.
 */
public final class CatchUp
{
    /** In place of an estimate: the member has only begun, or does not come closer. */
    public static final long UNKNOWN = -1;

    static final long PERIOD_NS = 1_000_000_000L;

    private static final long STALL_NS = 50_000_000;
    private static final int PERCENT = 100;
    /** A pace is a moving average over about this many periods. */
    private static final int PACE_PERIODS = 4;

    private boolean isBehind;
    /** The first commit index that a leader has told since the start, and whether the state has reached it. */
    private long firstLeaderIndex;
    private boolean hasReachedLeader;
    private long entries;
    private long seconds;
    private long committedIndex;
    private long soughtIndex;
    /** The applied index, and when it has last moved or had no need to. */
    private long movedIndex;
    private long movedNs;
    private boolean isStalled;
    private boolean hasPeriod;
    private long periodNs;
    /** What was left at the beginning of the period, and its decrease in a second: entries, or else percent. */
    private long left;
    private double pace;
    private int paceCount;
    private boolean isOfSnapshot;

    /**
     * @param leaderIndex     the commit index of the leader; 0 if it is unknown.
     * @param snapshotPercent progress of the snapshot that is being received or loaded; -1 if there is none.
     */
    void onCycle(
        final long appliedIndex, final long commitIndex, final long leaderIndex, final int snapshotPercent,
        final long nowNs)
    {
        firstLeaderIndex = 0 == firstLeaderIndex ? leaderIndex : firstLeaderIndex;
        hasReachedLeader = 0 != firstLeaderIndex && appliedIndex >= firstLeaderIndex;
        committedIndex = Math.max(committedIndex, Math.max(commitIndex, leaderIndex));
        entries = Math.max(0, committedIndex - appliedIndex);
        isBehind &= entries > 0;
        movedNs = 0 == entries || appliedIndex != movedIndex ? nowNs : movedNs;
        movedIndex = appliedIndex;
        isStalled = nowNs - movedNs > STALL_NS;
        if (hasPeriod && nowNs - periodNs < PERIOD_NS)
        {
            return;
        }
        isBehind = appliedIndex < (hasPeriod ? soughtIndex : committedIndex);
        estimate(snapshotPercent, nowNs);
        soughtIndex = committedIndex;
        hasPeriod = true;
        periodNs = nowNs;
    }

    private void estimate(final int snapshotPercent, final long nowNs)
    {
        final long leftBefore = left;
        final boolean wasOfSnapshot = isOfSnapshot;
        isOfSnapshot = snapshotPercent >= 0;
        left = isOfSnapshot ? PERCENT - snapshotPercent : entries;
        final boolean isCloser = isBehind && isOfSnapshot == wasOfSnapshot && left <= leftBefore;
        // A percent of a long snapshot takes many periods, so its pace is the mean since it began.
        paceCount = isCloser ? Math.min(isOfSnapshot ? Integer.MAX_VALUE - 1 : PACE_PERIODS, paceCount + 1) : 0;
        pace = isCloser ? pace + ((leftBefore - left) * (double)PERIOD_NS / (nowNs - periodNs) - pace) / paceCount : 0;
        // The pace of a member that stands still falls towards 0, and never reaches it.
        seconds = pace * PERCENT < 1 ? UNKNOWN : Math.max(1, Math.round(left / pace));
    }

    /** False after a start, until the member has heard from a leader what it lacks, and has applied that. */
    boolean isUpToDate()
    {
        return hasReachedLeader && !isBehind;
    }

    /** Whether the state lacks committed entries, and has not come closer for a moment. */
    boolean isStalled()
    {
        return isStalled;
    }

    /** Committed entries that the state lacks; 0 unless the member is behind. */
    public long entries()
    {
        return isBehind ? entries : 0;
    }

    /**
     * About how many seconds the member needs for these entries, or for the snapshot that it receives or loads first;
     * 0 unless it is behind; or {@link #UNKNOWN}.
     */
    public long seconds()
    {
        return isBehind ? seconds : 0;
    }
}
