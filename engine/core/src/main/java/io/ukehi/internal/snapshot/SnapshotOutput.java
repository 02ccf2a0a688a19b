package io.ukehi.internal.snapshot;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageFullException;
import java.util.function.BiFunction;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Writes a snapshot that is taken here or received from a leader. The duty cycle stores chunks in a {@link ChunkRing}.
 * It never waits: {@link #hasRoom()} tells whether there is room. The helper thread writes and fsyncs the chunks, and
 * finally the manifest, which completes the snapshot.
 * <p>
 * A received snapshot begins with its offer, the manifest under another name. After a crash the next process finds the
 * offer and the valid chunks, and continues from there.
 * <p>
 * The duty-cycle thread calls all methods except those of {@link SnapshotJob}.
 */
public final class SnapshotOutput implements SnapshotJob
{
    /** How the writing of a snapshot has ended. */
    public enum Outcome
    {
        /** It has not ended. */
        IN_FLIGHT,

        /** The snapshot is durable. */
        DURABLE,

        /** The disk is full. All files of the snapshot are removed. */
        DISK_FULL,

        /** The received chunks do not match the manifest, although each is valid. All files are removed. */
        DAMAGED,

        /** The snapshot was given up. Received chunks stay, so that a later transfer can continue. */
        ABANDONED
    }

    /** Bytes that are written and fsynced at once. It is small, so that other fsyncs on this disk do not wait long. */
    private static final int STEP_LENGTH = 256 * 1024;
    /** If more waits, so many steps share an fsync. Otherwise the latency of a disk would limit the rate. */
    private static final int MAX_STEPS = 8;

    private final Storage storage;
    private final String stem;
    private final long index;
    private final long term;
    private final int chunkLength;
    private final boolean isReceived;
    /** Whether it is only for a backup, and so gets no manifest file. Set before it is finished. */
    private boolean isTemporary;

    // Used by the duty cycle.
    private final Crc32c crc = new Crc32c();
    private final ContentCrc sealedCrc = new ContentCrc();
    private int nextChunk;

    // Passed from one thread to the other.
    private volatile int storedChunks;
    private volatile SnapshotManifest manifest;
    private volatile boolean isFinished;
    private volatile boolean isAbandoned;
    private volatile boolean isUseless;
    private volatile boolean hasFilledDisk;
    private volatile int resumedChunks = -1;
    /** Set by the helper before {@link #resumedChunks}; before that, the one to be reused, or null. */
    private ChunkRing ring;
    private volatile int chunkLimit;
    private volatile Outcome outcome = Outcome.IN_FLIGHT;

    // Used by the helper.
    private final ContentCrc writtenCrc = new ContentCrc();
    /** The part that is being written; null between two parts. */
    private SnapshotPart part;
    /** The duty cycle reads it too. */
    private volatile int writtenChunks;

    /**
     * @param offer of the leader that sends the snapshot; null if it is taken here.
     * @param ring  of an earlier snapshot, to be reused; null if there is none.
     */
    SnapshotOutput(
        final Storage storage,
        final long index,
        final long term,
        final int chunkLength,
        final SnapshotManifest offer,
        final ChunkRing ring)
    {
        this.ring = ring;
        this.storage = storage;
        this.stem = SnapshotFiles.stem(index, term);
        this.index = index;
        this.term = term;
        this.chunkLength = chunkLength;
        this.isReceived = null != offer;
        this.manifest = offer;
        if (!isReceived && null != ring)
        {
            // Commands may be waiting for this snapshot, so it does not wait for the helper and its disk.
            this.ring = ChunkRing.of(chunkLength, ring);
            giveRoom();
        }
    }

    /** Index of the last entry in the state. */
    public long index()
    {
        return index;
    }

    /** The manifest. It is null while a snapshot is being taken, until that is complete. */
    public SnapshotManifest manifest()
    {
        return manifest;
    }

    /** Whether the helper has looked for chunks from an earlier transfer, so that storing may begin. */
    public boolean isReady()
    {
        if (resumedChunks < 0)
        {
            return false;
        }
        if (0 == nextChunk && resumedChunks > 0)
        {
            nextChunk = resumedChunks;
        }
        return true;
    }

    /** Number of the next chunk. */
    public int nextChunk()
    {
        return nextChunk;
    }

    /** Bytes that have their room on the disk. */
    public long writtenLength()
    {
        return (long)writtenChunks * chunkLength;
    }

    /** The first chunk for which there is no room yet. */
    public int chunkLimit()
    {
        return chunkLimit;
    }

    /** Whether the next chunk can be stored now. */
    public boolean hasRoom()
    {
        return (!isReceived || isReady()) && nextChunk < chunkLimit;
    }

    /** The memory for the next snapshot, after this one has ended; null if it was never needed. */
    ChunkRing ring()
    {
        return ring;
    }

    /**
     * The buffer for the next chunk's payload, which begins at {@link #payloadOffset()}. Valid until the chunk is
     * sealed.
     */
    public MutableDirectBuffer buffer()
    {
        return ring.buffer;
    }

    /** Offset of the payload in {@link #buffer()}. */
    public int payloadOffset()
    {
        return ring.offset(nextChunk) + SnapshotChunk.HEADER_LENGTH;
    }

    /** Longest payload of a chunk, in bytes. */
    public int payloadCapacity()
    {
        return chunkLength - SnapshotChunk.HEADER_LENGTH;
    }

    /** Completes the next chunk, whose payload the caller has written, and hands it over. */
    public void seal(final int payloadLength)
    {
        Invariant.check(!isReceived && nextChunk < chunkLimit, "a chunk has room", nextChunk);
        sealedCrc.add(SnapshotChunk.seal(
            crc, ring.buffer, ring.offset(nextChunk), payloadLength, index, term, nextChunk));
        ring.clearAfter(nextChunk, SnapshotChunk.HEADER_LENGTH + payloadLength);
        onStored();
    }

    /**
     * Stores a received chunk. It must be the next one, and there must be room.
     *
     * @return false if the chunk is not valid. Then nothing is stored.
     */
    public boolean put(final DirectBuffer source, final int offset, final int length)
    {
        Invariant.check(isReceived && nextChunk < chunkLimit, "a chunk has room", nextChunk);
        if (length > chunkLength || nextChunk >= manifest.chunkCount() ||
            !SnapshotChunk.isValid(crc, source, offset, length, index, term, nextChunk))
        {
            return false;
        }
        ring.buffer.putBytes(ring.offset(nextChunk), source, offset, length);
        ring.clearAfter(nextChunk, length);
        onStored();
        return true;
    }

    private void onStored()
    {
        nextChunk++;
        storedChunks = nextChunk;
    }

    /**
     * Called when all chunks of a snapshot taken here are stored. The helper then completes the snapshot; see {@link
     * #outcome()}.
     *
     * @param whole makes the manifest from the number of chunks and the content's CRC32C.
     */
    public void finish(final BiFunction<Integer, Integer, SnapshotManifest> whole)
    {
        Invariant.check(!isReceived && nextChunk > 0, "a snapshot has a chunk", nextChunk);
        manifest = whole.apply(nextChunk, sealedCrc.value());
        isFinished = true;
    }

    /** Makes the snapshot one that only {@link SnapshotStore#holdTemporary} finds. Called before it is finished. */
    public void makeTemporary()
    {
        isTemporary = true;
    }

    public boolean isTemporary()
    {
        return isTemporary;
    }

    /** All chunks of a received snapshot are stored. */
    public void finish()
    {
        Invariant.check(isReceived && nextChunk == manifest.chunkCount(), "all chunks are there", nextChunk);
        isFinished = true;
    }

    /** Gives up. Received chunks stay for a later transfer. */
    public void abandon()
    {
        isAbandoned = true;
    }

    /** Gives up, and removes received chunks too. */
    public void discard()
    {
        isUseless = true;
        isAbandoned = true;
    }

    /** Whether it was abandoned or has filled the disk. The helper deletes the files before it sets the outcome. */
    public boolean isGivenUp()
    {
        return isAbandoned || hasFilledDisk;
    }

    /** How the writing has ended. */
    public Outcome outcome()
    {
        return outcome;
    }

    @Override
    public int doWork()
    {
        if (isAbandoned)
        {
            end(Outcome.ABANDONED, !isReceived || isUseless);
            return 1;
        }
        try
        {
            if (resumedChunks < 0)
            {
                begin();
                return 1;
            }
            final int workCount = write();
            if (isFinished && writtenChunks == storedChunks)
            {
                complete();
                return 1;
            }
            return workCount;
        }
        catch (final StorageFullException ex)
        {
            hasFilledDisk = true;
            // An unfinished transfer may have taken the room, and nobody may ever continue it.
            deleteOtherTransfers(true);
            end(Outcome.DISK_FULL, true);
            return 1;
        }
    }

    /** Looks for chunks of an earlier transfer, and removes useless files. */
    private void begin()
    {
        ring = ChunkRing.of(chunkLength, ring);
        deleteOtherTransfers(isReceived);
        if (!isReceived)
        {
            deleteFiles(stem);
            giveRoom();
            resumedChunks = 0;
            return;
        }
        final SnapshotManifest offered = SnapshotStore.readManifest(storage, stem + SnapshotFiles.OFFER);
        if (null != offered && offered.isSame(manifest))
        {
            resume();
        }
        else
        {
            deleteFiles(stem);
            SnapshotStore.writeManifest(storage, manifest, stem + SnapshotFiles.OFFER);
        }
        // Set before the duty cycle may store. Existing chunks count as stored, and there is nothing to write yet.
        storedChunks = writtenChunks;
        giveRoom();
        resumedChunks = writtenChunks;
    }

    /**
     * Members take their snapshots at different indexes, so the next leader seldom continues a transfer.
     *
     * @param isAll whether those of later snapshots go too.
     */
    private void deleteOtherTransfers(final boolean isAll)
    {
        for (final String name : storage.list())
        {
            final String other = SnapshotFiles.stemOf(name);
            if (SnapshotFiles.isOurs(name) && name.endsWith(SnapshotFiles.OFFER) &&
                (isAll ? !other.equals(stem) : other.compareTo(stem) < 0) &&
                !storage.exists(other + SnapshotFiles.MANIFEST))
            {
                deleteFiles(other);
            }
        }
    }

    /** The duty cycle may reuse the memory of written chunks. */
    private void giveRoom()
    {
        final int limit = writtenChunks + ring.capacity;
        chunkLimit = isReceived ? Math.min(limit, manifest.chunkCount()) : limit;
    }

    private void resume()
    {
        int number = 0;
        boolean isGap = false;
        while (!isGap && writtenChunks < manifest.chunkCount())
        {
            part = openPart(number);
            isGap = null == part;
            if (!isGap)
            {
                number++;
                final int last = Math.min(part.end(), manifest.chunkCount());
                while (writtenChunks < last && part.isValid(crc, index, term, writtenChunks))
                {
                    writtenCrc.add(part.crc(writtenChunks));
                    writtenChunks++;
                }
                isGap = writtenChunks < last;
                closeIfFull();
            }
        }
        if (writtenChunks > 0)
        {
            rewriteLast();
        }
        // Chunks after a gap are written again.
        deletePartsFrom(number);
    }

    private void closeIfFull()
    {
        if (writtenChunks == part.end())
        {
            part.close();
            part = null;
        }
    }

    /**
     * The last run may have ended because an fsync failed. The operating system then treats the pages as clean,
     * although they are not on the disk, and no later fsync writes them. So the last part is written again. All earlier
     * parts were fsynced before this one was begun.
     */
    private void rewriteLast()
    {
        final SnapshotPart last = openPart(SnapshotFiles.partOf(writtenChunks - 1, chunkLength));
        try (StorageFile file = last.file())
        {
            file.write(0, (writtenChunks - last.begin()) * chunkLength);
            file.fsync();
        }
    }

    private SnapshotPart openPart(final int number)
    {
        return SnapshotPart.open(storage, stem, number, chunkLength, Storage.Mapping.PRIVATE);
    }

    private int write()
    {
        final int to = storedChunks;
        if (writtenChunks == to)
        {
            return 0;
        }
        final int number = SnapshotFiles.partOf(writtenChunks, chunkLength);
        final int step = Math.max(1, STEP_LENGTH / chunkLength);
        final int wanted = Math.min(
            SnapshotFiles.firstChunkOf(number + 1, chunkLength),
            writtenChunks + Math.min(ring.inRow(writtenChunks), Math.min(ring.capacity / 2, MAX_STEPS * step)));
        if (to < Math.min(wanted, writtenChunks + step) && !isReceived && !isFinished)
        {
            // Received chunks would be lost with the process, so they are written at once. A snapshot that is being
            // taken would be lost anyway.
            return 0;
        }
        if (null == part)
        {
            part = SnapshotPart.create(storage, stem, number, chunkLength);
        }
        final int end = Math.min(to, wanted);
        part.file().write(part.offset(writtenChunks), ring.bytes, ring.offset(writtenChunks),
            (end - writtenChunks) * chunkLength);
        part.file().fsync();
        for (int chunk = writtenChunks; chunk < end; chunk++)
        {
            writtenCrc.add(SnapshotChunk.crc(ring.buffer, ring.offset(chunk)));
        }
        writtenChunks = end;
        closeIfFull();
        giveRoom();
        return 1;
    }

    /** The chunks are durable. The names of the parts must be durable before the manifest gets its own. */
    private void complete()
    {
        final SnapshotManifest whole = manifest;
        if (writtenCrc.value() != whole.contentCrc())
        {
            Invariant.check(isReceived, "what was written is what was sealed", index);
            end(Outcome.DAMAGED, true);
            return;
        }
        release();
        storage.fsyncDirectory();
        if (isReceived)
        {
            storage.rename(stem + SnapshotFiles.OFFER, stem + SnapshotFiles.MANIFEST);
            storage.fsyncDirectory();
        }
        else if (!isTemporary)
        {
            SnapshotStore.writeManifest(storage, whole, stem + SnapshotFiles.MANIFEST);
        }
        outcome = Outcome.DURABLE;
    }

    private void end(final Outcome how, final boolean isDeleted)
    {
        release();
        if (isDeleted)
        {
            deleteFiles(stem);
        }
        outcome = how;
    }

    private void deleteFiles(final String ofStem)
    {
        // Keeps a manifest, which would belong to a complete snapshot of the same index.
        for (final String name : storage.list())
        {
            if (name.startsWith(ofStem + '.') && !name.endsWith(SnapshotFiles.MANIFEST))
            {
                storage.delete(name);
            }
        }
        storage.fsyncDirectory();
    }

    private void deletePartsFrom(final int number)
    {
        for (final String name : storage.list())
        {
            if (name.startsWith(stem + SnapshotFiles.PART) && name.compareTo(SnapshotFiles.part(stem, number)) >= 0)
            {
                storage.delete(name);
            }
        }
    }

    @Override
    public void release()
    {
        CloseHelper.close(part);
        part = null;
    }

    @Override
    public boolean isDone()
    {
        return Outcome.IN_FLIGHT != outcome;
    }
}
