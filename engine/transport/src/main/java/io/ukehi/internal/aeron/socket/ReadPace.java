package io.ukehi.internal.aeron.socket;

/**
 * Decides when to read a socket again. An empty read costs as much as one that finds a datagram, and with sockets for
 * each peer and for clients nearly all reads of a driver are empty.
 * <p>
 * So a silent socket is read again after a fixed fraction of the time for which it has been silent, up to a longest
 * interval. A datagram then waits at most for that fraction of the time since the one before it, and a busy socket is
 * read in every cycle of the driver. Times in nanoseconds; owned by one thread.
 */
final class ReadPace
{
    private static final long WATCHED_INTERVAL_NS = 1_000_000_000L;

    private final int silenceShift;
    private final long maxIntervalNs;
    private long lastFoundNs;
    private long lastReadNs;
    private long nextReadNs;
    private boolean isWatched;
    /** Whether the last read has found a datagram. */
    private boolean mayHaveMore;

    /**
     * @param silenceShift  the part of its silence after which a socket is read again: 10 for 1/1024.
     * @param maxIntervalNs the longest time between two reads.
     */
    ReadPace(final int silenceShift, final long maxIntervalNs, final long nowNs)
    {
        this.silenceShift = silenceShift;
        this.maxIntervalNs = maxIntervalNs;
        lastFoundNs = nowNs;
        lastReadNs = nowNs;
        nextReadNs = nowNs;
    }

    /** From now on another object watches the socket and calls {@link #expect()}. Only then it is read. */
    void watch()
    {
        isWatched = true;
    }

    boolean isDue(final long nowNs)
    {
        return nowNs - nextReadNs >= 0;
    }

    void onRead(final long nowNs, final boolean isFound)
    {
        lastReadNs = nowNs;
        mayHaveMore = isFound;
        if (isWatched)
        {
            nextReadNs = nowNs + WATCHED_INTERVAL_NS;
        }
        else if (isFound)
        {
            lastFoundNs = nowNs;
            nextReadNs = nowNs;
        }
        else
        {
            nextReadNs = nowNs + Math.min(nowNs - lastFoundNs >> silenceShift, maxIntervalNs);
        }
    }

    /** There is a datagram, so the next cycle reads the socket. */
    void expect()
    {
        nextReadNs = lastReadNs;
    }

    /**
     * A datagram is expected soon, so the next read comes at the latest this long after the last one. That holds for a
     * watched socket only until it is empty, because the watcher announces just one datagram in each duty cycle.
     */
    void hurry(final long intervalNs)
    {
        if ((!isWatched || mayHaveMore) && nextReadNs - lastReadNs > intervalNs)
        {
            nextReadNs = lastReadNs + intervalNs;
        }
    }
}
