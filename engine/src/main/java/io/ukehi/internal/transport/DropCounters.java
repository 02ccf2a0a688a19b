package io.ukehi.internal.transport;

import io.ukehi.internal.aeron.DropReason;
import java.util.function.Consumer;

/**
 * How many messages were dropped since the start, by reason. Written and read by one thread. A listener can publish the
 * numbers for others.
 */
public final class DropCounters
{
    private final long[] counts = new long[DropReason.values().length];
    private final Consumer<DropReason> listener;
    private long total;

    /** Without a listener. */
    public DropCounters()
    {
        this(reason -> {});
    }

    /**
     * @param listener called for each drop after it was counted.
     */
    public DropCounters(final Consumer<DropReason> listener)
    {
        this.listener = listener;
    }

    /** Counts one. */
    public void increment(final DropReason reason)
    {
        counts[reason.ordinal()]++;
        total++;
        listener.accept(reason);
    }

    /** Number of messages dropped for a reason. */
    public long get(final DropReason reason)
    {
        return counts[reason.ordinal()];
    }

    /** Number of all dropped messages. */
    public long total()
    {
        return total;
    }
}
