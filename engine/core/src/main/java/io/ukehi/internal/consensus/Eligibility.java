package io.ukehi.internal.consensus;

/** What a node may do. It may do everything, unless its directory may have lost votes or entries. */
interface Eligibility
{
    /** Match index of a node in doubt. 0 would acknowledge an empty log. */
    long NOTHING = -1;

    /** Whether this node may be elected. */
    boolean mayStand();

    /** Whether this node may vote for a candidate whose log ends with an entry; 0 if it is empty. */
    boolean mayVoteFor(long lastLogTerm, long lastLogIndex);

    /**
     * The index that this node may acknowledge.
     *
     * @param index up to which its log equals the current leader's and is durable.
     * @return the index, or {@link #NOTHING} while in doubt.
     */
    long ackableIndex(long index);

    /**
     * A leader with an empty log wants to write the first entry of a cluster. Returns whether it may.
     *
     * @param vouchingCount number of voters that are not in doubt, this one included.
     */
    boolean beginCluster(int vouchingCount);
}
