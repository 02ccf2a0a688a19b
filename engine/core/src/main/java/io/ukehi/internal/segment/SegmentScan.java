package io.ukehi.internal.segment;

import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.WalFault;

/**
 * Follows the entries of one segment file, in any format, without changing anything. At their end it finds the {@link
 * RecoveryCase}.
 */
public abstract class SegmentScan
{
    /** Instead of a sequence: there is no segment. */
    public static final long NO_SEQUENCE = -1;

    private final long sequence;
    private final StorageFile file;
    private final WalFormat format;
    private int end;
    private RecoveryCase ending;
    private WalFault fault;

    protected SegmentScan(final long sequence, final StorageFile file, final WalFormat format)
    {
        this.sequence = sequence;
        this.file = file;
        this.format = format;
    }

    /**
     * Reads the header.
     *
     * @param tail           the entry that the segment must follow; for the first segment it is set to the entry
     *                       before.
     * @param sequenceBefore of the segment before it; {@link #NO_SEQUENCE} if it is the first of the directory.
     * @return whether entries may follow; if not, {@link #ending()} says why.
     */
    public abstract boolean begin(LogTail tail, long sequenceBefore);

    /**
     * Moves to the next frame, and moves the tail, too. Returns false at the end; {@link #ending()} then says what was
     * found.
     */
    public abstract boolean next(LogTail tail);

    /** The first entry of the frame that {@link #next} has just found at an offset, with all its payload. Allocates. */
    public abstract WalEntry entryAt(int at);

    protected final boolean endsWith(final RecoveryCase row)
    {
        ending = row;
        return false;
    }

    /** Ends with damage at an offset, in place of the entry after the tail. */
    protected final boolean fault(final RecoveryCase row, final int at, final LogTail tail, final String what)
    {
        fault = new WalFault(row, file.name(), at, tail.index() + 1, null, null, what);
        return endsWith(row);
    }

    /** The same for a wrong checksum. */
    protected final boolean crcFault(
        final RecoveryCase row, final int at, final LogTail tail, final int wanted, final int found, final String what)
    {
        fault = new WalFault(row, file.name(), at, tail.index() + 1, wanted, found,
            String.format("checksum expected %08x, found %08x; %s", wanted, found, what));
        return endsWith(row);
    }

    public final void moveTo(final int position)
    {
        end = position;
    }

    public final long sequence()
    {
        return sequence;
    }

    public final StorageFile file()
    {
        return file;
    }

    public final WalFormat format()
    {
        return format;
    }

    /** End of the last entry so far. */
    public final int end()
    {
        return end;
    }

    /** What was found at the end; null while there may be more entries. */
    public final RecoveryCase ending()
    {
        return ending;
    }

    /** Null unless something is damaged. */
    public final WalFault fault()
    {
        return fault;
    }
}
