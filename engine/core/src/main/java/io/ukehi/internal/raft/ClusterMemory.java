package io.ukehi.internal.raft;

/**
 * The data directory's record of its cluster: the cluster's identity, the node's starts on the directory, and the known
 * starts of other members. Called by the duty-cycle thread. A change is durable on return. A failure stops the node.
 */
public interface ClusterMemory
{
    /** Instead of an identity: a cluster of a version whose clusters had none. */
    long WITHOUT_IDENTITY = -1;

    /** Remembers nothing, so clusters and runs are not distinguished. */
    ClusterMemory NONE = new ClusterMemory()
    {
    };

    /** Identity of the cluster that this member belongs to, 0 if it has none. */
    default long identity()
    {
        return 0;
    }

    /** The member belongs to a cluster from now on. */
    default void identity(final long identity)
    {
    }

    /**
     * A cluster that this new member has heard of, so that it begins no other: its identity,
     * {@link #WITHOUT_IDENTITY}, or 0 if it has heard of none.
     */
    default long foundIdentity()
    {
        return 0;
    }

    /** The member has heard of a cluster. */
    default void foundIdentity(final long identity)
    {
    }

    /** Number of runs on this directory. The present one counts after {@link #beginRun}. */
    default long runNumber()
    {
        return 0;
    }

    /** Begins another run, or gives the present one a new number. The number is higher than all before. */
    default void beginRun(final long number, final long runId)
    {
    }

    /** Makes the ids of the runs on this directory unknown, up to a number below that of the present run. */
    default void forgetRunsUpTo(final long number)
    {
    }

    /** The id of a run on this directory, by the run's number; 0 if it is unknown. The latest ones are known. */
    default long ownRunId(final long number)
    {
        return 0;
    }

    /** The latest known run id of a member, 0 if there is none; see {@link Introduction#runId}. */
    default long runIdOf(final int memberId)
    {
        return 0;
    }

    /** The number of that run. */
    default long runNumberOf(final int memberId)
    {
        return 0;
    }

    /** A member has begun another run. */
    default void runIdOf(final int memberId, final long runId, final long number)
    {
    }

    /** Whether the directory is known to be a copy, and the other members have not yet shown that nothing is lost. */
    default boolean isCopy()
    {
        return false;
    }

    /** Sets or removes that mark. */
    default void isCopy(final boolean isCopy)
    {
    }
}
