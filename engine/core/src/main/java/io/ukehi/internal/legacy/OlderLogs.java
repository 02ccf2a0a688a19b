package io.ukehi.internal.legacy;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.segment.WalFormat;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Directories of the earlier implementation. A node starts on one as it is: it replays the log, and writes native
 * segments after it.
 * <p>
 * The member's votes are unknown. Its term begins {@link #TERM_STEP} after that of the last entry, so that no term is
 * used by both implementations on any member. Otherwise two different entries could have the same index and term, and
 * an election could not tell them apart.
 * <p>
 * Before the first start, an operator stops all members and compares their output of
 * {@code ukehi wal dump DIR --entries}. If the members changed from v1 to v2 at different entries, their fencing tokens
 * differ, and followers would refuse the leader's entries. All members then need a copy of one directory.
 * <p>
 * A state machine gets the commands of these formats with 0 as their cluster time, session id and correlation id.
 * Damage in such files is repaired only at the next start, not while the node runs.
 */
public final class OlderLogs
{
    /** Greatest difference between the last terms of two members. */
    public static final long TERM_STEP = 1 << 20;

    private OlderLogs()
    {
    }

    /** Whether a directory holds a segment of an older format, and none of this one. */
    public static boolean isIn(final Storage storage)
    {
        boolean hasOlder = false;
        for (final String name : storage.list())
        {
            final long sequence = SegmentFiles.sequenceOf(name);
            if (sequence >= 0)
            {
                try (StorageFile file = storage.open(name, Storage.Mapping.READ_ONLY))
                {
                    final WalFormat format = formatOf(file, sequence);
                    if (WalFormat.NATIVE == format)
                    {
                        return false;
                    }
                    hasOlder |= format.isOlder();
                }
            }
        }
        return hasOlder;
    }

    /** The first term of a member whose vote is unknown, by the term of its last entry. */
    public static long firstTerm(final long lastTerm)
    {
        return lastTerm + TERM_STEP;
    }

    /** The format of any segment file, for both native ones {@code NATIVE}. It reads no more than it needs. */
    public static WalFormat formatOf(final StorageFile file, final long sequence)
    {
        if (file.length() >= SegmentHeader.LENGTH)
        {
            if (null == SegmentHeader.fault(new Crc32c(), file.head()))
            {
                return WalFormat.NATIVE;
            }
            if (SegmentHeader.isUnused(file.head()))
            {
                return WalFormat.UNUSED;
            }
        }
        return formatOf(file.buffer(), sequence);
    }

    /**
     * Finds the format of a file by its bytes, also if one bit of its header is wrong.
     *
     * @param sequence in the file's name.
     */
    private static WalFormat formatOf(final DirectBuffer file, final long sequence)
    {
        final int length = file.capacity();
        if (length < Integer.BYTES)
        {
            return WalFormat.UNUSED;
        }
        final int magic = file.getInt(0, ByteOrder.LITTLE_ENDIAN);
        if (OlderFrame.MAGIC_V1 == magic)
        {
            return WalFormat.OLDER_V1;
        }
        if (SegmentHeader.MAGIC == magic)
        {
            return isNative(file) || !isPacked(file, sequence) ? WalFormat.NATIVE : WalFormat.OLDER_V2;
        }
        if (length < SegmentHeader.LENGTH)
        {
            return EntryFrame.isZero(file, 0, length) ? WalFormat.UNUSED : olderButForMagic(file, sequence);
        }
        if (SegmentHeader.isUnused(file))
        {
            return WalFormat.UNUSED;
        }
        return isLaidOutAsNative(file) ? WalFormat.NATIVE : olderButForMagic(file, sequence);
    }

    /** Finds the format by the rest of an older header whose magic number is damaged. */
    private static WalFormat olderButForMagic(final DirectBuffer file, final long sequence)
    {
        if (file.capacity() < OlderFrame.FILE_HEADER_LENGTH || sequence != OlderFrame.segmentId(file))
        {
            return WalFormat.UNKNOWN;
        }
        return switch (OlderFrame.version(file))
        {
            case 1 -> WalFormat.OLDER_V1;
            case 2 -> WalFormat.OLDER_V2;
            default -> WalFormat.UNKNOWN;
        };
    }

    private static boolean isNative(final DirectBuffer file)
    {
        return file.capacity() >= SegmentHeader.LENGTH && null == SegmentHeader.fault(new Crc32c(), file);
    }

    private static boolean isPacked(final DirectBuffer file, final long sequence)
    {
        if (file.capacity() < SegmentHeader.LENGTH || 0 != file.capacity() % SegmentHeader.LENGTH)
        {
            return file.capacity() < OlderFrame.FILE_HEADER_LENGTH ||
                SegmentHeader.LENGTH != OlderFrame.segmentId(file) || SegmentHeader.LENGTH == sequence;
        }
        return new OlderFrame(WalFormat.OLDER_V2, file).isIntact(OlderFrame.FILE_HEADER_LENGTH) ||
            (sequence == OlderFrame.segmentId(file) && !isLaidOutAsNative(file));
    }

    /** Checks two properties of a native header. One wrong bit spoils at most one of them. */
    private static boolean isLaidOutAsNative(final DirectBuffer file)
    {
        return SegmentHeader.segmentLength(file) == file.capacity() || SegmentHeader.isPaddingZero(file);
    }
}
