package io.ukehi.internal.raft;

/** A follower's answers to an offered snapshot. */
public enum SnapshotStatus
{
    /** The follower wants chunks from the given one on. */
    RECEIVING,

    /** The given chunk is missing, but later ones have arrived. Send again from it on. */
    LOST,

    /** The follower cannot accept chunks now. It continues this attempt as soon as possible. */
    BUSY,

    /** The follower has everything that the snapshot contains. */
    INSTALLED
}
