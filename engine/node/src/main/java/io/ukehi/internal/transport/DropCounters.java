package io.ukehi.internal.transport;

import io.ukehi.internal.aeron.stream.DropReason;
import java.util.concurrent.atomic.AtomicLongArray;

/** How many messages were dropped since the start, by reason. Only one thread may count. */
public final class DropCounters
{
    private final AtomicLongArray counts = new AtomicLongArray(DropReason.values().length);
    private long total;

    /** Counts one. */
    public void increment(final DropReason reason)
    {
        counts.incrementAndGet(reason.ordinal());
        total++;
    }

    /** Number of messages dropped for a reason. Any thread. */
    public long get(final DropReason reason)
    {
        return counts.get(reason.ordinal());
    }

    /** Number of all dropped messages. Only for the thread that counts. */
    public long total()
    {
        return total;
    }
}
