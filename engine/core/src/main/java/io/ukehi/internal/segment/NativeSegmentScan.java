package io.ukehi.internal.segment;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.RecoveryCase;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** Follows the frames of a native segment and judges their end by the {@link RecoveryTable}. */
public final class NativeSegmentScan extends SegmentScan
{
    private final Crc32c crc = new Crc32c();
    private final LogTail before = new LogTail();
    /** Only the header until frames are read. */
    private UnsafeBuffer buffer;
    private final long logId;
    private final boolean isNewest;
    private final boolean isSynced;
    private final SegmentMarks marks;

    /**
     * @param marks    of the file.
     * @param logId    of the log to which it should belong; 0 if unknown.
     * @param isNewest whether no used segment follows.
     * @param isSynced whether the marks can be trusted; see {@link RecoveryTable}.
     */
    public NativeSegmentScan(
        final long sequence,
        final StorageFile file,
        final SegmentMarks marks,
        final long logId,
        final boolean isNewest,
        final boolean isSynced)
    {
        super(sequence, file, SegmentHeader.isWithoutBlocks(file.head()) ? WalFormat.NATIVE_V2 : WalFormat.NATIVE);
        this.buffer = file.head();
        this.logId = logId;
        this.isNewest = isNewest;
        this.isSynced = isSynced;
        this.marks = marks;
    }

    public SegmentMarks marks()
    {
        return marks;
    }

    /** The first index in a header that is intact, and right for this file and log; otherwise 0. */
    public long claimedFirstIndex()
    {
        // This scan may have ended, and its file may have released the memory in which it has read the header.
        final NativeSegmentScan fresh = new NativeSegmentScan(sequence(), file(), marks, logId, isNewest, isSynced);
        return RecoveryTable.Header.VALID == fresh.header(new LogTail(), NO_SEQUENCE) ? fresh.before.index() + 1 : 0;
    }

    @Override
    public boolean begin(final LogTail tail, final long sequenceBefore)
    {
        final RecoveryTable.Header found = header(tail, sequenceBefore);
        final RecoveryCase row = RecoveryTable.of(found, isHeaderVouched(found), isNewest, isSynced);
        if (RecoveryCase.IN_USE != row)
        {
            return fault(row, 0, tail, describe(found, tail, sequenceBefore));
        }
        tail.set(before);
        moveTo(SegmentHeader.LENGTH);
        return true;
    }

    private RecoveryTable.Header header(final LogTail tail, final long sequenceBefore)
    {
        if (SegmentFiles.isUnwritten(file()))
        {
            return RecoveryTable.Header.UNWRITTEN;
        }
        if (file().length() < SegmentHeader.LENGTH || null != SegmentHeader.fault(crc, buffer))
        {
            return file().length() >= SegmentHeader.LENGTH && SegmentHeader.isHalfPut(buffer) ?
                RecoveryTable.Header.HALF_STORED : RecoveryTable.Header.BROKEN;
        }
        if (SegmentHeader.sequence(buffer) != sequence() || SegmentHeader.segmentLength(buffer) != file().length())
        {
            return RecoveryTable.Header.MISPLACED;
        }
        if (0 != logId && SegmentHeader.logId(buffer) != logId)
        {
            return RecoveryTable.Header.FOREIGN;
        }
        SegmentHeader.before(buffer, before);
        return NO_SEQUENCE == sequenceBefore || (sequenceBefore + 1 == sequence() && before.isSame(tail)) ?
            RecoveryTable.Header.VALID : RecoveryTable.Header.UNCONNECTED;
    }

    private boolean isHeaderVouched(final RecoveryTable.Header found)
    {
        return SegmentFiles.isVouched(file(), RecoveryTable.Header.HALF_STORED == found);
    }

    private String describe(final RecoveryTable.Header found, final LogTail tail, final long sequenceBefore)
    {
        return switch (found)
        {
            case UNWRITTEN, HALF_STORED, BROKEN -> file().length() < SegmentHeader.LENGTH ?
                "it is shorter than a header" : SegmentHeader.fault(crc, buffer);
            case MISPLACED -> "its header says that it is segment " + SegmentHeader.sequence(buffer) + " of " +
                SegmentHeader.segmentLength(buffer) + " bytes, but it has " + file().length();
            case FOREIGN ->
                String.format("log id is %016x, expected %016x", SegmentHeader.logId(buffer), logId);
            case UNCONNECTED -> "it follows entry " + before.index() + " of term " + before.term() +
                ", but the segment before it (" + SegmentFiles.fileName(sequenceBefore) + ") ends with entry " +
                tail.index() + " of term " + tail.term();
            case VALID -> throw new AssertionError(found);
        };
    }

    @Override
    public boolean next(final LogTail tail)
    {
        final int at = end();
        buffer = file().buffer();
        if (EntryFrame.isIntact(crc, buffer, at, file().length() - at) && tail.isFollowedBy(buffer, at))
        {
            tail.set(buffer, at);
            moveTo(at + EntryFrame.alignedLength(buffer, at));
            return true;
        }
        final RecoveryTable.Place found = place(at);
        // Something before a damaged mark was durable, and anything may have been before a lost trailer.
        final boolean isVouched = at < marks.durablePosition() || marks.isTrailerLost() ||
            (isSynced && marks.isDamaged() && RecoveryTable.Place.ZEROS != found);
        final RecoveryCase row = RecoveryTable.of(found, isVouched, isNewest, isSynced);
        return switch (row.kind())
        {
            case CLEAN, TORN -> endsWith(row);
            case UNFORCED, DAMAGED -> damage(row, found, at, tail);
        };
    }

    @Override
    public WalEntry entryAt(final int at)
    {
        return new WalEntry(EntryFrame.index(buffer, at), EntryFrame.term(buffer, at), EntryFrame.token(buffer, at),
            EntryFrame.clusterTimeNs(buffer, at), EntryFrame.type(buffer, at),
            new UnsafeBuffer(buffer, at + EntryFrame.HEADER_LENGTH, lengthAt(at) - EntryFrame.HEADER_LENGTH));
    }

    private RecoveryTable.Place place(final int at)
    {
        final int available = file().length() - at;
        if (marks.isEmptyFrom(buffer, at))
        {
            return RecoveryTable.Place.ZEROS;
        }
        final int length = lengthAt(at);
        if (length < EntryFrame.HEADER_LENGTH || BitUtil.align((long)length, EntryFrame.ALIGNMENT) > available)
        {
            return RecoveryTable.Place.BAD_LENGTH;
        }
        if (EntryFrame.crc(buffer, at) != EntryFrame.computeCrc(crc, buffer, at, length))
        {
            return RecoveryTable.Place.BAD_CRC;
        }
        return EntryFrame.isIntact(crc, buffer, at, available) ?
            RecoveryTable.Place.NOT_CHAINED : RecoveryTable.Place.BAD_PADDING;
    }

    private int lengthAt(final int at)
    {
        return file().length() - at < EntryFrame.HEADER_LENGTH ? 0 : EntryFrame.length(buffer, at);
    }

    private boolean damage(final RecoveryCase row, final RecoveryTable.Place found, final int at, final LogTail tail)
    {
        final int length = lengthAt(at);
        if (RecoveryTable.Place.BAD_CRC == found)
        {
            return crcFault(row, at, tail,
                EntryFrame.computeCrc(crc, buffer, at, length), EntryFrame.crc(buffer, at), durability());
        }
        return fault(row, at, tail, switch (found)
        {
            case BAD_LENGTH -> "a frame of " + length + " bytes; " + durability();
            case BAD_PADDING -> "of a frame of " + length + " bytes; " + durability();
            case NOT_CHAINED -> "it is entry " + EntryFrame.index(buffer, at) + " of term " +
                EntryFrame.term(buffer, at) + ", the one before it entry " + tail.index() + " of term " +
                tail.term() + "; " + durability();
            default -> durability();
        });
    }

    private String durability()
    {
        final String vouched = marks.isTrailerLost() ?
            "the durable mark after the last frame is destroyed, and frames may be lost with it" :
            "durable up to offset " + marks.durablePosition();
        return (isNewest || marks.isTrailerLost() ? vouched : "every segment but the newest is fully durable") +
            (0 == file().unreadableLength() ? "" :
                "; the disk could not read " + file().unreadableLength() + " bytes of the file");
    }
}
