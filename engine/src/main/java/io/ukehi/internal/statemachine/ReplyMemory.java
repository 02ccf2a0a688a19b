package io.ukehi.internal.statemachine;

import java.util.List;

/**
 * Limits the heap for the replies that all sessions keep. Members have different heaps, so the limit never changes what
 * an entry does. The leader uses it to decide what it writes into the log, and every member to give up unused memory.
 * Commands that are in the log already may exceed it, by the limits of their sessions. Duty-cycle thread.
 */
public final class ReplyMemory
{
    private static final int MIN_SESSION_LIMIT = 64 * 1024;
    /** The n-th session gets an n-th of this part of the limit. So 128 sessions get a third of the limit together. */
    private static final int FIRST_SESSION_PART = 16;

    private final List<SessionState> sessions;
    private long limit = Long.MAX_VALUE;
    private long trimAbove = Long.MAX_VALUE;
    private long keptBytes;
    private long memoryBytes;

    ReplyMemory(final List<SessionState> sessions)
    {
        this.sessions = sessions;
    }

    /** Sets the limit in bytes. */
    public void limit(final long bytes)
    {
        limit = bytes;
        trimAbove = bytes;
    }

    /** Bytes of kept replies with their headers. */
    public long keptBytes()
    {
        return keptBytes;
    }

    /** Whether the kept replies have reached the limit. */
    public boolean isFull()
    {
        return keptBytes >= limit;
    }

    /** Bytes of replies that a new session may keep, if so many others exist: at most what is wanted. */
    public int sessionLimit(final int wanted, final int others)
    {
        return (int)Math.min(wanted, Math.max(MIN_SESSION_LIMIT, limit / FIRST_SESSION_PART / (others + 1)));
    }

    /**
     * Whether a command confirms as many bytes of replies as a session keeps on average. Only a command releases the
     * replies of an open session, so such a one must pass even if the limit is reached.
     */
    public boolean isRelievedBy(final SessionState session, final long firstUnanswered)
    {
        return session.countedKeptBytes - session.replies.keptBytesFrom(firstUnanswered) >= keptBytes / sessions.size();
    }

    /** A session is new, or has kept or released replies. */
    void onChanged(final SessionState session)
    {
        count(session);
        if (memoryBytes > trimAbove)
        {
            for (int i = 0; i < sessions.size(); i++)
            {
                sessions.get(i).replies.trim();
                count(sessions.get(i));
            }
            trimAbove = Math.max(limit, memoryBytes + limit / 8);
        }
    }

    private void count(final SessionState session)
    {
        onRemoved(session);
        session.countedKeptBytes = session.replies.keptBytesFrom(0);
        session.countedMemoryBytes = session.replies.memoryBytes();
        keptBytes += session.countedKeptBytes;
        memoryBytes += session.countedMemoryBytes;
    }

    void onRemoved(final SessionState session)
    {
        keptBytes -= session.countedKeptBytes;
        memoryBytes -= session.countedMemoryBytes;
    }
}
