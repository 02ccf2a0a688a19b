package io.ukehi.internal.raft;

/**
 * Tells a leader whether a member that has the log also has the right state. A member that does not would stop, perhaps
 * just when the cluster has begun to depend on its vote. Duty-cycle thread.
 */
public interface NewcomerCheck
{
    /** For a consensus algorithm without a state machine. */
    NewcomerCheck NONE = (memberId, index, isCatchingUp) -> true;

    /**
     * Whether a member has applied the log beyond an index, with the right state. Asked in each cycle until it has.
     *
     * @param isCatchingUp whether the member says that it is busy with a snapshot or with older entries.
     */
    boolean hasPassed(int memberId, long index, boolean isCatchingUp);

    /** A number that changes while the member applies entries. */
    default long progressOf(final int memberId)
    {
        return 0;
    }

    /** The time for which a check may keep a member from answering. */
    default long costNs()
    {
        return 0;
    }
}
