package io.ukehi.internal.replica;

import io.ukehi.internal.bounded.RateLimit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits what is read from files for all subscribers together, so that they use only what the commands leave. A member
 * that has nothing else to do reads as fast as it can send. Under load a {@link SparePace} sets the rate. Duty-cycle
 * thread.
 */
public final class ReadRate
{
    /** Bytes that may be read at once after a pause. */
    private static final long BURST_LENGTH = 256 * 1024;

    /** The gaps between the batches of a busy member are shorter than this. */
    private static final long IDLE_AFTER_NS = 2_000_000;

    /** The threads of several groups would slow each other down if they wrote the time in each cycle. */
    private static final long BUSY_GRAIN_NS = IDLE_AFTER_NS / 8;
    /** The factor by which entries may become slower. */
    private static final double TOLERANCE = 1.1;

    /** The pace does not see a delay before the log, and noise may hide one in it. So under load it has a bound. */
    private static final int MAX_FACTOR = 4;

    private final long maxRate;
    private final RateLimit limit;
    private final SparePace pace;
    private final AtomicLong busyNs;
    private boolean isBegun;
    private boolean isIdle;
    private long lastIndex;
    private long pacedBytes;

    /**
     * @param leastRate the bytes a second that may be read under any load.
     * @param busyNs    when a member was last busy. Groups that share threads and sockets share this too.
     */
    public ReadRate(final long leastRate, final AtomicLong busyNs)
    {
        this.busyNs = busyNs;
        maxRate = MAX_FACTOR * leastRate;
        limit = new RateLimit(leastRate, BURST_LENGTH);
        pace = new SparePace(leastRate, TOLERANCE);
    }

    /** Called in each cycle, also without a subscriber, to learn how quick entries usually are. */
    public void onCycle(final Replica replica, final long nowNs)
    {
        final long newLastIndex = replica.log().lastIndex();
        final long doneIndex = replica.doneIndex();
        final boolean isBusy =
            newLastIndex != lastIndex || doneIndex < lastIndex || replica.hasQueries() || replica.isShortOfTime();
        final long quietNs = Math.abs(nowNs - busyNs.getOpaque());
        if (isBusy && quietNs >= BUSY_GRAIN_NS)
        {
            busyNs.setOpaque(nowNs);
        }
        lastIndex = newLastIndex;
        isIdle = !isBusy && quietNs >= IDLE_AFTER_NS;
        pace.onEntries(lastIndex, doneIndex, nowNs);
        if (pace.isPeriodOver(nowNs))
        {
            limit.change(Math.min(maxRate, pace.nextRate(0, 0, pacedBytes, nowNs)), BURST_LENGTH);
        }
    }

    /** Whether something may be read for a subscription now. If not, the node looks again soon. */
    boolean isOpen(final StreamSubscription subscription, final long nowNs)
    {
        if (!isBegun)
        {
            isBegun = true;
            limit.begin(nowNs - 1_000_000_000L);
        }
        final boolean isOpen = isIdle || limit.allowance(nowNs) > 0;
        if (!isOpen)
        {
            subscription.holdUp();
        }
        return isOpen;
    }

    /** Counts what was read. */
    void use(final long bytes)
    {
        // The pace must know that something has moved. But a load that begins must not find the speed of an idle time.
        pacedBytes += isIdle ? 1 : bytes;
        limit.use(isIdle ? 0 : bytes);
    }
}
