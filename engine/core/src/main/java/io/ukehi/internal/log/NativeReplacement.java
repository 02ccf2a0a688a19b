package io.ukehi.internal.log;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageException;
import org.agrona.BitUtil;

/**
 * Replaces a segment of the earlier implementation by a native one with only its first entries. The older files are
 * never written to, not even to remove entries.
 * <p>
 * The entries are framed into {@code NAME.new}, with a durable mark that covers them. That file is fsynced and renamed
 * over the old one, and the directory is fsynced. After a crash the unchanged old file or the complete new one exists.
 * The next start removes an unfinished {@code NAME.new}. Waits for the disk; allocates.
 */
final class NativeReplacement
{
    private static final String NEW_SUFFIX = ".new";
    private static final int RUN_LENGTH = 256 * 1024;

    private final Storage storage;
    private final LogConfig config;
    private final LogSegment source;
    private final long lastIndex;
    private final SealedReader reader = new SealedReader();
    private final LogCursor cursor = new LogCursor();

    /**
     * @param source    segment to be replaced, in an older format; the caller closes its file.
     * @param lastIndex index of the last entry to keep; that before the source's first entry if none stays.
     */
    NativeReplacement(final Storage storage, final LogConfig config, final LogSegment source, final long lastIndex)
    {
        this.storage = storage;
        this.config = config;
        this.source = source;
        this.lastIndex = lastIndex;
    }

    /** Removes the files of an interrupted replacement. */
    static void removeUnfinished(final Storage storage)
    {
        for (final String name : storage.list())
        {
            if (name.endsWith(NEW_SUFFIX) &&
                SegmentFiles.sequenceOf(name.substring(0, name.length() - NEW_SUFFIX.length())) >= 0)
            {
                storage.delete(name);
            }
        }
    }

    /**
     * Replaces the segment; durable on return.
     *
     * @param mark        newest mark of the log; the replacement gets the next one.
     * @param commitIndex commit index for that mark.
     * @return the native segment, mapped for writing.
     */
    LogSegment replace(final DurableMark mark, final long commitIndex)
    {
        final String name = SegmentFiles.fileName(source.sequence);
        removeUnfinished(storage);
        write(name + NEW_SUFFIX, mark, commitIndex);
        storage.rename(name + NEW_SUFFIX, name);
        storage.fsyncDirectory();
        return open(name);
    }

    private void write(final String name, final DurableMark mark, final long commitIndex)
    {
        try (StorageFile file = storage.create(name, length(), Storage.Mapping.PRIVATE))
        {
            file.allocate(file.length());
            SegmentHeader.put(new Crc32c(), file.buffer(), source.sequence, config.logId, source.before);
            int end = SegmentHeader.LENGTH;
            for (long index = source.firstIndex; index <= lastIndex; index += cursor.count())
            {
                final int length = read(index);
                file.buffer().putBytes(end, cursor.buffer(), cursor.offset(), length);
                end += length;
            }
            mark.put(file.buffer(), config.markFlags(), lastIndex, end, Math.min(commitIndex, lastIndex),
                config.cacheId());
            file.write(0, end);
            file.fsync();
        }
    }

    private int read(final long index)
    {
        if (reader.read(source, index, lastIndex, RUN_LENGTH, -1, cursor) < 0)
        {
            throw new StorageException("entry " + reader.damagedIndex + " in " + source.file().name() + " is damaged");
        }
        cursor.wrap(cursor.room(0), 0, reader.end, reader.count);
        return reader.end;
    }

    private int length()
    {
        long length = SegmentHeader.LENGTH;
        for (long index = source.firstIndex; index <= lastIndex; index += cursor.count())
        {
            length += read(index);
        }
        final long wanted = Math.max(config.segmentLength, BitUtil.align(length, SegmentHeader.LENGTH));
        if (wanted > Integer.MAX_VALUE)
        {
            throw new StorageException(source.file().name() + " is too long to be truncated at entry " + lastIndex);
        }
        return (int)wanted;
    }

    private LogSegment open(final String name)
    {
        final LogSegment segment = new LogSegment(
            source.sequence, storage.open(name, config.writableMapping()), true);
        segment.begin(source.before, source.basePosition);
        for (long index = source.firstIndex; index <= lastIndex; index++)
        {
            // The earlier implementation had no blocks.
            segment.onAppended(segment.after(segment.end) - segment.end, 1);
        }
        return segment;
    }
}
