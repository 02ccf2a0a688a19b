package io.ukehi.internal.raft;

/** What the number of a term says about a cluster's history. */
public final class Terms
{
    /**
     * Terms that a restore and a recovery of the quorum leave out. The entry that a recovery appends follows the entry
     * before it by exactly so many terms, which no election does.
     */
    public static final long SKIPPED = 1 << 20;

    private Terms()
    {
    }
}
