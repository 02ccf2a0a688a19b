package io.ukehi.internal.archive;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.EntrySource;
import io.ukehi.internal.segment.EntryFrame;
import org.agrona.DirectBuffer;

/** Shows {@link Entries} to an applier as a log, one run at a time. The applier may read a part of a run again. */
public final class EntryFeed implements EntrySource
{
    private final Entries entries;
    private final LogCursor run = new LogCursor();
    private LogCursor first;
    private long lastIndex;
    /** The offset of the run's first frame, or of the first one of the last read. */
    private int position;

    public EntryFeed(final Recording.Start start)
    {
        entries = start.entries().get();
        lastIndex = start.index();
    }

    /** Replaces the run by the next one, which the recording must have. */
    public void advance()
    {
        Invariant.check(entries.next(run), "a recording has its entries", lastIndex);
        position = run.offset();
        lastIndex += run.count();
    }

    /** See {@link Entries#extend()}. */
    public long extend()
    {
        return entries.extend();
    }

    /** The applier's cursor, which stands on the entry that is being applied. */
    public EntryCursor current()
    {
        return first;
    }

    @Override
    public long lastIndex()
    {
        return lastIndex;
    }

    @Override
    public EntryCursor newCursor()
    {
        final LogCursor cursor = new LogCursor();
        first = null == first ? cursor : first;

        return cursor;
    }

    @Override
    public int read(final long fromIndex, final long toIndex, final int maxBytes, final EntryCursor cursor)
    {
        final DirectBuffer buffer = run.buffer();
        while (EntryFrame.lastIndex(buffer, position) < fromIndex)
        {
            position += EntryFrame.alignedLength(buffer, position);
        }
        int length = 0;
        long index = fromIndex - 1;
        while (index < toIndex && length < maxBytes)
        {
            index = EntryFrame.lastIndex(buffer, position + length);
            length += EntryFrame.alignedLength(buffer, position + length);
        }
        ((LogCursor)cursor).wrapRange(buffer, position, length, fromIndex, Math.min(index, toIndex));
        return length;
    }
}
