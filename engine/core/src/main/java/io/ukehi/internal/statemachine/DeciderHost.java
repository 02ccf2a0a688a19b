package io.ukehi.internal.statemachine;

/** What a {@link Decider} knows of its own member. Only the replica writes the fields. Duty-cycle thread. */
public final class DeciderHost
{
    /** This member's timers. A decider may change them only while an entry is applied. */
    public final Timers timers;

    /** A directory for large temporary files; null if this member has none. */
    public String scratchDirectoryName;

    /** Whether the member is a real node. The test kit and the simulator run all their instances in one process. */
    public boolean isNode;

    /** Whether another member has led since this one started, so that not all members have just started. */
    public boolean hasFollowed;

    /** Whether the member stops although its program has not asked for that. */
    public boolean hasFailed;

    DeciderHost(final Timers timers)
    {
        this.timers = timers;
    }
}
