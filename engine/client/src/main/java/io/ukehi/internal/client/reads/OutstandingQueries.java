package io.ukehi.internal.client.reads;

import io.ukehi.internal.assertion.Invariant;
import org.agrona.collections.Long2LongHashMap;

/**
 * Queries that have been sent and have not ended, with their deadlines. Replies come in any order, and a query without
 * a reply must not delay the others.
 * <p>
 * Correlation ids rise and deadlines never fall, so the query with the lowest id expires first. The table allocates
 * only when it holds more queries than ever before. Owned by the thread that uses the client.
 */
public final class OutstandingQueries
{
    /** There is no such query. */
    public static final long NONE = -1;

    /** The one value that the map cannot hold. */
    private static final long MISSING = Long.MIN_VALUE;

    private final int capacity;
    /** At its full size it would take 2 MiB in each client. */
    private final Long2LongHashMap deadlinesNs = new Long2LongHashMap(MISSING);
    /** No open query has a lower correlation id. */
    private long lowest;

    public OutstandingQueries(final int capacity)
    {
        this.capacity = capacity;
    }

    public int size()
    {
        return deadlinesNs.size();
    }

    public boolean isFull()
    {
        return size() == capacity;
    }

    /**
     * Adds a query.
     *
     * @param correlationId greater than that of any query added earlier.
     * @param deadlineNs    not before that of any query added earlier.
     */
    public void add(final long correlationId, final long deadlineNs)
    {
        Invariant.check(size() < capacity, "a query is added to a table with room", size(), capacity);
        Invariant.check(!contains(correlationId), "a correlation id is used once", correlationId);
        lowest = 0 == size() ? correlationId : lowest;
        deadlinesNs.put(correlationId, MISSING == deadlineNs ? MISSING + 1 : deadlineNs);
    }

    boolean contains(final long correlationId)
    {
        return deadlinesNs.containsKey(correlationId);
    }

    /** The deadline of a query; the given time if the query is not here. */
    long deadlineNs(final long correlationId, final long otherwiseNs)
    {
        return deadlinesNs.getOrDefault(correlationId, otherwiseNs);
    }

    /** Removes a query; false if it is not here. */
    public boolean remove(final long correlationId)
    {
        return MISSING != deadlinesNs.remove(correlationId);
    }

    /** Removes the oldest query if it has expired; returns its correlation id, or {@link #NONE}. */
    public long removeExpired(final long nowNs)
    {
        return 0 == size() || deadlinesNs.get(oldest()) - nowNs > 0 ? NONE : removeOldest();
    }

    /** Removes the oldest query; returns its correlation id, or {@link #NONE}. */
    public long removeOldest()
    {
        if (0 == size())
        {
            return NONE;
        }
        final long correlationId = oldest();
        remove(correlationId);
        return correlationId;
    }

    private long oldest()
    {
        while (!contains(lowest))
        {
            lowest++;
        }
        return lowest;
    }
}
