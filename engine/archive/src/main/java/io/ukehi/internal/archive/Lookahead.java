package io.ukehi.internal.archive;

import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.raft.Findings;
import io.ukehi.log.StorageException;

/**
 * Reads ahead for what the log records about earlier entries. The record of a failed call comes after its entry, and
 * before the result of the next check.
 */
public final class Lookahead
{
    /** The failures and the newest result that were read so far. */
    public final Findings findings = new Findings();

    private final Entries entries;
    private final LogCursor run = new LogCursor();
    private final long startIndex;
    private long readIndex;

    public Lookahead(final Recording.Start start)
    {
        entries = start.entries().get();
        startIndex = start.index();
        readIndex = startIndex;
    }

    /** Reads on until the findings have every recorded failure of the entries up to an index. */
    public void cover(final long index)
    {
        while (findings.result().index() < index && (run.next() || readMore(index) && run.next()))
        {
            readIndex = run.index();
            findings.onEntry(run.type(), run.index(), run.buffer(), run.bodyOffset(), run.bodyLength());
        }
        while (null != findings.nextFailure() && findings.nextFailure().failure().index() <= startIndex)
        {
            findings.onFailureFollowed();
        }
    }

    private boolean readMore(final long wantedIndex)
    {
        try
        {
            return entries.next(run);
        }
        catch (final StorageException ex)
        {
            throw readIndex < wantedIndex ? ex : new StorageException(ex.getMessage() + ". That file may record the " +
                "failure of an earlier command. If you have no copy, move it away to reach the entries before it", ex);
        }
    }
}
