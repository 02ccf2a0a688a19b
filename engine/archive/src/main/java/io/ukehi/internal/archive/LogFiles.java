package io.ukehi.internal.archive;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads entries from the segments in a data directory, also while a member runs on it. The caller asks only for
 * entries that are committed and durable, whose bytes never change. The member may reuse a segment at any time, so each
 * frame is verified. No file stays open between two calls. One thread.
 */
final class LogFiles
{
    private static final int WINDOW_LENGTH = 256 * 1024;

    /** The last entry that was read. */
    final LogTail tail = new LogTail();
    /** The frames of the last {@link #read}, from offset 0. */
    final UnsafeBuffer window = new UnsafeBuffer(ByteBuffer.allocateDirect(WINDOW_LENGTH));

    private final Storage storage;
    private final Crc32c crc = new Crc32c();
    private final LogTail before = new LogTail();
    private String name;
    private int position;

    LogFiles(final Storage storage)
    {
        this.storage = storage;
    }

    /** Moves a tail over the intact frames that follow it, up to that of an index. Returns the offset after them. */
    static int follow(
        final Crc32c crc,
        final DirectBuffer buffer,
        final int offset,
        final int limit,
        final LogTail tail,
        final long toIndex)
    {
        int end = offset;
        while (tail.index() < toIndex && EntryFrame.isIntact(crc, buffer, end, limit - end) &&
            tail.isFollowedBy(buffer, end))
        {
            tail.set(buffer, end);
            end += EntryFrame.alignedLength(buffer, end);
        }

        return end;
    }

    /**
     * Moves the {@link #tail} to the end of an entry's frame. Returns false if the segments begin later, or have an
     * older format.
     */
    boolean seek(final long index)
    {
        if (!findSegment(index))
        {
            return false;
        }
        tail.set(before);
        for (int length = 1; length > 0 && tail.index() < index;)
        {
            length = readUnlessPurged(index);
        }
        return tail.index() >= index;
    }

    /** Moves to the beginning of the newest segment that begins at most one entry after an index. */
    private boolean findSegment(final long index)
    {
        final List<String> names = Stream.of(storage.list()).filter(file -> SegmentFiles.sequenceOf(file) >= 0)
            .sorted(Comparator.comparingLong(SegmentFiles::sequenceOf).reversed()).toList();
        for (final String file : names)
        {
            if (load(file, 0, SegmentHeader.LENGTH) == SegmentHeader.LENGTH &&
                null == SegmentHeader.fault(crc, window) && SegmentHeader.firstIndex(window) <= index + 1)
            {
                SegmentHeader.before(window, before);
                name = file;
                position = SegmentHeader.LENGTH;

                return true;
            }
        }

        return false;
    }

    /**
     * Reads one frame or more after the {@link #tail}, up to that of an index. Members store and keep only whole
     * frames, so no leader replaces the rest of a frame whose first entry is committed.
     *
     * @return their length in the {@link #window}.
     * @throws StorageException if the next entry is damaged, or no longer there.
     */
    int read(final long toIndex)
    {
        final int length = readUnlessPurged(toIndex);
        if (0 == length)
        {
            throw new StorageException("entry " + (tail.index() + 1) + " in " + name + " is gone");
        }
        return length;
    }

    /** As {@link #read}, but returns 0 if the member has purged the next entry. */
    int readUnlessPurged(final long toIndex)
    {
        int length = readSegment(toIndex);
        if (0 == length && findSegment(tail.index()) && before.isSame(tail))
        {
            length = readSegment(toIndex);
        }
        if (0 == length && findSegment(tail.index()))
        {
            throw new StorageException("entry " + (tail.index() + 1) + " in " + name + " is damaged");
        }
        position += length;

        return length;
    }

    private int readSegment(final long toIndex)
    {
        int loaded = load(name, position, WINDOW_LENGTH);
        if (WINDOW_LENGTH == loaded && EntryFrame.index(window, 0) == tail.index() + 1 &&
            EntryFrame.alignedLength(window, 0) > loaded)
        {
            loaded = load(name, position, EntryFrame.alignedLength(window, 0));
        }

        return follow(crc, window, 0, loaded, tail, toIndex);
    }

    /** Returns the number of bytes in the window, which is 0 if the member has removed the segment. */
    private int load(final String segment, final int offset, final int maxLength)
    {
        try (StorageFile file = storage.open(segment, Storage.Mapping.READ_ONLY))
        {
            final int length = Math.clamp(file.length() - offset, 0, maxLength);
            if (length > window.capacity())
            {
                window.wrap(ByteBuffer.allocate(length));
            }
            file.read(offset, window.byteBuffer().clear().limit(length));
            window.byteBuffer().clear();

            return length;
        }
        catch (final StorageException ex)
        {
            if (storage.exists(segment))
            {
                throw ex;
            }

            return 0;
        }
    }
}
