package io.ukehi.internal.bounded;

import org.agrona.concurrent.NanoClock;

/**
 * Limits a sender's waiting requests to about as many as end in a second. The fixed limits are made for requests that
 * take a microsecond. With slow ones they would hold minutes of work, which would time out before its turn.
 * <p>
 * The limit is the number of requests that have ended in the last second, plus a reserve. Each end raises it at once,
 * so it doubles in each round trip. The reserve has room for a burst, unless a request was late in the last second or
 * two. One thread; allocates nothing.
 */
public final class OfferLimit
{
    public static final long PERIOD_NS = 1_000_000_000L;
    /** A request that has waited for so long is late. */
    public static final long LATE_NS = PERIOD_NS / 2;
    /** The commands that a sender may offer at once before replies have shown how fast the cluster is. */
    public static final int BURST = 1024;
    /** A burst that only the fixed limits end. */
    public static final int ANY_BURST = Integer.MAX_VALUE;

    private static final int LEAST_RESERVE = 16;

    private final int burst;
    private long periodNs;
    private long ended;
    private long endedBefore;
    private boolean isLate;
    private boolean wasLate;
    /** Whether an offer was refused since the last poll, and when that first happened. */
    private boolean isRefusing;
    private long refusedNs;

    /** @param burst the reserve while no request is late. */
    public OfferLimit(final int burst)
    {
        this.burst = burst;
    }

    public void onPoll(final long nowNs)
    {
        isRefusing = false;
        if (Math.abs(nowNs - periodNs) >= PERIOD_NS)
        {
            // An idle client need not poll, and what it has seen long ago says nothing about the present.
            final boolean isRecent = Math.abs(nowNs - periodNs) < 2 * PERIOD_NS;
            periodNs = nowNs;
            endedBefore = isRecent ? ended : 0;
            ended = 0;
            wasLate = isRecent && isLate;
            isLate = false;
        }
    }

    public void onEnded(final int count)
    {
        ended += count;
    }

    /** A request has waited for so long. */
    public void onWaited(final long waitedNs)
    {
        isLate |= waitedNs >= LATE_NS;
    }

    /** The number of further requests that may be offered while so many wait. */
    public long room(final int waiting, final NanoClock clock)
    {
        final long room = Math.max(ended, endedBefore) + (isLate || wasLate ? LEAST_RESERVE : burst) - waiting;
        if (room > 0)
        {
            return room;
        }
        final long nowNs = clock.nanoTime();
        refusedNs = isRefusing ? refusedNs : nowNs;
        isRefusing = true;
        // A program that does not poll sees no request end, and might repeat its offer for ever.
        return nowNs - refusedNs < PERIOD_NS ? 0 : ANY_BURST;
    }
}
