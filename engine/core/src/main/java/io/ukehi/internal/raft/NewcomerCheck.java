package io.ukehi.internal.raft;

/**
 * Tells a leader whether a member that has the log also has the right state. A member that does not would stop, perhaps
 * just when the cluster has begun to depend on its vote. Duty-cycle thread.
 */
public interface NewcomerCheck
{
    /** For a consensus algorithm without a state machine. */
    NewcomerCheck NONE = (memberId, index) -> true;

    /** Whether a member has applied the log beyond an index, with the right state. Asked in each cycle until it has. */
    boolean hasPassed(int memberId, long index);

    /** A number that changes while the member applies entries. */
    default long progressOf(final int memberId)
    {
        return 0;
    }
}
