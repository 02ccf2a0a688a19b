package io.ukehi.internal.log;

import java.util.List;
import org.agrona.CloseHelper;

/**
 * The segments of an open log, the oldest first; the last is the active one, which is written to. Never empty. Entries
 * follow from one to the next without a gap. Duty-cycle thread; allocates when a segment is added, and only then.
 */
final class SegmentChain
{
    private final List<LogSegment> segments;
    /** The last segment. Only this class sets it. */
    LogSegment active;
    /** Changes whenever entries may have moved to other memory. */
    long generation;

    SegmentChain(final List<LogSegment> recovered)
    {
        segments = recovered;
        active = recovered.getLast();
    }

    LogSegment first()
    {
        return segments.getFirst();
    }

    /** The segment at a place, counted from 0. */
    LogSegment get(final int place)
    {
        return segments.get(place);
    }

    int count()
    {
        return segments.size();
    }

    /** Entries may have moved to other memory. */
    void onChanged()
    {
        generation++;
    }

    /** End of what was appended, as a position in the log as a whole. */
    long position()
    {
        return active.basePosition + active.end;
    }

    LogSegment holding(final long index)
    {
        return index >= active.firstIndex ? active : segments.get(placeOf(index));
    }

    /** The place of the segment that contains an entry. */
    int placeOf(final long index)
    {
        int low = 0;
        int high = segments.size() - 1;
        while (low < high)
        {
            final int middle = (low + high + 1) >>> 1;
            if (segments.get(middle).firstIndex <= index)
            {
                low = middle;
            }
            else
            {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The first entry of the last segment that begins about so many bytes before an entry, or more. */
    long indexBefore(final long index, final long bytes)
    {
        int place = placeOf(index);
        final LogSegment segment = segments.get(place);
        // The exact position would need a read from the disk.
        long length =
            segment.end * (index - segment.firstIndex) / Math.max(1, segment.lastIndex + 1 - segment.firstIndex);
        while (length < bytes && place > 0)
        {
            length += segments.get(--place).length;
        }
        return segments.get(place).firstIndex;
    }

    /** Adds a segment, which becomes the active one. */
    void add(final LogSegment segment)
    {
        segments.add(segment);
        active = segment;
    }

    /** Removes the newest segment, which must not be the only one. The caller closes its file. */
    LogSegment removeLast()
    {
        final LogSegment last = segments.removeLast();
        active = segments.getLast();
        active.next = null;
        return last;
    }

    /** Replaces the newest segment by another one with the same first entry. */
    void replaceLast(final LogSegment segment)
    {
        segments.set(segments.size() - 1, segment);
        active = segment;
    }

    /** Removes the oldest segments, but not all. The caller closes their files. */
    void removeFirst(final int number)
    {
        segments.subList(0, number).clear();
        onChanged();
    }

    /** Closes all files; idempotent. */
    void close()
    {
        segments.forEach(segment -> CloseHelper.quietClose(segment.file()));
    }
}
