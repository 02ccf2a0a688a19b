package io.ukehi.internal.protocol;

/**
 * The number by which a reader's position names its history. It is the cluster's identity until the log branches:
 * where a cluster goes on although it may have lost entries, its leader draws a <b>branch id</b>, and the history is
 * the identity XOR that id from there on. So a position keeps its three numbers, and still shows its cluster.
 */
public final class Histories
{
    /** Every branch id has this bit, and no higher one. */
    private static final long BRANCH_BIT = 1L << 31;

    private Histories()
    {
    }

    /** Makes a branch id of a random number. */
    public static long branchIdOf(final long random)
    {
        return random >>> Integer.SIZE | BRANCH_BIT;
    }

    /** Whether a history belongs to the cluster with this identity, on whichever branch. */
    public static boolean isOf(final long history, final long identity)
    {
        return history == identity || 0 != identity && 1 == Long.divideUnsigned(history ^ identity, BRANCH_BIT);
    }
}
