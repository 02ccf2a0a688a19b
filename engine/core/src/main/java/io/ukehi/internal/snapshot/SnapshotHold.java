package io.ukehi.internal.snapshot;

/** Keeps a snapshot until it is closed, so that other threads can read its files while the node goes on. Any thread. */
public class SnapshotHold implements AutoCloseable
{
    final SnapshotManifest manifest;
    volatile boolean isClosed;
    volatile boolean isDamaged;

    public SnapshotHold(final SnapshotManifest manifest)
    {
        this.manifest = manifest;
    }

    public SnapshotManifest manifest()
    {
        return manifest;
    }

    /** Whether a reader has found a chunk that is damaged or missing. */
    public boolean isDamaged()
    {
        return isDamaged;
    }

    /** Whether the snapshot is no longer kept. */
    public boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public void close()
    {
        isClosed = true;
    }
}
