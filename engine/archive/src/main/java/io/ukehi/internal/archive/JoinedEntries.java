package io.ukehi.internal.archive;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.log.StorageException;

/** The entries of one history up to the first state of the next, and then those of the next. */
final class JoinedEntries implements Entries
{
    private final Entries earlier;
    private final Entries later;
    private final Recording.Start junction;
    /** The entries of the earlier history that are still to be read. */
    private long left;
    private boolean isOtherLog;

    JoinedEntries(final Recording.Start start, final Recording.Start junction)
    {
        this.junction = junction;
        earlier = start.entries().get();
        later = junction.entries().get();
        left = junction.index() - start.index();
    }

    @Override
    public boolean next(final LogCursor run)
    {
        if (isOtherLog)
        {
            throw new StorageException(junction.name() + " does not continue the earlier history, whose cluster has " +
                "lost entries and replaced them. Begin after entry " + junction.index() + ", or choose the earlier " +
                "history with --cluster");
        }
        if (0 == left)
        {
            return later.next(run);
        }
        Invariant.check(earlier.next(run), "a recording has its entries", left);
        if (run.count() >= left)
        {
            for (int i = 0; i < left; i++)
            {
                run.next();
            }
            isOtherLog = run.clusterTimeNs() != junction.timeNs();
            // A reader that ends at the junction must not get the other log's entry for the junction's state.
            if (isOtherLog && 1 == left)
            {
                return next(run);
            }
            // If a restore has ended within a block, the run ends within that frame.
            run.wrap(run.buffer(), run.offset(), run.frameOffset() + run.frameLength() - run.offset(),
                (int)left - (isOtherLog ? 1 : 0));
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
