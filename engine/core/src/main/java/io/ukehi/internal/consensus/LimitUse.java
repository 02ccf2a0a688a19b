package io.ukehi.internal.consensus;

/** Tells a leader how much of each {@link SharedLimit} the state uses. Duty-cycle thread. */
public interface LimitUse
{
    /** For a consensus algorithm without a state. */
    LimitUse NONE = limit -> Long.MAX_VALUE;

    /** The least limit that the present use fits. */
    long needed(SharedLimit limit);

    /** Whether the entries that the leader has not applied yet may take the use above a capacity that it fits now. */
    default boolean mayOutgrow(final SharedLimit limit, final long capacity)
    {
        return false;
    }

    /** False while the state is behind the log, so that the use may be much greater. */
    default boolean isKnown()
    {
        return true;
    }

    /** The lowest value to which a limit falls if no member has room for the use. */
    default long floor(final SharedLimit limit)
    {
        return 0;
    }
}
