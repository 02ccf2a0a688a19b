package io.ukehi.internal.snapshot;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.storage.Storage;
import java.util.Arrays;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Reads a snapshot that is being loaded or sent. The helper thread opens parts in advance and verifies their chunks, so
 * that the duty cycle does not wait for the disk. {@link #isReady} tells whether a chunk can be read.
 * <p>
 * The duty-cycle thread calls all methods except those of {@link SnapshotJob}.
 */
public final class SnapshotInput extends SnapshotHold implements SnapshotJob, SnapshotChunks
{
    /** As long as a part, so that the next one is read while the present one is used. */
    private static final int AHEAD_LENGTH = 16 * 1024 * 1024;
    private static final int STEP_LENGTH = 256 * 1024;

    private final Crc32c crc = new Crc32c();
    private final Storage storage;
    private final String stem;
    private final int aheadChunks;
    /** The helper adds a part before it raises {@link #readyTo}, and removes only parts before {@link #position}. */
    private final SnapshotPart[] parts;

    private volatile int position;
    private volatile int readyTo;
    private int closedParts;

    SnapshotInput(final Storage storage, final SnapshotManifest manifest, final int fromChunk)
    {
        super(manifest);
        this.storage = storage;
        this.stem = SnapshotFiles.stem(manifest);
        this.parts = new SnapshotPart[partOf(manifest.chunkCount() - 1) + 1];
        this.aheadChunks = Math.max(2, AHEAD_LENGTH / manifest.chunkLength());
        this.position = fromChunk;
        this.readyTo = fromChunk;
        this.closedParts = partOf(fromChunk);
    }

    @Override
    public void position(final int chunk)
    {
        position = chunk;
    }

    /** The first chunk that may be read. */
    public int position()
    {
        return position;
    }

    @Override
    public boolean isReady(final int chunk)
    {
        return chunk < readyTo;
    }

    @Override
    public DirectBuffer buffer(final int chunk)
    {
        return parts[partOf(chunk)].file().buffer();
    }

    @Override
    public int offset(final int chunk)
    {
        return (chunk - SnapshotFiles.firstChunkOf(partOf(chunk), manifest.chunkLength())) * manifest.chunkLength();
    }

    private int partOf(final int chunk)
    {
        return SnapshotFiles.partOf(chunk, manifest.chunkLength());
    }

    @Override
    public int doWork()
    {
        if (isClosed || isDamaged)
        {
            return 0;
        }
        final int from = position;
        int workCount = closeBelow(partOf(Math.min(from, manifest.chunkCount() - 1)));
        int next = Math.max(readyTo, from);
        final int to = (int)Math.min(manifest.chunkCount(), (long)from + aheadChunks);
        int left = STEP_LENGTH;
        while (next < to && left > 0)
        {
            final int part = partOf(next);
            if (null == parts[part])
            {
                parts[part] = SnapshotPart.open(storage, stem, part, manifest.chunkLength(), Storage.Mapping.READ_ONLY);
            }
            if (null == parts[part] || !parts[part].isValid(crc, manifest.index(), manifest.term(), next))
            {
                isDamaged = true;
                return 1;
            }
            left -= manifest.chunkLength();
            next++;
            workCount++;
        }
        readyTo = next;
        return workCount;
    }

    private int closeBelow(final int part)
    {
        int count = 0;
        for (; closedParts < part; closedParts++)
        {
            CloseHelper.close(parts[closedParts]);
            parts[closedParts] = null;
            count++;
        }
        return count;
    }

    @Override
    public boolean isDone()
    {
        return isClosed;
    }

    @Override
    public void release()
    {
        CloseHelper.closeAll(parts);
        Arrays.fill(parts, null);
    }
}
