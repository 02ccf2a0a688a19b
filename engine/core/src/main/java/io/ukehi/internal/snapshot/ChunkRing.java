package io.ukehi.internal.snapshot;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Memory for the chunks of a snapshot that are not written yet. A later chunk takes the place of one that is written.
 * The next snapshot reuses the whole ring, because the first touch of a page is slow: it takes more than ten
 * microseconds on some virtual machines.
 */
final class ChunkRing
{
    /** In bytes: an eighth of a second at the default rate of writing. */
    private static final int LENGTH = 4 * 1024 * 1024;
    /** Twice what a leader sends without an answer. */
    private static final int MAX_CHUNKS = 128;

    /** Number of chunks. */
    final int capacity;
    final byte[] bytes;
    final UnsafeBuffer buffer;
    private final int chunkLength;

    private ChunkRing(final int chunkLength)
    {
        this.chunkLength = chunkLength;
        capacity = Math.min(MAX_CHUNKS, LENGTH / chunkLength);
        bytes = new byte[capacity * chunkLength];
        buffer = new UnsafeBuffer(bytes);
    }

    /** @param old whose chunks are no longer needed; null if there is none. */
    static ChunkRing of(final int chunkLength, final ChunkRing old)
    {
        return null != old && chunkLength == old.chunkLength ? old : new ChunkRing(chunkLength);
    }

    /** Offset of a chunk's header. */
    int offset(final int chunk)
    {
        return chunk % capacity * chunkLength;
    }

    /** Number of chunks that lie one after the other, from this one on. */
    int inRow(final int chunk)
    {
        return capacity - chunk % capacity;
    }

    /** Clears what an earlier chunk has left after the end of a shorter one. */
    void clearAfter(final int chunk, final int length)
    {
        buffer.setMemory(offset(chunk) + length, chunkLength - length, (byte)0);
    }
}
