package io.ukehi.internal.raft;

/**
 * A rehearsal is a cluster that an operator has restored only to try the restore. Its identity says so by its highest
 * bit, which no other identity has. So members that join later know it too, and none of them writes an archive.
 */
public final class Rehearsal
{
    private Rehearsal()
    {
    }

    /** Makes a rehearsal's identity of a random number. It is never {@link ClusterMemory#WITHOUT_IDENTITY}. */
    public static long identityOf(final long random)
    {
        return Long.MIN_VALUE | random >>> 2;
    }

    /** Whether an identity is that of a rehearsal. */
    public static boolean is(final long identity)
    {
        return identity < 0;
    }
}
