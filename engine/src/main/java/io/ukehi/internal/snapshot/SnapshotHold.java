package io.ukehi.internal.snapshot;

/** Keeps a snapshot, so that other threads can read its files while the node goes on. Any thread. */
public final class SnapshotHold implements SnapshotUse, AutoCloseable
{
    private final SnapshotManifest manifest;
    private volatile boolean isClosed;
    private volatile boolean isDamaged;

    SnapshotHold(final SnapshotManifest manifest)
    {
        this.manifest = manifest;
    }

    @Override
    public SnapshotManifest manifest()
    {
        return manifest;
    }

    void onDamaged()
    {
        isDamaged = true;
    }

    @Override
    public boolean isDamaged()
    {
        return isDamaged;
    }

    @Override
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
