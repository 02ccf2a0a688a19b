package io.ukehi.internal.segment;

import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;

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
                    final WalFormat format = WalFormat.of(file, sequence);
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

    /** As {@link #firstTerm(long)}, for the log in a directory, up to any damage. */
    public static long firstTerm(final Storage storage)
    {
        final LogTail tail = new LogTail();
        try (SegmentFiles files = SegmentFiles.open(storage, 0, bootId -> false, false))
        {
            long sequenceBefore = SegmentScan.NO_SEQUENCE;
            for (final SegmentScan scan : files.scans())
            {
                boolean isEntry = scan.begin(tail, sequenceBefore);
                while (isEntry)
                {
                    isEntry = scan.next(tail);
                }
                scan.file().release();
                if (null != scan.fault())
                {
                    break;
                }
                sequenceBefore = scan.sequence();
            }
        }
        return firstTerm(tail.term());
    }

    /** The first term of a member whose vote is unknown, by the term of its last entry. */
    public static long firstTerm(final long lastTerm)
    {
        return lastTerm + TERM_STEP;
    }
}
