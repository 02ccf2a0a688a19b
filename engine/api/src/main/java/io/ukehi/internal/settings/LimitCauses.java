package io.ukehi.internal.settings;

/** What sets the limits at which a cluster refuses commands, as codes of {@link LimitCause}. A leader tells clients. */
public record LimitCauses(long state, long timers, long keys)
{
    public static final LimitCauses UNKNOWN = new LimitCauses(0, 0, 0);

    /** Returns these causes. It allocates only if they are new, and a member that knows none changes nothing. */
    public LimitCauses with(final long newState, final long newTimers, final long newKeys)
    {
        return 0 == (newState | newTimers | newKeys) || newState == state && newTimers == timers && newKeys == keys ?
            this : new LimitCauses(newState, newTimers, newKeys);
    }
}
