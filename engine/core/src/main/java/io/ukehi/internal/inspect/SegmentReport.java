package io.ukehi.internal.inspect;

import io.ukehi.internal.segment.WalFormat;
import io.ukehi.log.RecoveryCase;

/**
 * One segment file as a {@link WalReader} found it.
 *
 * @param file       the file's name in the data directory.
 * @param format     the file's format.
 * @param sequence   the number in its name.
 * @param length     the length of the file in bytes.
 * @param used       the number of bytes from the beginning up to the end of the last entry.
 * @param entries    the number of entries that are intact and in order; 0 if the log ended in an earlier segment.
 * @param firstIndex the index of its first entry, or of the next entry if it has none; 0 if unknown.
 * @param lastIndex  the index of its last entry; {@code firstIndex - 1} if there is none.
 * @param firstTerm  the term of its first entry; 0 if there is none.
 * @param lastTerm   the term of its last entry; 0 if there is none.
 * @param ending     what follows the last entry; null if the segment was not read, because damage precedes it.
 */
public record SegmentReport(
    String file,
    WalFormat format,
    long sequence,
    long length,
    long used,
    long entries,
    long firstIndex,
    long lastIndex,
    long firstTerm,
    long lastTerm,
    RecoveryCase ending)
{
    /** Whether damage precedes it, so that its entries do not continue the log. */
    public boolean isUnreached()
    {
        return null == ending;
    }

    /** {@code clean}, {@code torn}, {@code damaged}, {@code unused} or {@code unreached}. */
    public String state()
    {
        if (null == ending)
        {
            return "unreached";
        }
        if (RecoveryCase.UNUSED_SEGMENT == ending)
        {
            return "unused";
        }
        return switch (ending.kind())
        {
            case CLEAN -> "clean";
            case TORN -> "torn";
            case UNFORCED, DAMAGED -> "damaged";
        };
    }
}
