package io.ukehi.internal.log;

import static io.ukehi.internal.segment.DurableMark.TRAILER_LENGTH;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.storage.StorageFile;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes durable marks after the batches of the active segment. A batch, the zeros after it and its trailer are
 * neighbouring pages, so the disk gets one write instead of two.
 * <p>
 * The newest durable trailer is the only record of how far the log is durable, so <b>no frame may overwrite it</b>. It
 * therefore keeps a distance that nearly every batch fits into. If one does not, {@link SegmentWriter} first fsyncs a
 * mark into the header. While batches are long, marks stay in the header, because so many zeros would cost more than a
 * second write.
 * <p>
 * Trailers never enter the segment's buffer, in which the duty cycle may append meanwhile. Used by the writer's thread.
 * <p>
 * A mark among the frames would save the second write too, but it would be lost together with them, or would make the
 * members' files differ. Direct I/O saves only about 10 us of CPU for each fsync, and not every file system supports
 * it. The price of trailers is that each fsync also writes about as many zeros as the longest recent batch had bytes,
 * up to 40 KiB.
 */
final class Trailers
{
    /** Instead of a position. */
    static final int NONE = 0;

    /** A default cloud volume allows about 40 KiB for each of its writes, so more zeros would cost more than one. */
    static final int MAX_DISTANCE = 32 * 1024;

    private static final int MIN_DISTANCE = 256;
    /** The distance doubles after a longer batch and otherwise shrinks by this share, so 2 % of batches are longer. */
    private static final int SHRINK_DIVISOR = 64;

    private final int pageLength;
    /** What follows a batch: zeros, the trailer before if the new one has moved on, and the new one. */
    private final ByteBuffer afterBatch;
    private final UnsafeBuffer bytes;
    private final UnsafeBuffer newest = new UnsafeBuffer(new byte[TRAILER_LENGTH]);
    private int distance = MIN_DISTANCE;
    private int position = NONE;
    private boolean isNeeded;
    /** Changes whenever trailers begin, so that an old one that was never erased on the disk is not taken for new. */
    private long tag;

    Trailers(final LogConfig config)
    {
        pageLength = config.pageLength;
        tag = config.secret ^ config.logId;
        afterBatch = ByteBuffer.allocateDirect(Math.min(MAX_DISTANCE, config.segmentLength) + 2 * pageLength);
        bytes = new UnsafeBuffer(afterBatch);
    }

    /** Whether the segment has a durable trailer. */
    boolean isInUse()
    {
        return NONE != position;
    }

    /** Whether the header says that the segment has a trailer, and gets no further marks. */
    boolean isNeeded()
    {
        return isNeeded;
    }

    /** Whether a batch that ends here would reach the newest trailer. */
    boolean isReachedBy(final int end)
    {
        return isInUse() && end >= position;
    }

    /** Returns the position for the trailer of a batch; {@link #NONE} if its mark belongs into the header. */
    int place(final int begin, final int end, final int segmentLength)
    {
        final int length = end - begin;
        distance = length > distance ? Math.min(2 * distance, length > MAX_DISTANCE ? 2 * MAX_DISTANCE : MAX_DISTANCE) :
            Math.max(MIN_DISTANCE, distance - distance / SHRINK_DIVISOR);
        // The trailer gets a page of its own, so that a disk that loses one does not take frames and their mark.
        final long endOfPage = Math.max(BitUtil.align((long)end + distance + TRAILER_LENGTH, pageLength),
            BitUtil.align((long)end, pageLength) + pageLength);
        return distance > MAX_DISTANCE || endOfPage > segmentLength || endOfPage - end > afterBatch.capacity() ? NONE :
            Math.max(position, (int)endOfPage - TRAILER_LENGTH);
    }

    /** Makes a mark the next trailer. */
    void tag(final DurableMark mark)
    {
        tag += isInUse() ? 0 : 1;
        mark.tag(tag, isInUse());
    }

    /** Writes everything from the end of a batch to the end of its trailer. The caller fsyncs it. */
    void write(final StorageFile file, final int end, final int newPosition, final DurableMark mark)
    {
        zeros(newPosition + TRAILER_LENGTH - end);
        if (isInUse() && position != newPosition)
        {
            CoverageMark.TRAILER_MOVED.hit();
            bytes.putBytes(position - end, newest, 0, TRAILER_LENGTH);
        }
        mark.putAsTrailer(newest, newPosition);
        bytes.putBytes(newPosition - end, newest, 0, TRAILER_LENGTH);
        file.writeAhead(end, afterBatch);
        isNeeded = isInUse();
        position = newPosition;
    }

    /** Overwrites all trailers after the last frame with zeros. The header must have a newer durable mark. */
    void erase(final StorageFile file, final int end)
    {
        zeros(position + TRAILER_LENGTH - end);
        file.writeAhead(end, afterBatch);
        position = NONE;
        isNeeded = false;
    }

    private void zeros(final int length)
    {
        afterBatch.clear().limit(length);
        bytes.setMemory(0, length, (byte)0);
    }
}
