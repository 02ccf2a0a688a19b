package io.ukehi.raft;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Which commits the answer to a query must include. Use one of the constants, or {@link #stale}.
 *
 * @param level    how the member makes sure that its state includes those commits.
 * @param maxLagNs for {@link Level#STALE}, the maximum age of the state in nanoseconds; {@link Long#MAX_VALUE} allows
 *                 any age.
 */
public record ReadConsistency(Level level, long maxLagNs)
{
    /**
     * The answer includes everything that was committed before the query. The leader answers after a majority has
     * confirmed that it is still the leader.
     */
    public static final ReadConsistency LINEARIZABLE = new ReadConsistency(Level.LINEARIZABLE, 0);

    /**
     * As {@link #LINEARIZABLE}, provided that the members' clocks run at about the same rate. The leader relies on its
     * lease instead of asking a majority, if {@code ukehi.read.lease} allows it.
     */
    public static final ReadConsistency LEASE = new ReadConsistency(Level.LEASE, 0);

    /**
     * As {@link #LINEARIZABLE}, but any member may answer. The member asks the leader how much of the log it must have
     * applied.
     */
    public static final ReadConsistency FOLLOWER = new ReadConsistency(Level.FOLLOWER, 0);

    /** Any running member answers from its state, however old it is. This needs no leader. */
    public static final ReadConsistency ANY_AGE = new ReadConsistency(Level.STALE, Long.MAX_VALUE);

    /** The ways to read, as the constants and {@link ReadConsistency#stale} describe them. */
    public enum Level
    {
        LINEARIZABLE, LEASE, FOLLOWER, STALE
    }

    /** @throws IllegalArgumentException if the lag is negative. */
    public ReadConsistency
    {
        Objects.requireNonNull(level, "level");
        if (maxLagNs < 0)
        {
            throw new IllegalArgumentException("the maximum age of the state must be 0 or more: " + maxLagNs + " ns");
        }
    }

    /**
     * The answer includes everything that was committed longer ago than {@code maxLag}, and any member may answer. The
     * member asks the leader only if it does not know that its state is new enough.
     */
    public static ReadConsistency stale(final Duration maxLag)
    {
        return new ReadConsistency(Level.STALE, TimeUnit.NANOSECONDS.convert(maxLag));
    }
}
