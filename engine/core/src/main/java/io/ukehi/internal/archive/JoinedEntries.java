package io.ukehi.internal.archive;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.segment.EntryFrame;

/** The entries of one history up to the first state of the next, and then those of the next. */
final class JoinedEntries implements Entries
{
    private final Entries earlier;
    private final Entries later;
    /** The entries of the earlier history that are still to be read. */
    private long left;

    JoinedEntries(final Recording.Start start, final Recording.Start junction)
    {
        earlier = start.entries().get();
        later = junction.entries().get();
        left = junction.index() - start.index();
    }

    @Override
    public boolean next(final LogCursor run)
    {
        if (0 == left)
        {
            return later.next(run);
        }
        Invariant.check(earlier.next(run), "a recording has its entries", left);
        if (run.count() > left)
        {
            int end = run.offset();
            for (int i = 0; i < left; i++)
            {
                end += EntryFrame.alignedLength(run.buffer(), end);
            }
            run.wrap(run.buffer(), run.offset(), end - run.offset(), (int)left);
        }
        left -= run.count();
        return true;
    }

    @Override
    public long extend()
    {
        return later.extend();
    }
}
