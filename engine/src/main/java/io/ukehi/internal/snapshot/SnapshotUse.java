package io.ukehi.internal.snapshot;

/** A use of a snapshot, for which its files must stay. */
public interface SnapshotUse
{
    /** The manifest of the snapshot. */
    SnapshotManifest manifest();

    /** Whether the reader has found a chunk that is damaged or missing. */
    boolean isDamaged();

    /** Whether the use has ended. */
    boolean isClosed();
}
