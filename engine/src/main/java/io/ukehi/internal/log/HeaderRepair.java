package io.ukehi.internal.log;

import io.ukehi.internal.Crc32c;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.SegmentScan;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.RecoveryCase;

/**
 * Rebuilds a damaged header ({@link CorruptionPolicy#ALERT_AND_CONTINUE}). If the segment's first frame is intact and
 * continues the log, then the frame, the file and its name determine every field of the header.
 */
final class HeaderRepair
{
    private HeaderRepair()
    {
    }

    /**
     * Whether a segment's header is damaged, and its first frame is the next entry.
     *
     * @param scan that ended at the header.
     * @param tail the last entry before it; all 0 for the first segment of a log that begins with entry 1.
     */
    static boolean isPossible(final SegmentScan scan, final LogTail tail)
    {
        final StorageFile file = scan.file();
        return RecoveryCase.BAD_HEADER == scan.ending() && 0 == scan.end() && !scan.format().isOlder() &&
            file.length() > SegmentHeader.LENGTH + EntryFrame.HEADER_LENGTH &&
            EntryFrame.isIntact(
                new Crc32c(), file.buffer(), SegmentHeader.LENGTH, file.length() - SegmentHeader.LENGTH) &&
            tail.isFollowedBy(file.buffer(), SegmentHeader.LENGTH);
    }

    /** Writes the new header; durable on return. */
    static void repair(final Storage storage, final LogConfig config, final SegmentScan scan, final LogTail tail)
    {
        try (StorageFile file = storage.open(scan.file().name(), Storage.Mapping.PRIVATE))
        {
            write(file, scan.sequence(), config.logId, tail);
            file.force();
        }
    }

    /** Writes the header of a segment that follows a tail; not durable on return. */
    static void write(final StorageFile file, final long sequence, final long logId, final LogTail tail)
    {
        file.buffer().setMemory(0, StorageFile.SECTOR_LENGTH, (byte)0);
        SegmentHeader.put(new Crc32c(), file.buffer(), sequence, logId, tail.index() + 1, tail, file.length());
        file.write(0, StorageFile.SECTOR_LENGTH);
    }
}
