package io.ukehi.internal.log;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.OlderFrame;
import io.ukehi.internal.segment.OlderSegmentScan;
import io.ukehi.internal.segment.WalEntry;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageException;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the records of a segment of the earlier implementation as native frames, so that readers see one log in one
 * format. Never writes to the file.
 * <p>
 * Each read checks a record's own checksum and frames the record in the reader's cursor. {@link OlderSegmentScan} and
 * {@code ukehi wal convert} use the same frames. Since each frame contains the checksum of the one before, position and
 * checksum are remembered for every 64th record, and a read begins at the nearest of these.
 * <p>
 * Duty-cycle thread. Allocates only where a cursor's room has to grow.
 */
final class OlderRecords
{
    private static final int SPARSE_SHIFT = 6;
    private static final long SPARSE_MASK = (1 << SPARSE_SHIFT) - 1;

    /** A cursor keeps its buffer. This limit keeps it small, even if the reader accepts longer runs. */
    private static final int MAX_RUN_LENGTH = 256 * 1024;

    private final Crc32c crc = new Crc32c();
    private final OlderFrame frame;
    private final StorageFile file;
    /** The file's bytes, set by each read. */
    private UnsafeBuffer buffer;
    private final IntArrayList positions = new IntArrayList();
    private final IntArrayList crcsBefore = new IntArrayList();
    private final long firstIndex;
    private long count;
    // The current record, and the checksum of the frame before it.
    private int position;
    private int crcBefore;
    /** The damaged entry at which the last read failed. */
    long damagedIndex;

    OlderRecords(final WalFormat format, final StorageFile file, final long firstIndex)
    {
        this.buffer = file.buffer();
        this.frame = new OlderFrame(format, buffer);
        this.file = file;
        this.firstIndex = firstIndex;
    }

    /** Counts the next record. */
    void onRecord(final int at, final int previousCrc)
    {
        if (0 == (count & SPARSE_MASK))
        {
            positions.addInt(at);
            crcsBefore.addInt(previousCrc);
        }
        count++;
    }

    /**
     * Reads a run into a cursor's own buffer.
     *
     * @param fromIndex first entry wanted, one of this segment.
     * @param toIndex   last entry wanted, of this segment.
     * @param maxBytes  limit of the run's length; the first entry may exceed it.
     * @return its length in bytes; 0 if the first entry cannot be read because {@link #damagedIndex} is damaged.
     */
    int read(final long fromIndex, final long toIndex, final int maxBytes, final LogCursor cursor)
    {
        int length = 0;
        int read = 0;
        if (seek(fromIndex))
        {
            for (long index = fromIndex; index <= toIndex && isEntry(index); index++)
            {
                final int alignedLength = EntryFrame.alignedLength(frame.commandLength(position));
                if (read > 0 && length + alignedLength > Math.min(maxBytes, MAX_RUN_LENGTH))
                {
                    break;
                }
                putFrame(cursor.room(length + alignedLength), length);
                length += alignedLength;
                read++;
            }
        }
        cursor.wrap(cursor.room(0), 0, length, read);
        return length;
    }

    /** CRC32C of the frame of an entry of this segment. */
    int frameCrcAt(final long index)
    {
        if (!seek(index + 1))
        {
            throw new StorageException("entry " + damagedIndex + ", in a segment of an earlier format, is damaged");
        }
        return crcBefore;
    }

    /** Goes to an entry, or to the end. Returns false if an entry before it is damaged. */
    private boolean seek(final long index)
    {
        Invariant.check(index >= firstIndex && index <= firstIndex + count, "an index of this segment", index);
        buffer = file.buffer();
        final long known = Math.min(index - firstIndex, count - 1) & ~SPARSE_MASK;
        position = positions.getInt((int)(known >> SPARSE_SHIFT));
        crcBefore = crcsBefore.getInt((int)(known >> SPARSE_SHIFT));
        for (long at = firstIndex + known; at < index; at++)
        {
            if (!isEntry(at))
            {
                return false;
            }
            crcBefore = frame.chain(crc, position, crcBefore);
            position += frame.length(position);
        }
        return true;
    }

    private boolean isEntry(final long index)
    {
        if (position < buffer.capacity() && frame.isIntact(position) && frame.index(position) == index)
        {
            return true;
        }
        damagedIndex = index;
        return false;
    }

    /** Frames the current record, and moves to the next. */
    private void putFrame(final UnsafeBuffer room, final int at)
    {
        final int length = frame.commandLength(position);
        final int end = at + EntryFrame.HEADER_LENGTH + length;
        EntryFrame.putHeader(room, at, length, frame.term(position), frame.index(position), frame.token(position), 0,
            WalEntry.TYPE_OF_OLDER, crcBefore);
        room.putBytes(at + EntryFrame.HEADER_LENGTH, buffer, frame.commandOffset(position), length);
        room.setMemory(end, at + EntryFrame.alignedLength(length) - end, (byte)0);
        crcBefore = EntryFrame.seal(crc, room, at);
        position += frame.length(position);
    }
}
