package io.ukehi.internal.transport;

import org.agrona.collections.LongHashSet;

/**
 * The queries that a member has accepted from one client, until their answers are sent. Duty-cycle thread; allocates
 * only when the client has more queries than ever before.
 */
final class OpenQueries
{
    private final LongHashSet ids = new LongHashSet();
    private final LongHashSet cancelled = new LongHashSet();
    /** It can exceed the number of ids, because a client before protocol version 8 may use an id twice. */
    private int count;

    /** Cancelled queries make room at once, or the client's next ones would keep further cancellations unread. */
    boolean hasRoom()
    {
        return count - Math.min(cancelled.size(), ClientFrontendConfig.QUERY_LIMIT) < ClientFrontendConfig.QUERY_LIMIT;
    }

    void add(final long correlationId)
    {
        ids.add(correlationId);
        count++;
    }

    void remove(final long correlationId)
    {
        ids.remove(correlationId);
        cancelled.remove(correlationId);
        count = Math.max(0, count - 1);
    }

    boolean contains(final long correlationId)
    {
        return ids.contains(correlationId);
    }

    /** The query ends without a reply when its turn comes. */
    void cancel(final long correlationId)
    {
        if (ids.contains(correlationId))
        {
            cancelled.add(correlationId);
        }
    }

    boolean isCancelled(final long correlationId)
    {
        return cancelled.contains(correlationId);
    }
}
