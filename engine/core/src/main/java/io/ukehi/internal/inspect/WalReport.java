package io.ukehi.internal.inspect;

import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.log.WalFault;
import java.util.List;

/**
 * The content of a data directory.
 *
 * @param segments    the segments, oldest first.
 * @param firstIndex  the index of the first entry; {@code lastIndex + 1} if there is none.
 * @param lastIndex   the index of the last entry without a gap before it.
 * @param lastTerm    the term of that entry.
 * @param largest     the length of the largest payload of a frame, in bytes.
 * @param faults      all damage, in the order in which it was found.
 * @param hasHole     whether damage ended the log early; otherwise all durable entries exist.
 * @param mark        the newest durable mark; null if there is none.
 * @param hardState   term and vote.
 * @param identity    the owner of the directory; null if there is no valid file.
 * @param doubt       entries that the member may have acknowledged and lost.
 */
public record WalReport(
    List<SegmentReport> segments,
    long firstIndex,
    long lastIndex,
    long lastTerm,
    int largest,
    List<WalFault> faults,
    boolean hasHole,
    Mark mark,
    HardStateFile.HardState hardState,
    IdentityFile.Identity identity,
    DoubtFile.Doubt doubt)
{
    /**
     * The newest durable mark.
     *
     * @param file            the file that contains the mark.
     * @param durableIndex    the index up to which all entries were durable; the node may have reported fewer.
     * @param durablePosition the same as an offset in the file.
     * @param commitIndex     the index up to which entries are known to be committed.
     * @param bootId          the boot id of the machine; 0 if unknown.
     * @param isClean         whether the log was closed cleanly.
     * @param isUnsynced      whether "durable" means passed to the operating system ({@code ASYNC}).
     */
    public record Mark(
        String file,
        long durableIndex,
        int durablePosition,
        long commitIndex,
        long bootId,
        boolean isClean,
        boolean isUnsynced)
    {
    }

    /** Whether nothing is damaged. A torn tail is not damage. */
    public boolean isValid()
    {
        return faults.isEmpty();
    }

    /** Whether any segment is in a format of the earlier implementation. */
    public boolean hasOlder()
    {
        return segments.stream().anyMatch(segment -> segment.format().isOlder());
    }

    /**
     * Highest index in any entry, mark or later segment's header, even if that entry is missing. The member may have
     * acknowledged everything up to here, and more.
     */
    public long highestKnownIndex()
    {
        long highest = Math.max(lastIndex, null == mark ? 0 : mark.durableIndex());
        for (final SegmentReport segment : segments)
        {
            highest = Math.max(highest, segment.firstIndex() - 1);
        }
        return highest;
    }
}
