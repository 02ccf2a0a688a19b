package io.ukehi.internal.snapshot;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;

/**
 * An open file of chunks.
 *
 * @param begin       number of its first chunk.
 * @param end         number of the first chunk after it.
 * @param chunkLength in bytes.
 * @param file        the file, which is closed with this object.
 */
record SnapshotPart(int begin, int end, int chunkLength, StorageFile file) implements AutoCloseable
{
    /** Opens a part; null if it is missing or has another length. */
    static SnapshotPart open(
        final Storage storage,
        final String stem,
        final int number,
        final int chunkLength,
        final Storage.Mapping mapping)
    {
        final String name = SnapshotFiles.part(stem, number);
        if (!storage.exists(name))
        {
            return null;
        }
        final StorageFile file = storage.open(name, mapping);
        final SnapshotPart part = of(number, chunkLength, file);
        if (file.length() != (part.end - part.begin) * chunkLength)
        {
            file.close();
            return null;
        }
        return part;
    }

    /** Creates a part. It takes room on the disk when it is written. */
    static SnapshotPart create(
        final Storage storage, final String stem, final int number, final int chunkLength)
    {
        final int length = SnapshotFiles.chunksIn(number, chunkLength) * chunkLength;
        return of(number, chunkLength,
            storage.create(SnapshotFiles.part(stem, number), length, Storage.Mapping.PRIVATE));
    }

    /** A part in a file that has its length. */
    private static SnapshotPart of(final int number, final int chunkLength, final StorageFile file)
    {
        final int begin = SnapshotFiles.firstChunkOf(number, chunkLength);
        return new SnapshotPart(begin, begin + SnapshotFiles.chunksIn(number, chunkLength), chunkLength, file);
    }

    /** Offset of a chunk's header in the file. */
    int offset(final int chunk)
    {
        return (chunk - begin) * chunkLength;
    }

    /** Checksum in the header of a chunk. */
    int crc(final int chunk)
    {
        return SnapshotChunk.crc(file.buffer(), offset(chunk));
    }

    /** Whether a chunk is intact and belongs to a snapshot. */
    boolean isValid(final Crc32c crc, final long index, final long term, final int chunk)
    {
        return SnapshotChunk.isValid(crc, file.buffer(), offset(chunk), chunkLength, index, term, chunk);
    }

    @Override
    public void close()
    {
        file.close();
    }
}
