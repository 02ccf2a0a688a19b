package io.ukehi.raft;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Which commits the answer to a query must include. Use one of the constants, or {@link #stale}.
 *
 * @param level    how the member makes sure of it.
 * @param maxLagNs for {@link Level#STALE}: greatest age of the state in nanoseconds; {@link Long#MAX_VALUE} for any.
 */
public record ReadConsistency(Level level, long maxLagNs)
{
    /** Everything that was committed before the query. The leader answers after a majority has confirmed it. */
    public static final ReadConsistency LINEARIZABLE = new ReadConsistency(Level.LINEARIZABLE, 0);

    /** The same while clocks run alike: the leader relies on its lease, if {@code ukehi.read.lease} allows it. */
    public static final ReadConsistency LEASE = new ReadConsistency(Level.LEASE, 0);

    /** As {@link #LINEARIZABLE}, from any member. It asks the leader how much of the log it must have applied. */
    public static final ReadConsistency FOLLOWER = new ReadConsistency(Level.FOLLOWER, 0);

    /** The state of any running member, however old it is. This needs no leader. */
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
            throw new IllegalArgumentException("the greatest age of a state is 0 or more: " + maxLagNs + " ns");
        }
    }

    /**
     * Everything that was committed longer ago than {@code maxLag}, from any member. The member asks the leader only if
     * it does not know that its state is new enough.
     */
    public static ReadConsistency stale(final Duration maxLag)
    {
        return new ReadConsistency(Level.STALE, TimeUnit.NANOSECONDS.convert(maxLag));
    }
}
