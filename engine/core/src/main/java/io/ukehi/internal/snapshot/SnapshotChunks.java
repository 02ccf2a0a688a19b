package io.ukehi.internal.snapshot;

import org.agrona.DirectBuffer;

/** The verified chunks of a snapshot, for a reader that takes them in their order. */
public interface SnapshotChunks extends AutoCloseable
{
    SnapshotManifest manifest();

    /** Whether a chunk is damaged or missing. */
    boolean isDamaged();

    /** Moves to a chunk. Earlier ones are no longer needed. Never falls. */
    void position(int chunk);

    /** Whether a chunk, at the position or later, can be read now. */
    boolean isReady(int chunk);

    /** The buffer that contains a ready chunk. */
    DirectBuffer buffer(int chunk);

    /** Offset of a chunk's header in {@link #buffer(int)}. */
    int offset(int chunk);

    @Override
    void close();
}
