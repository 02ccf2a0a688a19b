package io.ukehi.internal.raft;

/** What an applier needs of a log. {@link RaftLog} explains the methods. */
public interface EntrySource
{
    long lastIndex();

    EntryCursor newCursor();

    int read(long fromIndex, long toIndex, int maxBytes, EntryCursor cursor);
}
