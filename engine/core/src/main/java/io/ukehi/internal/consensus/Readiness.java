package io.ukehi.internal.consensus;

/**
 * How far a member's state is, and how fast it applies entries. A member stores entries much faster than it applies
 * them, and a new leader serves nobody until it has applied its whole log. So every choice of a leader asks
 * {@link #isBehind}, beside the rules of Raft. The answer never decides about safety.
 */
public final class Readiness
{
    /** A member is ready if it needs no longer than this to reach the state of another. */
    private static final long READY_NS = 200_000_000;

    /** However slow the commands are, a member may be one behind, and the news of another may be on the way. */
    private static final int MIN_COUNT = 2;
    private static final double SECOND_NS = 1e9;

    long appliedIndex;
    /** Entries a second; 0 while the member cannot apply the ones that it lacks, as when it needs a snapshot. */
    int pace;

    public void set(final long newAppliedIndex, final int newPace)
    {
        appliedIndex = newAppliedIndex;
        pace = newPace;
    }

    public long appliedIndex()
    {
        return appliedIndex;
    }

    /** The entries that the member may lack if it has a time for them. */
    public long countWithin(final long lengthNs)
    {
        return Math.max(MIN_COUNT, (long)(pace * (lengthNs / SECOND_NS)));
    }

    /** The last entry that the member could have applied after a time. */
    public long reachWithin(final long lengthNs)
    {
        return appliedIndex + countWithin(lengthNs);
    }

    /** @param roundTripNs between the two members. A follower hears of a commit late, and the leader of its state. */
    boolean isBehind(final Readiness other, final long roundTripNs)
    {
        return reachWithin(READY_NS + 2 * roundTripNs) < other.appliedIndex;
    }

    /** A leader gives way only beyond the lag at which it would get the leadership back. */
    boolean isFarBehind(final Readiness other, final long roundTripNs)
    {
        return isBehind(other, roundTripNs + READY_NS / 4);
    }

    /** Whether the member has applied so much since an index that its leader should hear of it. */
    boolean isWorthTelling(final long toldIndex)
    {
        return appliedIndex - toldIndex >= countWithin(READY_NS / 8);
    }
}
